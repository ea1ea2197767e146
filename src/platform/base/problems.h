// How any component of a node reports a lasting problem. Register a function that says what is
// wrong right now:
//
//   problems.add([this](std::vector<base::Problem>& out) {
//     if (is_slow_)
//       out.push_back({.cause = "slow_disk",
//                      .message = "log writes take 2.0 s",
//                      .advice = "check the disk of data_dir"});
//   });
//
// Every node then shows it, with this node's name, in `lynxdb status`, `cluster status`, `doctor`,
// the web page and the gauge lynxdb_problem{node,cause}. /health says "degraded" and still answers
// 200. The problem ends when the function stops reporting it.
//
// The registry is NodeLog::problems() in a cluster, Standalone::problems_ on a single server, and
// ServiceParts::problems in the services. Problems of the store need no registration: add them to
// StoreMonitor::check(), which both kinds of node use. List each cause in docs/guide/monitoring.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"

namespace lynxdb::base {

// The repair that a problem's advice describes, for programs such as `lynxdb doctor`.
struct Remedy {
  std::string action{};  // A stable word, listed in docs/guide/monitoring.md. Empty if none.
  std::string id{};      // What the action applies to, if it needs that.

  bool operator==(const Remedy&) const = default;
};

struct Problem {
  std::string cause;    // A stable snake_case word. It is a metric label, so no ids or numbers.
  std::string message;  // Lower case, no full stop. The node's name is added when it is shown.
  std::string advice{};
  std::optional<std::int64_t> since_ns{};  // Default: when the cause was first reported.
  // It concerns the whole cluster. It is shown once and without a node, however many report it.
  bool is_cluster_wide = false;
  // Restarting another node now would risk events or stop writes: ready_for_restart becomes false.
  bool blocks_restart = false;
  // Every node finds it by itself, in the metadata. It is not sent, so it ends without delay.
  bool is_from_metadata = false;
  Remedy remedy{};

  bool operator==(const Problem&) const = default;
};

// Thread-safe.
class Problems {
 public:
  static constexpr std::size_t kProblemsMax = 32;
  static constexpr std::size_t kTextBytesMax = 2000;

  // Called for every health probe, from any thread but one at a time. It must not wait for the
  // disk, the network or a lock that is held during I/O, and must not call this registry.
  using Check = std::function<void(std::vector<Problem>& out)>;
  // Destroying it removes the check, and waits for a call in progress.
  using Registration = std::shared_ptr<void>;

  explicit Problems(const Clock& clock = real_clock()) : clock_(clock) {}

  // What `check` uses must live until the node has stopped.
  void add(Check check) EXCLUDES(mutex_);
  // For components that may be destroyed earlier. The registry must outlive the result.
  [[nodiscard]] Registration add_scoped(Check check) EXCLUDES(mutex_);

  // Runs the checks in the order of registration. Every result has since_ns, and the limits above
  // are applied.
  std::vector<Problem> current() EXCLUDES(mutex_);

 private:
  std::uint64_t insert(Check check) EXCLUDES(mutex_);

  const Clock& clock_;
  Mutex mutex_;
  std::uint64_t next_id_ GUARDED_BY(mutex_) = 0;
  std::map<std::uint64_t, Check> checks_ GUARDED_BY(mutex_);
  std::map<std::string, std::int64_t> first_seen_ns_ GUARDED_BY(mutex_);  // By cause.
};

}  // namespace lynxdb::base
