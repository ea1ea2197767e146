// Which rows belong together, and what is said where one is missing.
#include "cli/diff/compared_rows.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <variant>

#include "query/spl2/parser.h"

namespace lynxdb::cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

AnswerColumns columns_of(std::string_view query) {
  return answer_columns(std::get<spl2::Query>(spl2::parse(query)));
}

std::vector<std::string> compared(std::string_view query, std::string before, std::string now,
                                  std::int64_t shift_minutes = 0) {
  const auto rows = compare_rows({.before = std::move(before),
                                  .now = std::move(now),
                                  .shift_ns = shift_minutes * 60'000'000'000},
                                 columns_of(query));
  return rows.has_value() ? *rows : std::vector<std::string>();
}

TEST(ComparedRows, StandBesideEachOtherByTheirKeys) {
  const auto rows = compare_rows({.before = "{\"status\":200,\"count\":4,\"avg\":2}\n"
                                            "{\"status\":404,\"count\":1,\"avg\":1}\n",
                                  .now = "{\"status\":500,\"count\":2,\"avg\":0.5}\n"
                                         "{\"status\":200,\"count\":3,\"avg\":2.5}\n"},
                                 columns_of("* | stats count, avg(ms) AS avg by status"));
  ASSERT_TRUE(rows.has_value());
  EXPECT_THAT(
      *rows,
      ElementsAre("{\"status\":500,\"count_before\":0,\"count\":2,\"count_change\":2,"
                  "\"count_percent\":null,\"avg_before\":null,\"avg\":0.5,\"avg_change\":null,"
                  "\"avg_percent\":null}",
                  "{\"status\":200,\"count_before\":4,\"count\":3,\"count_change\":-1,"
                  "\"count_percent\":-25,\"avg_before\":2,\"avg\":2.5,\"avg_change\":0.5,"
                  "\"avg_percent\":25}",
                  "{\"status\":404,\"count_before\":1,\"count\":0,\"count_change\":-1,"
                  "\"count_percent\":-100,\"avg_before\":1,\"avg\":null,\"avg_change\":null,"
                  "\"avg_percent\":null}"));
}

TEST(ComparedRows, MeetAtTheTimeOfTheLaterOnes) {
  const auto rows = compare_rows({.before = R"({"_time":"2026-01-15T09:00:00Z","count":4})",
                                  .now = R"({"_time":"2026-01-15T10:00:00Z","count":4})",
                                  .shift_ns = 3'600'000'000'000},
                                 columns_of("* | timechart span=5m count"));
  ASSERT_TRUE(rows.has_value());
  EXPECT_THAT(*rows, ElementsAre("{\"_time\":\"2026-01-15T10:00:00Z\",\"count_before\":4,"
                                 "\"count\":4,\"count_change\":0,\"count_percent\":0}"));
}

TEST(ComparedRows, FindKeysThatTheQueryRenamed) {
  const auto rows =
      compare_rows({.before = R"({"h":"a","count":1})", .now = R"({"h":"a","count":3})"},
                   columns_of("* | stats count by host | rename host AS h"));
  ASSERT_TRUE(rows.has_value());
  EXPECT_THAT(*rows, ElementsAre("{\"h\":\"a\",\"count_before\":1,\"count\":3,\"count_change\":2,"
                                 "\"count_percent\":200}"));
}

TEST(ComparedRows, FollowAKeyOfNumbersToItsNewName) {
  EXPECT_THAT(compared("stats count by status | rename status AS s, count AS n",
                       R"({"s":200,"n":1})", R"({"s":500,"n":3})"),
              ElementsAre(HasSubstr(R"({"s":500,"n_before":0,"n":3,)"),
                          HasSubstr(R"({"s":200,"n_before":1,"n":0,)")));
}

TEST(ComparedRows, AreOneRowForATotalWithText) {
  EXPECT_THAT(compared("stats latest(host) AS h, count", R"({"h":"a","count":1})",
                       R"({"h":"b","count":2})"),
              ElementsAre(R"({"h_before":"a","h":"b","count_before":1,"count":2,)"
                          R"("count_change":1,"count_percent":100})"));
}

TEST(ComparedRows, OfPatternsMeetByTheirPattern) {
  EXPECT_THAT(compared("| patterns", R"({"pattern":"p <*>","count":1,"sample":"p 1"})",
                       R"({"pattern":"p <*>","count":2,"sample":"p 2"})"),
              ElementsAre(HasSubstr(R"("count_before":1,"count":2,)")));
}

TEST(ComparedRows, DoNotCountAsZeroWhatTheQueryLeftOut) {
  const std::string before = R"({"h":"a","count":1})";
  const std::string now = R"({"h":"b","count":2})";
  for (const char* query :
       {"top 1 h", "stats count by h | sort -count | head 1", "stats count by h | where count>0"})
    EXPECT_THAT(compared(query, before, now),
                ElementsAre(HasSubstr(R"("count_before":null)"), HasSubstr(R"("count":null)")))
        << query;
  EXPECT_THAT(compared("top 2 h", before, now),
              ElementsAre(HasSubstr(R"("count_before":0)"), HasSubstr(R"("count":0)")));
}

TEST(ComparedRows, CountAsZeroWhatATimechartLacks) {
  const std::string now = R"({"_time":"2026-01-15T10:00:00Z","a":4})";
  EXPECT_THAT(compared("timechart count AS a", "", now), ElementsAre(HasSubstr(R"("a_before":0)")));
  EXPECT_THAT(compared("timechart count by h", R"({"_time":"2026-01-15T10:00:00Z","b":1})", now),
              ElementsAre(HasSubstr(R"("a_before":0)")));
  EXPECT_THAT(
      compared("timechart count by h", R"({"_time":"2026-01-15T10:00:00Z","OTHER":1})", now),
      ElementsAre(HasSubstr(R"("a_before":null)")));
}

TEST(ComparedRows, MeetTheNearestBucketWhereRangesAreNoWholeBucketsApart) {
  EXPECT_THAT(compared("timechart span=10m count",
                       "{\"_time\":\"2026-01-15T09:40:00Z\",\"count\":1}\n"
                       "{\"_time\":\"2026-01-15T09:50:00Z\",\"count\":2}\n",
                       "{\"_time\":\"2026-01-15T10:00:00Z\",\"count\":3}\n"
                       "{\"_time\":\"2026-01-15T10:10:00Z\",\"count\":4}\n",
                       17),
              ElementsAre(HasSubstr(R"(10:00:00Z","count_before":1,"count":3)"),
                          HasSubstr(R"(10:10:00Z","count_before":2,"count":4)")));
}

}  // namespace
}  // namespace lynxdb::cli
