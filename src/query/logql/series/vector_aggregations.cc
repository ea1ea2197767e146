// sum, avg, min, max, count, stddev, stdvar, topk, bottomk, sort and sort_desc.
#include <algorithm>
#include <cmath>
#include <cstdint>
#include <tuple>
#include <utility>
#include <vector>

#include "query/logql/series/operators.h"

namespace lynxdb::logql {
namespace {

struct GroupTotals {
  double count = 0;
  double sum = 0;
  double min = NAN;
  double max = NAN;
  double mean = 0;
  double squares = 0;

  void add(double value) {
    count += 1;
    sum += value;
    min = std::fmin(min, value);
    max = std::fmax(max, value);
    const double distance = value - mean;
    mean += distance / count;
    squares += distance * (value - mean);
  }

  double result(VectorFunction function) const {
    switch (function) {
      case VectorFunction::kAvg:
        return sum / count;
      case VectorFunction::kMin:
        return min;
      case VectorFunction::kMax:
        return max;
      case VectorFunction::kCount:
        return count;
      case VectorFunction::kStddev:
        return std::sqrt(squares / count);
      case VectorFunction::kStdvar:
        return squares / count;
      default:
        return sum;
    }
  }
};

Result<std::vector<std::uint32_t>> groups_of_series(const VectorAggregation& aggregation,
                                                    const Frame& input, Frame& groups) {
  const Grouping grouping = aggregation.grouping.value_or(Grouping{});
  return input.map_series([&](Labels& labels) { apply_grouping(grouping, labels); }, groups);
}

Result<Frame> reduce_groups(const VectorAggregation& aggregation, const Frame& input) {
  Frame out = input.empty_like();
  const std::vector<std::uint32_t> group_of = TRY(groups_of_series(aggregation, input, out));
  std::vector<GroupTotals> totals(out.series().size());
  for (std::size_t step = 0; step < input.step_count(); ++step) {
    for (const Sample& sample : input.at(step)) totals[group_of[sample.series]].add(sample.value);
    for (const Sample& sample : input.at(step)) {
      const std::uint32_t group = group_of[sample.series];
      if (totals[group].count > 0)
        out.add(step, group, std::exchange(totals[group], {}).result(aggregation.function));
    }
    TRY(out.settle());
  }
  return out;
}

// NaN comes last in either direction. Of equal values, the same series wins at every step.
std::vector<Sample> ranked_samples(std::vector<Sample> samples, bool is_descending) {
  std::ranges::sort(samples, {}, [=](const Sample& sample) {
    const bool is_nan = std::isnan(sample.value);
    const double value = is_nan ? 0 : sample.value;
    return std::tuple(is_nan, is_descending ? -value : value, sample.series);
  });
  return samples;
}

Result<Frame> rank_groups(const VectorAggregation& aggregation, const Frame& input) {
  const bool is_descending = aggregation.function == VectorFunction::kTopk ||
                             aggregation.function == VectorFunction::kSortDesc;
  const std::uint64_t k = is_sorting(aggregation.function) ? UINT64_MAX : aggregation.k;
  Frame groups = input.empty_like();
  const std::vector<std::uint32_t> group_of = TRY(groups_of_series(aggregation, input, groups));
  Frame out = input.empty_like();
  const std::vector<std::uint32_t> same = TRY(input.map_series([](Labels&) {}, out));
  std::vector<std::uint64_t> seen(groups.series().size());
  for (std::size_t step = 0; step < input.step_count(); ++step) {
    for (const Sample& sample : ranked_samples(input.at(step), is_descending))
      if (seen[group_of[sample.series]]++ < k) out.add(step, same[sample.series], sample.value);
    for (const Sample& sample : input.at(step)) seen[group_of[sample.series]] = 0;
    TRY(out.settle());
  }
  return out;
}

}  // namespace

Result<Frame> aggregate_series(const VectorAggregation& aggregation, const Frame& input) {
  const bool ranks = is_sorting(aggregation.function) ||
                     aggregation.function == VectorFunction::kTopk ||
                     aggregation.function == VectorFunction::kBottomk;
  return ranks ? rank_groups(aggregation, input) : reduce_groups(aggregation, input);
}

}  // namespace lynxdb::logql
