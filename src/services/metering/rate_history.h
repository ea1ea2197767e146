// How many events and queries came to this node in each step of the last hour. In memory only.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"
#include "services/messages/fixed_frame.h"
#include "services/messages/messenger.h"

namespace lynxdb::metering {

// A node's RateHistory::line().
struct RateLine {
  std::string text;

  std::string encode() const { return text; }
  static Result<RateLine> decode(std::string_view bytes) { return RateLine{std::string(bytes)}; }
};
using GetRates = messages::EmptyMessage<6, RateLine>;

// Thread-safe. Looks at the counters once a second, so that nothing is added to their paths.
class RateHistory {
 public:
  static constexpr std::chrono::seconds kStep{10};
  static constexpr std::int64_t kSteps = 360;

  struct Counts {
    std::uint64_t events = 0;
    std::uint64_t queries = 0;
  };

  // `clock` must outlive it. `totals`: since the start; called from any thread.
  RateHistory(const base::Clock& clock, messages::Messenger& messenger,
              std::function<Counts()> totals);

  void start();
  void stop() { sampler_.stop(); }

  // As nodes tell it each other (docs/formats/live.md).
  std::string line() EXCLUDES(mutex_);

  struct Lines {
    std::vector<std::string> lines;
    std::vector<std::string> silent_nodes;
  };
  // Of all nodes. Blocks.
  Lines collect() EXCLUDES(mutex_);

 private:
  void look() REQUIRES(mutex_);

  const base::Clock& clock_;
  const messages::Messenger& messenger_;
  const std::function<Counts()> totals_;
  base::Mutex mutex_;
  Counts counted_ GUARDED_BY(mutex_);
  std::int64_t first_step_ GUARDED_BY(mutex_);  // Steps are numbered from 1970.
  std::deque<Counts> steps_ GUARDED_BY(mutex_);
  base::PeriodicThread sampler_;  // Last: it uses all of the above.
};

// {"interval_seconds", "points"}: the sum of the nodes' lines, which may be any text, per second.
std::string rates_json(std::span<const std::string> lines, std::int64_t now_ns);

}  // namespace lynxdb::metering
