// Reports a cluster, or single server, that was created empty on an object store with another
// cluster's data. Usually the disks were lost and the operator wanted a rebuild. The problem lasts
// until the operator accepts the sharing or the other data is gone.
//
// The state is the newcomer mark in the object store (storage/store/manifest/ownership.h), so all
// nodes agree and it survives restarts. Rebuilt, restored and older clusters have no mark.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"
#include "platform/base/problems.h"
#include "platform/base/result.h"
#include "platform/io/object_store.h"

namespace lynxdb::node {

// Thread-safe, except for start() and stop(). The arguments must outlive it.
class ForeignData {
 public:
  ForeignData(io::ObjectStore& objects, std::string cluster_id, base::Problems& problems,
              base::Log log, const base::Clock& clock = base::real_clock());

  // Calls refresh() in the background until there is no mark. Waits briefly for the first result.
  void start() EXCLUDES(mutex_);
  // Call ObjectStore::cancel() first. Idempotent.
  void stop() { thread_.stop(); }

  // From one thread at a time. Errors: the store's; then the problem stays as it was.
  Result<> refresh() EXCLUDES(mutex_);
  // Ends the problem for all nodes. False if there was none. Errors: the store's.
  Result<bool> accept() EXCLUDES(mutex_);

 private:
  void check(std::vector<base::Problem>& out) EXCLUDES(mutex_);
  void report(std::string message, std::string other_id, std::int64_t since_ns) EXCLUDES(mutex_);
  void settle() EXCLUDES(mutex_);

  io::ObjectStore& objects_;
  const std::string cluster_id_;
  const base::Log log_;
  const base::Clock& clock_;
  std::optional<base::Clock::Monotonic> inspected_;  // When the manifests were last read.
  base::Mutex mutex_;
  base::CondVar refreshed_;
  bool has_refreshed_ GUARDED_BY(mutex_) = false;
  bool is_settled_ GUARDED_BY(mutex_) = false;  // Final: a mark never comes back.
  std::optional<base::Problem> problem_ GUARDED_BY(mutex_);
  const base::Problems::Registration registration_;
  base::PeriodicThread thread_;
};

}  // namespace lynxdb::node
