// Random metric queries give what a naive evaluator computes from the events.
#include "query/logql/series/testing/random_queries.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "query/logql/series/evaluate.h"
#include "query/logql/series/frame.h"
#include "query/logql/series/scan_plan.h"
#include "query/logql/syntax/parser.h"

namespace lynxdb::logql {
namespace {

// A Slice for each event, except where a slice may have only one.
ScanSlices scan_events(const RangeScan& scan, const std::vector<testing::NaiveEvent>& events,
                       const Steps& steps) {
  const RangeAggregation& range = *scan.aggregation;
  const Summary summary = summary_of(range);
  const WindowGrid grid{steps.step_ns, steps.start_ns - range.offset_ns, range.range_ns};
  ScanSlices all;
  for (const testing::NaiveEvent& event : events) {
    const SliceBounds bounds = slice_at(grid, event.time_ns);
    if (bounds.is_gap || !testing::selects(range.logs, event)) continue;
    const testing::LabelMap kept = testing::grouped(event.labels, scan.grouping);
    Labels labels;
    for (const auto& [name, value] : kept) labels.push_back({name, value});
    std::vector<Slice>& slices = all[series_of_labels(labels)];
    const bool is_repeat = !slices.empty() && slices.back().end_ns == bounds.last_ns;
    if (is_repeat && summary == Summary::kFirst) continue;
    if (is_repeat && summary == Summary::kLast) slices.pop_back();
    slices.push_back(
        slice_of_value(summary, summary == Summary::kSamples ? event.time_ns : bounds.last_ns, 1,
                       range.unwrap ? event.value : static_cast<double>(event.line.size())));
  }
  return all;
}

TEST(RandomMetricQueries, AgreeWithTheNaiveEvaluator) {
  std::size_t points = 0;
  for (std::uint64_t seed = 0; seed < 1500 && !HasFailure(); ++seed) {
    testing::RandomQueries random(seed);
    const std::vector<testing::NaiveEvent> events = random.events();
    const Steps steps = random.steps();
    const std::string text = random.query();
    SCOPED_TRACE(std::to_string(seed) + ": " + text);
    const Result<ExprPtr> expr = parse(text);
    ASSERT_TRUE(expr) << expr.error().message;
    std::vector<ScanSlices> scans;
    for (const RangeScan& scan : plan_scans(**expr))
      scans.push_back(scan_events(scan, events, steps));
    base::MemoryBudget memory(1U << 30U);
    const EvaluationLimits limits{memory, [] { return Result<>(); }, 500};
    points += testing::expect_naive_result(**expr, events, steps,
                                           evaluate(**expr, steps, std::move(scans), limits));
    EXPECT_EQ(memory.used_bytes(), 0U);
  }
  EXPECT_GT(points, 5000U);
}

}  // namespace
}  // namespace lynxdb::logql
