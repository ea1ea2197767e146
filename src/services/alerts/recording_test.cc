// Results become valid series that cannot pass for another owner's, and the queue is bounded.
#include "services/alerts/recording.h"

#include <gmock/gmock.h>

#include "query/execution/testing/batch_builder.h"
#include "query/execution/testing/batch_source.h"
#include "services/alerts/logql_rule.h"

namespace lynxdb::alerts {
namespace {

Result<SeriesValues> recorded(RuleQuery query, const std::string& team = "") {
  Runner runner;
  runner.open = [](const auto&, const auto&, auto&) -> Result<query::SourcePtr> {
    const std::vector<std::string> rows = {
        R"({"_time":1700000000,"n":1,"a-b":"x","a_b":"y","lynxdb_team":"b","__name__":"up"})",
        R"({"_time":1700000000,"n":2,"ms":0.5})", R"({"_time":1700000000,"n":4})"};
    return query::SourcePtr(std::make_shared<query::testing::BatchSource>(
        std::vector{query::testing::batch_of_json(rows)}));
  };
  return read_recording(
      runner, {.name = "m", .query = std::move(query), .window_ns = kMinuteNs, .limit = 2}, team,
      1'700'000'001 * kSecondNs);
}

RuleQuery recording_query(const std::string& text) {
  return analyze_query("* | " + text, {}).value();
}

TEST(Recording, FieldsBecomeValidLabelsAndNeverNameTheOwner) {
  EXPECT_EQ(
      recorded(recording_query("where n=1 | stats count by `a-b`, a_b, lynxdb_team, __name__"), "a")
          .value(),
      (SeriesValues{{{{"__name__", "m"},
                      {"lynxdb_team", "a"},
                      {"a_b", "y"},
                      {"exported_a_b", "x"},
                      {"exported_lynxdb_team", "b"},
                      {"exported___name__", "up"}},
                     1}}));
  EXPECT_EQ(recorded(analyze_logql("vector(3)", "t").value()).value(),
            (SeriesValues{{{{"__name__", "m"}, {"lynxdb_tenant", "t"}}, 3}}));
}

TEST(Recording, ANullValueGivesNoSample) {
  EXPECT_EQ(recorded(recording_query("stats count, avg(ms) AS value by n")).value(),
            (SeriesValues{{{{"__name__", "m"}, {"n", "2"}}, 0.5}}));
}

TEST(Recording, AmbiguousAndOversizedResultsFail) {
  for (const auto& [text, message] : Labels{{"stats count by n", "limit of 2 series"},
                                            {"stats count, sum(n)", "needs one value"},
                                            {"stats first(a_b)", "not a number"},
                                            {"stats count by n | fields count", "the same labels"}})
    EXPECT_THAT(recorded(recording_query(text)).error().message, ::testing::HasSubstr(message));
}

TEST(Recording, TheQueueKeepsTheTicksWithinLateAndCountsTheOthers) {
  const Rule rule{.offset_ns = 0, .late_ns = 3 * kMinuteNs};
  State state = initial_state(rule, kHourNs, {});
  std::vector<HistoryEntry> history;
  for (std::int64_t minute = 0; minute < 12; minute += 2) {
    const std::int64_t now_ns = kHourNs + (minute * kMinuteNs);
    EXPECT_EQ(drop_expired_ticks({rule, state, history, now_ns}), minute > 3);
    EXPECT_EQ(queued_ticks(rule, state, now_ns), std::min<std::int64_t>(minute + 1, 4));
    EXPECT_EQ(has_recent_drop(state, now_ns), minute > 3);
    EXPECT_EQ(decode_state(encode_state(state)).value(), state);
  }
  EXPECT_EQ(state.dropped_ticks, 7U);
  EXPECT_EQ(history.size(), 1U);
  EXPECT_FALSE(has_recent_drop(state, 2 * kHourNs));
}

}  // namespace
}  // namespace lynxdb::alerts
