#include "platform/client/retry.h"

#include <algorithm>

#include "platform/base/backoff.h"
#include "platform/base/numbers.h"

namespace lynxdb::client {

std::optional<std::chrono::milliseconds> parse_retry_after(std::string_view text) {
  constexpr unsigned kSecondsMax = 86'400;
  unsigned seconds = 0;
  if (!base::read_number(text, seconds)) return std::nullopt;
  return std::chrono::seconds(std::min(seconds, kSecondsMax));
}

std::chrono::milliseconds Backoff::next(std::optional<std::chrono::milliseconds> retry_after) {
  constexpr std::chrono::milliseconds kFirst{100};
  constexpr std::chrono::milliseconds kLongest{5'000};
  const std::chrono::milliseconds wait =
      base::with_jitter(base::exponential_pause(kFirst, kLongest, failures_++), random_());
  return std::max(wait, retry_after.value_or(wait));
}

}  // namespace lynxdb::client
