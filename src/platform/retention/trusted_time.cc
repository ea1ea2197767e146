#include "platform/retention/trusted_time.h"

#include <algorithm>
#include <cstdlib>
#include <limits>

#include "platform/base/bytes.h"
#include "platform/retention/history.h"

namespace lynxdb::retention {
namespace {

constexpr std::uint64_t kTrustedTimeVersion = 1;
constexpr std::int64_t kRunningTimePerCredit = 10;

bool is_valid_time(const TrustedTime& time) {
  if (time.trusted_ns < 0 || time.credit_ns < 0 || time.credit_ns > kClockCreditNs) return false;
  const auto is_offset = [&](std::int64_t ns) {
    return ns >= -time.trusted_ns &&
           ns <= std::numeric_limits<std::int64_t>::max() - time.trusted_ns;
  };
  return is_offset(time.ahead_ns) && is_offset(time.jump_ns) && time.seen_ns >= 0 &&
         time.seen_ns <= time.trusted_ns;
}

}  // namespace

TrustedTime add_running_time(TrustedTime time, std::chrono::nanoseconds elapsed) {
  time.trusted_ns = grace_end_ns(time.trusted_ns, elapsed);
  time.credit_ns =
      std::min(kClockCreditNs, time.credit_ns + elapsed.count() / kRunningTimePerCredit);
  return time;
}

TrustedTime follow_clock(TrustedTime time, std::int64_t wall_ns) {
  wall_ns = std::max<std::int64_t>(wall_ns, 0);
  const std::int64_t ahead_ns = wall_ns - time.trusted_ns;
  if (ahead_ns >= -kStepBackMaxNs && ahead_ns <= time.credit_ns)
    return {.trusted_ns = wall_ns,
            .credit_ns = std::min(kClockCreditNs, time.credit_ns - ahead_ns)};
  time.ahead_ns = ahead_ns;
  const bool is_new = !time.has_jump() || (ahead_ns > 0) != (time.jump_ns > 0);
  if (is_new) time.seen_ns = time.trusted_ns;
  if (is_new || std::abs(ahead_ns) < std::abs(time.jump_ns)) time.jump_ns = ahead_ns;
  return time;
}

std::chrono::nanoseconds grace_left(const TrustedTime& time, std::chrono::nanoseconds grace) {
  return grace - std::min(grace, std::chrono::nanoseconds(time.trusted_ns - time.seen_ns));
}

TrustedTime accept_due_jump(TrustedTime time, std::chrono::nanoseconds grace) {
  if (!time.has_jump() || grace_left(time, grace).count() > 0) return time;
  return follow_clock({.trusted_ns = time.trusted_ns + time.jump_ns},
                      time.trusted_ns + time.ahead_ns);
}

std::int64_t pull_back(std::int64_t deadline_ns, std::int64_t back_ns, std::int64_t now_ns,
                       std::chrono::nanoseconds period) {
  const std::int64_t fresh_ns = grace_end_ns(now_ns, period);
  return deadline_ns <= fresh_ns ? deadline_ns : std::max(deadline_ns - back_ns, fresh_ns);
}

std::string encode_trusted_time(const TrustedTime& time) {
  std::string out;
  base::put_varint(kTrustedTimeVersion, out);
  for (const std::int64_t ns :
       {time.trusted_ns, time.credit_ns, time.ahead_ns, time.jump_ns, time.seen_ns})
    base::put_fixed(ns, out);
  return out;
}

Result<TrustedTime> decode_trusted_time(std::string_view bytes) {
  base::ByteReader in(bytes);
  const std::uint64_t version = in.varint();
  TrustedTime time;
  for (std::int64_t* ns :
       {&time.trusted_ns, &time.credit_ns, &time.ahead_ns, &time.jump_ns, &time.seen_ns})
    *ns = in.fixed<std::int64_t>();
  if (version != kTrustedTimeVersion || in.failed() || in.remaining() > 0 || !is_valid_time(time))
    return Error{ErrorCode::kCorruption, "malformed trusted time"};
  return time;
}

}  // namespace lynxdb::retention
