#include "node/cluster/clock_skew.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "platform/retention/trusted_time.h"
#include "services/indexes/clock_jump.h"

namespace lynxdb::node {

std::optional<base::Problem> clock_skew_problem(std::vector<std::int64_t> others_ns,
                                                std::optional<std::int64_t> trusted_ns,
                                                std::chrono::nanoseconds tolerance) {
  constexpr std::chrono::nanoseconds kToleranceMin = std::chrono::seconds(5);
  std::vector<std::int64_t> clocks = std::move(others_ns);
  clocks.push_back(0);
  const auto is_untrusted = [&](std::int64_t ns) {
    return !trusted_ns || std::abs(ns - *trusted_ns) > retention::kClockCreditNs;
  };
  if (!std::ranges::all_of(clocks, is_untrusted)) std::erase_if(clocks, is_untrusted);
  std::ranges::sort(clocks);
  // With no majority on either side, both sides report.
  const std::int64_t low_ns = clocks[(clocks.size() - 1) / 2];
  const std::int64_t high_ns = clocks[clocks.size() / 2];
  const std::int64_t right_ns = std::abs(low_ns) > std::abs(high_ns) ? low_ns : high_ns;
  if (std::abs(right_ns) <= std::max(tolerance, kToleranceMin).count()) return std::nullopt;
  return base::Problem{.cause = "clock_skew",
                       .message = fmt::format("the clock is {} {} the cluster's time",
                                              indexes::clock_offset_text(right_ns),
                                              right_ns < 0 ? "ahead of" : "behind"),
                       .advice = "correct the clock, and check time synchronisation (NTP)"};
}

}  // namespace lynxdb::node
