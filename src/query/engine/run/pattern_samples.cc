#include "query/engine/run/pattern_samples.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "query/engine/logql/times_command.h"
#include "query/engine/operators/pattern_rows.h"
#include "query/engine/run/onset_window.h"

namespace lynxdb::query {
namespace {

// The text of a query is limited, so the closest times share a range if there are very many.
std::vector<IntRange> ranges_around(std::vector<std::int64_t> times) {
  constexpr std::size_t kRangesMax = 6000;
  std::ranges::sort(times, std::greater<>());
  const auto gap_before = [&](std::size_t i) {
    return static_cast<std::uint64_t>(times[i - 1]) - static_cast<std::uint64_t>(times[i]);
  };
  std::vector<std::uint64_t> gaps(kRangesMax);
  for (std::size_t i = 1; i < times.size(); ++i) gaps.push_back(gap_before(i));
  std::ranges::nth_element(gaps, gaps.begin() + kRangesMax - 1, std::greater<>());
  std::vector<IntRange> ranges;
  for (std::size_t i = 0; i < times.size(); ++i) {
    if (i == 0 || gap_before(i) > gaps[kRangesMax - 1]) ranges.push_back({times[i], times[i]});
    ranges.back().low = times[i];
  }
  return ranges;
}

}  // namespace

OperatorPtr with_samples(OperatorPtr templates, const spl2::PatternsCommand& command,
                         const Rereading& parts) {
  const auto open_samples = [command,
                             parts](std::vector<std::int64_t> times) -> Result<OperatorPtr> {
    const std::vector<IntRange> moments = ranges_around(std::move(times));
    const Stretch range{moments.back().low, std::min(moments.front().high, INT64_MAX - 1) + 1};
    Reading reading =
        TRY(with_commands({parts.before.commands, range}, "| " + logql_times_text(moments)));
    spl2::PatternsCommand each = command;
    each.similar = 0;
    reading.commands.push_back({std::move(each), "patterns"});
    return parts.open(reading);
  };
  const auto counted = std::make_shared<OperatorPtr>(std::move(templates));
  return make_deferred(
      [=, &execution = parts.execution]() -> Result<OperatorPtr> {
        const OpenPipeline open = [&]() -> Result<OperatorPtr> { return std::move(*counted); };
        return std::move(TRY(join_templates({open}, command, execution, open_samples)).front());
      },
      parts.execution);
}

}  // namespace lynxdb::query
