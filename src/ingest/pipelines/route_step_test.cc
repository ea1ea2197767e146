// A route that names its index from fields keeps every event, and stays within its prefix and the
// limit on indexes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "ingest/pipelines/preview.h"
#include "ingest/pipelines/program.h"
#include "platform/base/result_testing.h"

namespace lynxdb::pipelines {
namespace {

class RouteByField : public ::testing::Test {
 protected:
  // For each event its index, and the end of its error.
  std::vector<std::string> route(const std::string& index, std::string lines) {
    const Spec spec{.name = "p", .steps = {{.kind = StepSpec::Kind::kRoute, .text = index}}};
    batch_ = {};
    batch_.batch = parse_as_ingest(std::move(lines), {.index = "inbox"}, {})->front();
    counts_ = Program::compile({spec}, {.indexes = &limit_}).value()->run(batch_).front();
    std::vector<std::string> places;
    for (std::size_t row = 0; row < batch_.batch.rows(); ++row) {
      const std::string error = event::text(field_value(batch_.batch, kErrorField, row));
      places.push_back(event::text(field_value(batch_.batch, event::kIndex, row)) +
                       (error.empty() ? "" : error.substr(error.rfind(' '))));
    }
    return places;
  }
  void store_indexes(std::size_t count) {
    while (stored_.size() < count) stored_.push_back("app-" + std::to_string(stored_.size()));
  }

  std::vector<std::string> stored_;
  base::ManualClock clock_{0};
  ingest::IndexLimit limit_{[this] { return stored_; }, clock_};
  ingest::IngestBatch batch_;
  StepCounts counts_;
};

TEST_F(RouteByField, UsesTheValuesOrKeepsTheEventWithTheReason) {
  const std::string longest(124, 'x');
  std::string lines = "{}\n";
  for (const std::string& value :
       std::vector<std::string>{R"("shop")", "7", R"("")", R"("a/b")", R"(["a","b"])", R"("*")",
                                R"("shop")", '"' + longest + '"', '"' + longest + "x\""})
    lines += R"({"k8s":{"ns":)" + value + "}}\n";
  EXPECT_THAT(route("app-{{ k8s.ns }}", lines),
              ::testing::ElementsAre("inbox empty", "app-shop", "app-7", "inbox empty",
                                     "inbox name", "inbox name", "inbox name", "app-shop",
                                     "app-" + longest, "inbox name"));
  EXPECT_EQ(counts_.matched, 4U);
  EXPECT_EQ(counts_.errors, 6U);
  EXPECT_TRUE(batch_.dropped.empty());
  EXPECT_THAT(route("t{{a}}.{{b}}-logs", "a=_audit b=y\na=x c=1\n"),
              ::testing::ElementsAre("t_audit.y-logs", "inbox empty"));
  EXPECT_THAT(event::text(field_value(batch_.batch, kErrorField, 1)),
              ::testing::HasSubstr("the field 'a' or 'b' is missing"));
}

TEST_F(RouteByField, RefusesANameThatASenderCouldChooseOrThatIsMistyped) {
  for (const char* index : {"{{ns}}", "{{ns}}-logs", "_{{ns}}", "-{{ns}}", "a-{{ns", "a-{{}}",
                            "a-{ns}", "a-{{ns}}*", "a-{{.ns}}", "a-{{ns | lower}}", "a-{{{ns}}}"})
    EXPECT_THAT(
        base::testing::outcome_of(make_step({.kind = StepSpec::Kind::kRoute, .text = index}, {})),
        ::testing::HasSubstr("cannot route"))
        << index;
}

TEST_F(RouteByField, LeavesATenthOfTheLimitToOthers) {
  store_indexes(899);
  EXPECT_THAT(route("app-{{ns}}", "ns=a n=1\nns=b n=2\nns=5 n=3\nns=a n=4\n"),
              ::testing::ElementsAre("app-a", "inbox another", "app-5", "app-a"));
  EXPECT_THAT(route("fixed", "ns=a\n"), ::testing::ElementsAre("fixed"));
  EXPECT_TRUE(limit_.admit(batch_.batch).empty());
}

TEST_F(RouteByField, AtTheLimitTheIndexThatEventsStayInHasRoom) {
  store_indexes(1000);
  EXPECT_THAT(route("app-{{ns}}", "ns=new n=1\n"), ::testing::ElementsAre("inbox another"));
  EXPECT_TRUE(limit_.admit(batch_.batch).empty());
  // But a sender cannot make up such indexes without end.
  int reserved = 1;
  for (int i = 0; i < 200; ++i)
    reserved += limit_.reserve(std::to_string(i), ingest::IndexLimit::Use::kFallback) ? 1 : 0;
  EXPECT_EQ(reserved, 100);
}

TEST_F(RouteByField, OthersCannotTakeTheRoomBeforeTheEventsAreStored) {
  EXPECT_THAT(route("app-{{ns}}", "ns=a n=1\n"), ::testing::ElementsAre("app-a"));
  store_indexes(1000);
  clock_.advance(std::chrono::seconds(5));
  event::ColumnBuilder names;
  for (int i = 0; i < 1001; ++i) names.append_string("other-" + std::to_string(i));
  event::EventBatch others(1001);
  others.set(event::kIndex, names.finish());
  EXPECT_EQ(limit_.admit(others).size(), 1001U);
  EXPECT_TRUE(limit_.admit(batch_.batch).empty());
}

}  // namespace
}  // namespace lynxdb::pipelines
