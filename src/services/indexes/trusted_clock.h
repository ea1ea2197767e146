// Keeps trusted time (retention/trusted_time.h) going between its records in the metadata, which
// carry it across restarts and to other nodes.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "platform/retention/trusted_time.h"

namespace lynxdb::indexes {

struct ClockReading {
  std::int64_t wall_ns = 0;
  retention::TrustedTime expected{};  // The record plus the running time since.
  retention::TrustedTime time{};      // That, after looking at the wall clock.
  // Running time since the record was seen. Absent if there is none.
  std::optional<std::chrono::nanoseconds> age{};
  std::optional<Error> fault{};  // The record is unreadable, and the times mean nothing.
};

// Whether `now` differs from `expected` in a way that must be recorded at once.
bool is_news(const retention::TrustedTime& expected, const retention::TrustedTime& now);

// Replaces the record of `state`, unless another node has done so.
std::vector<metadata::RecordChange> put_trusted_time(const metadata::State& state,
                                                     const retention::TrustedTime& time);

// Thread-safe, and does no I/O.
class TrustedClock {
 public:
  // Without a record, trusted time starts at `last_run_ns`, else at the newest segments' events,
  // else at the first reading of the wall clock for which `knows_time` holds.
  TrustedClock(const base::Clock& clock, std::function<bool()> knows_time,
               std::optional<std::int64_t> last_run_ns);

  // Call it every second or so: running time counts from when a record is first seen.
  ClockReading read(const metadata::State& state) EXCLUDES(mutex_);

 private:
  enum class Origin : std::uint8_t { kNone, kFirstReading, kEvents, kLastRun, kRecord };

  void adopt(const metadata::State& state) REQUIRES(mutex_);
  void start_from(Origin origin, const retention::TrustedTime& time) REQUIRES(mutex_);

  const base::Clock& clock_;
  const std::function<bool()> knows_time_;
  base::Mutex mutex_;
  Origin origin_ GUARDED_BY(mutex_);
  retention::TrustedTime start_ GUARDED_BY(mutex_);
  base::Clock::Monotonic started_ GUARDED_BY(mutex_);
  std::uint64_t revision_ GUARDED_BY(mutex_) = 0;
  std::optional<Error> fault_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::indexes
