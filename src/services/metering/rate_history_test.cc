// Rates are summed over the nodes step by step, for one hour.
#include "services/metering/rate_history.h"

#include "services/queries/testing/service_fixture.h"

namespace lynxdb::metering {
namespace {

class RateHistoryTest : public queries::testing::ServiceTest {
 protected:
  RateHistory::Counts on_a_;
  RateHistory::Counts on_b_;
  RateHistory a_{clock_, network_.add("a"), [this] { return on_a_; }};
  RateHistory b_{clock_, network_.add("b"), [this] { return on_b_; }};
};

TEST_F(RateHistoryTest, SumsTheNodesAndForgetsAfterAnHour) {
  on_a_ = {100, 5};
  on_b_ = {20, 0};
  EXPECT_EQ(a_.collect().lines.size(), 2U);
  clock_.advance(RateHistory::kStep);
  EXPECT_EQ(rates_json(a_.collect().lines, clock_.wall_ns()),
            R"({"interval_seconds":10,"points":[)"
            R"({"time":"2026-01-15T10:30:00Z","events":12,"queries":0.5},)"
            R"({"time":"2026-01-15T10:30:10Z","events":0,"queries":0}]})");
  clock_.advance(std::chrono::hours(1));
  EXPECT_THAT(a_.line(), ::testing::Not(::testing::HasSubstr(" 100 ")));
  network_.down = {"b"};
  EXPECT_THAT(a_.collect().silent_nodes, ::testing::ElementsAre("b"));
}

TEST_F(RateHistoryTest, FillsGapsAndIgnoresDamagedOrFutureSteps) {
  using std::chrono::seconds;
  base::ManualClock clock(0);
  std::uint64_t events = 0;
  RateHistory history(clock, alone_, [&] { return RateHistory::Counts{events, 0}; });
  events = 7;
  EXPECT_EQ(history.line(), "0 7 0\n");
  clock.advance(seconds(7200));
  EXPECT_EQ(std::ranges::count(history.line(), ' '), 2 * RateHistory::kSteps);
  const std::vector<std::string> lines = {"1 10 20 4 0 99 99", "1 30 0", "damaged"};
  EXPECT_EQ(rates_json(lines, std::chrono::nanoseconds(seconds(22)).count()),
            R"({"interval_seconds":10,"points":[{"time":"1970-01-01T00:00:10Z","events":4,)"
            R"("queries":2},{"time":"1970-01-01T00:00:20Z","events":2,"queries":0}]})");
}

}  // namespace
}  // namespace lynxdb::metering
