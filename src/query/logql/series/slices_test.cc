// Slices end exactly at the edges of windows, and a scan keeps only the labels that matter.
#include "query/logql/series/slices.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <string_view>

#include "query/logql/series/scan_plan.h"
#include "query/logql/syntax/parser.h"

namespace lynxdb::logql {
namespace {

TEST(Slices, EndAtTheEdgesOfWindowsAndNowhereElse) {
  for (std::int64_t step = 1; step < 7; ++step)
    for (std::int64_t range = 1; range < 15; ++range) {
      const auto is_end = [&](std::int64_t ns) { return (ns + 4) % step == 0; };
      const auto is_edge = [&](std::int64_t ns) { return is_end(ns) || is_end(ns + range); };
      for (std::int64_t time = -20; time < 20; ++time) {
        std::int64_t first = time;
        std::int64_t last = time;
        std::int64_t end = time;
        while (!is_edge(first - 1)) --first;
        while (!is_edge(last)) ++last;
        while (!is_end(end)) ++end;
        const SliceBounds slice = slice_at({step, -4, range}, time);
        ASSERT_EQ(slice.first_ns, first) << step << " " << range << " " << time;
        ASSERT_EQ(slice.last_ns, last);
        ASSERT_EQ(slice.is_gap, time <= end - range);
      }
    }
}

TEST(Slices, SaturateAtTheEndsOfTime) {
  for (const std::int64_t time : {INT64_MIN, INT64_MAX})
    EXPECT_TRUE(slice_at({INT64_MAX - 5, INT64_MIN + 3, INT64_MAX}, time).contains(time));
}

TEST(Steps, AreCountedUpToTheirLimit) {
  EXPECT_EQ(*count_steps({5, 5, 0}), 1U);
  EXPECT_EQ(*count_steps({0, 29, 10}), 3U);
  EXPECT_EQ(*count_steps({0, kStepsMax, 1}), 11'001U);
  EXPECT_EQ(*count_steps({0, kStepsMax + 2, 1}), 11'003U);
  EXPECT_FALSE(count_steps({0, kStepsMax + 3, 1}));
  EXPECT_FALSE(count_steps({INT64_MIN, INT64_MAX, 1}));
  EXPECT_FALSE(count_steps({1, 0, 1}));
  EXPECT_FALSE(count_steps({0, 1, 0}));
}

// Its grouping, whether its series are the result, and its stages.
std::string scan_plan_of(std::string_view query) {
  const ExprPtr expr = *parse(query);
  const RangeScan scan = plan_scans(*expr).front();
  std::string text = "all";
  if (scan.grouping) text = scan.grouping->is_without ? "without" : "by";
  for (const std::string& label : scan.grouping.value_or(Grouping{}).labels) text += " " + label;
  return text + (scan.is_result ? ", result, " : ", inner, ") + std::to_string(scan.stages.size());
}

TEST(ScanPlans, TakeTheOuterGroupingOnlyWhereItGivesTheSame) {
  EXPECT_EQ(scan_plan_of(R"(sum by (x) (rate({a="b"} | json [1m])))"), "by x, result, 1");
  EXPECT_EQ(scan_plan_of(R"(2 * sum without (x) (rate({a="b"}[1m])))"), "without x, result, 0");
  EXPECT_EQ(scan_plan_of(R"(sum by (x) (rate({a="b"}[1m])) > 2)"), "by x, inner, 0");
  EXPECT_EQ(scan_plan_of(R"(max by (x) (rate({a="b"}[1m])))"), "all, inner, 0");
  EXPECT_EQ(scan_plan_of(R"(max by (x) (max_over_time({a="b"} | unwrap v [1m])))"),
            "by x, result, 0");
  EXPECT_EQ(scan_plan_of(R"(max by (v) (max_over_time({a="b"} | unwrap v [1m])))"),
            "all, inner, 0");
}

TEST(ScanPlans, SkipParsersThatASumDoesNotNeed) {
  EXPECT_EQ(scan_plan_of(R"(sum(rate({a="b"} | json |= "x" [1m])))"), "by, result, 1");
  EXPECT_EQ(scan_plan_of(R"(sum(rate({a="b"} | json | x="1" [1m])))"), "by, result, 2");
}

}  // namespace
}  // namespace lynxdb::logql
