// Results become valid series that cannot pass for another owner's, and the queue is bounded.
#include "services/alerts/recording.h"

#include <gmock/gmock.h>

#include "query/execution/testing/batch_builder.h"
#include "query/execution/testing/batch_source.h"
#include "services/alerts/logql_rule.h"

namespace lynxdb::alerts {
namespace {

Result<TickSamples> samples_of_events(RuleQuery query, const std::vector<std::string>& rows,
                                      const std::string& team = "") {
  Runner runner;
  runner.open = [&](const auto&, const auto&, auto&) -> Result<query::SourcePtr> {
    return query::SourcePtr(std::make_shared<query::testing::BatchSource>(
        std::vector{query::testing::batch_of_json(rows)}));
  };
  return read_recording(
      runner, {.name = "m", .query = std::move(query), .window_ns = kMinuteNs, .limit = 2}, team,
      1'700'000'001 * kSecondNs);
}

Result<SeriesValues> recorded(RuleQuery query, const std::string& team = "") {
  const std::vector<std::string> rows = {
      R"({"_time":1700000000,"n":1,"a-b":"x","a_b":"y","lynxdb_team":"b","__name__":"up"})",
      R"({"_time":1700000000,"n":2,"ms":0.5})", R"({"_time":1700000000,"n":4})"};
  return TRY(samples_of_events(std::move(query), rows, team)).values;
}

TickSamples samples_of_odd_events(RuleQuery query) {
  return samples_of_events(
             std::move(query),
             {R"({"_time":1700000000,"host":"a","s":"x","n":7,"ms":5,"_raw":"u=x v=7"})",
              R"({"_time":1700000000,"host":"a","s":"","n":1,"ms":"-","_raw":"u= v=1"})",
              R"({"_time":1700000000,"host":"a","n":2,"_raw":"v=2"})",
              R"({"_time":1700000000,"host":"a","n":9,"_raw":"v=9"})"})
      .value();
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

TEST(Recording, LongValuesThatDifferOnlyAtTheirEndStayTwoSeries) {
  const std::string start = R"({"_time":1700000000,"s":")" + std::string(300, 'x');
  const TickSamples samples = samples_of_events(recording_query("stats sum(n) by s"),
                                                {start + R"(a","n":1})", start + R"(b","n":2})"})
                                  .value();
  EXPECT_THAT(samples.values, ::testing::UnorderedElementsAre(::testing::Pair(::testing::_, 1),
                                                              ::testing::Pair(::testing::_, 2)));
  EXPECT_EQ(samples.skipped, 0U);
}

TEST(Recording, ANullValueGivesNoSample) {
  EXPECT_EQ(recorded(recording_query("stats count, avg(ms) AS value by n")).value(),
            (SeriesValues{{{{"__name__", "m"}, {"n", "2"}}, 0.5}}));
}

TEST(Recording, EmptyAndMissingKeysAreAggregatedTogether) {
  const std::string logs = R"(({host="a"} | logfmt --keep-empty | unwrap v [1m]))";
  for (const RuleQuery& query :
       {recording_query("stats avg(n) by s | rename s AS u"),
        recording_query("eval u=s | stats avg(n) AS n by u, host | stats max(n) by u"),
        analyze_logql("1 * sum by (u) (avg_over_time" + logs + " by (u))", {}).value()}) {
    const TickSamples samples = samples_of_odd_events(query);
    EXPECT_EQ(samples.values, (SeriesValues{{{{"__name__", "m"}}, (1 + 2 + 9) / 3.0},
                                            {{{"__name__", "m"}, {"u", "x"}}, 7}}))
        << query.text;
    EXPECT_EQ(samples.skipped, 0U);
  }
}

TEST(Recording, AnEmptyListElementCostsOnlyItsOwnRow) {
  const auto samples =
      samples_of_events(recording_query("stats count by s"),
                        {R"({"_time":1700000000,"s":["x",""]})", R"({"_time":1700000000})"})
          .value();
  EXPECT_EQ(samples.values.at({{"__name__", "m"}, {"s", "x"}}), 1);
  EXPECT_EQ(samples.skipped, 1U);
}

TEST(Recording, AValueThatIsNotANumberIsSkippedAndCounted) {
  const TickSamples samples = samples_of_odd_events(recording_query("stats max(ms) by s"));
  EXPECT_EQ(samples.values, (SeriesValues{{{{"__name__", "m"}, {"s", "x"}}, 5}}));
  EXPECT_EQ(samples.skipped, 1U);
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
