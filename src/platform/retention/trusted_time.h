// Trusted time follows the wall clock as far as running time explains it. After a jump, it goes on
// by running time alone until the clock returns or a grace period ends. Time spent switched off
// looks like a jump too. Pure functions; see docs/decisions/035-trusted-time.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::retention {

// How far the clock may get ahead of running time. Used credit comes back at a tenth of running
// time, so many small jumps count as one large one.
inline constexpr std::int64_t kClockCreditNs = std::int64_t{15} * 60 * 1'000'000'000;
// A step back of up to this much is followed at once, since it expires nothing.
inline constexpr std::int64_t kStepBackMaxNs = std::int64_t{24} * 3600 * 1'000'000'000;

struct TrustedTime {
  std::int64_t trusted_ns = 0;
  std::int64_t credit_ns = kClockCreditNs;
  // The rest are 0 unless a jump is pending.
  std::int64_t ahead_ns = 0;  // Wall time minus trusted time.
  std::int64_t jump_ns = 0;   // The part of that whose grace period is running.
  std::int64_t seen_ns = 0;   // The trusted time at which that period began.

  bool has_jump() const { return jump_ns != 0; }

  friend bool operator==(const TrustedTime&, const TrustedTime&) = default;
};

TrustedTime add_running_time(TrustedTime time, std::chrono::nanoseconds elapsed);
// Follows `wall_ns`, or notes a jump.
TrustedTime follow_clock(TrustedTime time, std::int64_t wall_ns);
// Running time until the pending jump is accepted. Not negative.
std::chrono::nanoseconds grace_left(const TrustedTime& time, std::chrono::nanoseconds grace);
// Accepts a jump whose grace period is over. A later jump starts a period of its own.
TrustedTime accept_due_jump(TrustedTime time, std::chrono::nanoseconds grace);

// A deadline after the clock was set back by `back_ns`, to `now_ns`. It may have been recorded
// before or after the clock went wrong, so it keeps a whole `period` if it had that long left.
std::int64_t pull_back(std::int64_t deadline_ns, std::int64_t back_ns, std::int64_t now_ns,
                       std::chrono::nanoseconds period);

// docs/formats/retention.md. Errors: kCorruption.
std::string encode_trusted_time(const TrustedTime& time);
Result<TrustedTime> decode_trusted_time(std::string_view bytes);

}  // namespace lynxdb::retention
