// What random queries do not cover: order, rare operators, extreme values and the limits.
#include "query/logql/series/evaluate.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/logql/series/frame.h"
#include "query/logql/syntax/parser.h"

namespace lynxdb::logql {
namespace {

constexpr std::int64_t kSecond = 1'000'000'000;
constexpr std::string_view kSummed = R"(sum_over_time({a="b"} | unwrap v [1s]))";

struct MetricRun {
  Steps steps{};
  ScanSlices scan{};
  std::size_t memory_bytes = 1U << 30U;
  std::size_t series_max = 500;
  Result<> running{};

  void add(std::string_view name, double value, std::int64_t end_ns = 0) {
    scan[series_of_labels({{"n", name}})].push_back({end_ns, 1, value});
  }
  // `@` stands for a range aggregation.
  Result<std::vector<Series>> series(std::string query) const {
    if (const auto at = query.find('@'); at != std::string::npos) query.replace(at, 1, kSummed);
    base::MemoryBudget memory(memory_bytes);
    return evaluate(*TRY(parse(query)), steps, {scan},
                    {memory, [&] { return running; }, series_max});
  }
  std::string text(std::string query) const {
    const auto all = series(std::move(query));
    if (!all) return all.error().message;
    std::string out;
    for (const Series& each : *all) {
      out += (out.empty() ? "" : " ") + series_name(each.labels);
      for (const Point& point : each.points) out += fmt::format(" {}", point.value);
    }
    return out;
  }
};

MetricRun three_series() {
  MetricRun run;
  run.add("b", 7);
  run.add("aa", NAN);
  run.add("c", 2);
  return run;
}

TEST(Evaluation, OrdersSeriesByLabelsUnlessAnInstantQuerySorts) {
  const MetricRun run = three_series();
  EXPECT_EQ(run.text("@"), R"({n="aa"} nan {n="b"} 7 {n="c"} 2)");
  EXPECT_EQ(run.text("sort(@)"), R"({n="c"} 2 {n="b"} 7 {n="aa"} nan)");
  EXPECT_EQ(run.text("sort_desc(@) > 0"), R"({n="b"} 7 {n="c"} 2)");
}

TEST(Evaluation, KnowsScalarsPowersAndRemainders) {
  MetricRun run;
  run.steps = {0, 2, 1};
  EXPECT_EQ(run.text("1 + 2"), "{} 3 3 3");
  EXPECT_EQ(run.text("vector(7) % 4 + 2 ^ vector(3)"), "{} 11 11 11");
  EXPECT_EQ(run.text("vector(7) % 0 > -1"), "");
}

TEST(Evaluation, ExpandsTheGroupsOfLabelReplace) {
  MetricRun run;
  run.add("ab-1", 1);
  const auto replaced = [&](std::string_view with, std::string_view regex) {
    return run.text(fmt::format("label_replace(@, `n`, `{}`, `n`, `{}`)", with, regex));
  };
  EXPECT_EQ(replaced("${2}x$x.$1x$9$$ $", "(?P<x>.*)-(.)"), R"({n="1xab.$ $"} 1)");
  EXPECT_EQ(replaced("$01$1é.${1}é", "(.*)-(.)"), R"({n=".abé"} 1)");  // Names, as in Go.
  EXPECT_EQ(replaced("never", "ab"), R"({n="ab-1"} 1)");
  EXPECT_EQ(replaced("", ".*"), "{} 1");
  run.add("other", 2);
  EXPECT_EQ(replaced("", ".*"), "several series have the labels {}");
}

TEST(Evaluation, ForgetsAHugeValueOnceItHasLeftTheWindow) {
  MetricRun run;
  run.steps = {0, 3 * kSecond / 2, kSecond / 2};
  for (int i = 0; i < 4; ++i) run.add("a", i == 0 ? 1e300 : 1, i * kSecond / 2);
  EXPECT_EQ(run.text("@"), R"({n="a"} 1e+300 1e+300 2 2)");
}

TEST(Evaluation, ExtrapolatesACounterToTheEdgesOfItsWindow) {
  const auto rate = [](const std::vector<std::pair<int, double>>& samples) {
    MetricRun run;
    for (const auto& [second, value] : samples) run.add("a", value, second * kSecond);
    return run.series(R"(rate_counter({a="b"} | unwrap v [1m]))")->front().points.front().value;
  };
  EXPECT_DOUBLE_EQ(rate({{-30, 1000}, {0, 1120}}), 4);
  EXPECT_DOUBLE_EQ(rate({{-50, 1000}, {-20, 1120}}), 4);
  EXPECT_DOUBLE_EQ(rate({{-50, 1000}, {-20, 120}}), 4);   // A reset.
  EXPECT_DOUBLE_EQ(rate({{-30, 0}, {0, 120}}), 2);        // It was never negative.
  EXPECT_DOUBLE_EQ(rate({{-30, 1000}, {-20, 1030}}), 1);  // It lived for about 20 seconds.
  EXPECT_DOUBLE_EQ(rate({{-30, 1000}}), 0);
}

TEST(Evaluation, LimitsTheSeriesOfTheResultOnly) {
  MetricRun run = three_series();
  run.series_max = 2;
  EXPECT_EQ(run.text("@"), "the query has more than 2 series (loki.max_series)");
  EXPECT_EQ(run.text("topk(2, @)"), R"({n="b"} 7 {n="c"} 2)");
}

TEST(Evaluation, AnswersApproxTopkExactly) {
  EXPECT_EQ(three_series().text("approx_topk(1, @)"), R"({n="b"} 7)");
}

TEST(Evaluation, StopsAtTheMemoryLimitAndWhenCancelled) {
  MetricRun run;
  run.steps = {0, kStepsMax, 1};
  for (int i = 0; i < 20; ++i) run.add(std::to_string(i), 1);
  EXPECT_TRUE(run.series("sum(@)"));
  run.memory_bytes = 2U << 20U;
  EXPECT_EQ(run.series("sum(@)").error().code, ErrorCode::kOutOfBudget);
  run.running = Error{ErrorCode::kCancelled, "stop"};
  EXPECT_EQ(run.text("vector(1)"), "stop");
}

}  // namespace
}  // namespace lynxdb::logql
