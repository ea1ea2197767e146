// How many events and queries came to this node in each step of the last hour. In memory only.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <string>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"

namespace lynxdb::server {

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
  RateHistory(const base::Clock& clock, std::function<Counts()> totals);

  // As nodes tell it each other (docs/formats/live.md).
  std::string line() EXCLUDES(mutex_);

 private:
  void look() REQUIRES(mutex_);

  const base::Clock& clock_;
  const std::function<Counts()> totals_;
  base::Mutex mutex_;
  Counts counted_ GUARDED_BY(mutex_);
  std::int64_t first_step_ GUARDED_BY(mutex_);  // Steps are numbered from 1970.
  std::deque<Counts> steps_ GUARDED_BY(mutex_);
  base::PeriodicThread sampler_;  // Last: it uses all of the above.
};

// {"interval_seconds", "points"}: the sum of the nodes' lines, which may be any text, per second.
std::string rates_json(std::span<const std::string> lines, std::int64_t now_ns);

}  // namespace lynxdb::server
