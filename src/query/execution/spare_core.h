// Keeps one core free of heavy work while one tenant has a backlog and another runs queries
// (decision 021).
//
// A light query passes through several threads. If every core is busy, each of them waits for the
// end of another thread's time slice, and together these waits take longer than the query.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "query/execution/cpu_lane.h"

namespace lynxdb::query {

// Thread-safe. With one tenant or one core, no core is ever kept.
class SpareCore {
 public:
  // How long a backlog is remembered, and how long the core is kept after a query.
  static constexpr std::chrono::seconds kHold{5};

  // Goes with CpuLanes::of_process().
  static SpareCore& of_process();

  SpareCore(std::size_t cores, std::chrono::milliseconds lease,
            const base::Clock& clock = base::real_clock());

  // The tenant sends more requests than the server can run.
  void note_backlog(std::string_view tenant) EXCLUDES(mutex_);
  // A query begins. `is_crowded_out`: other tenants have filled the query slots.
  void note_query(std::string_view tenant, bool is_crowded_out) EXCLUDES(mutex_);

  bool is_kept() const;
  // Whether the core is kept and this tenant has a backlog.
  bool is_kept_from(std::string_view tenant) const EXCLUDES(mutex_);
  // Replaces the heavy lane while the core is kept. It has one slot less.
  CpuLane& lane() { return lane_; }

 private:
  const bool has_core_to_spare_;
  const base::Clock& clock_;
  CpuLane lane_;
  std::atomic<CpuLane::Time> kept_until_{CpuLane::Time::min()};
  mutable base::Mutex mutex_;
  std::map<std::string, CpuLane::Time, std::less<>> backlog_until_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::query
