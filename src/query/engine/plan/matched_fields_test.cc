// A source may cut the texts of a field only when nothing but patterns reads it.
#include "query/engine/plan/matched_fields.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "query/engine/explain.h"
#include "query/spl2/parser.h"

namespace lynxdb::query {
namespace {

ScanRequest request_of_query(std::string_view text) {
  return describe(std::get<spl2::Query>(spl2::parse(text)), {}).back().scan;
}

std::string names_of_matched(const std::vector<MatchedField>& matched) {
  std::string names;
  for (const MatchedField& each : matched) names += each.field;
  return names;
}

TEST(MatchedFields, AreThoseThatOnlyPatternsRead) {
  for (const char* query :
       {R"q(| rex field=m "a(?<x>.)" | stats count by x)q",
        R"q(| rex field=m max_match=0 "a(?<x>.)" | regex m!="b" | stats dc(x))q",
        R"q(| where like(m, "%a%") OR NOT match(m, "b+") OR contains(m, "c") | stats count)q",
        R"q(| eval x=if(m LIKE "a%", 1, 0) | stats sum(x))q", "m=*a*b | stats count by n",
        R"q(| timechart count(eval(like(m, "%a%"))))q", "| eval x=substr(m, 2, 5) | top x",
        R"q(| stats dc(eval(mvindex(split(m, "/"), 0))))q"})
    EXPECT_EQ(names_of_matched(request_of_query(query).matched), "m") << query;
}

TEST(MatchedFields, AreNoneThatAnythingElseReads) {
  for (const char* query :
       {R"q(| rex field=m "a(?<x>.)")q", R"q(| rex field=m "a(?<x>.)" | stats count by x, m)q",
        R"q(| rex field=m "a(?<m>.)" | stats count by m)q",
        R"q(| rex field=m "a(?<x>.)" | where len(m) > 3 | stats count by x)q",
        R"q(| regex m="a" | stats count by m.inner)q", R"q(| regex m="a*" | stats count)q",
        R"q(| where like(m, n) | stats count)q", "m=*a* m!=ab | stats count",
        "| eval x=substr(m, 2) | top x", "| eval x=substr(m, -2, 2) | top x",
        R"q(| stats dc(eval(mvindex(split(m, "/"), -1))))q", "| timechart count(m) by m",
        R"q(| transaction n | regex _raw="ab" | stats count)q"})
    EXPECT_EQ(names_of_matched(request_of_query(query).matched), "") << query;
}

TEST(MatchedFields, HaveNoAutomatonWhereOnlyTheirLengthIsRead) {
  const ScanRequest request = request_of_query("| where len(m) > 3 | eval n=len(m) | stats sum(n)");
  ASSERT_EQ(names_of_matched(request.matched), "m");
  EXPECT_EQ(request.matched[0].automaton, nullptr);
  for (const char* query :
       {"| where len(m) > 3", "| where len(m) > 3 | stats count by m",
        "| where len(trim(m)) > 3 | stats count", "| eval n=len(m) + m | stats sum(n)"})
    EXPECT_EQ(names_of_matched(request_of_query(query).matched), "") << query;
  EXPECT_EQ(names_of_matched(request_of_query("| where len(m) > len(m.a) | stats count").matched),
            "m.a");
}

TEST(MatchedFields, OfAFilterDoNotDependOnTheRest) {
  EXPECT_EQ(names_of_matched(request_of_query(R"(| regex m="a")").filters.at(0).matched), "m");
}

TEST(MatchedFields, LinesMustHoldWhatEveryMatchHolds) {
  using ::testing::ElementsAre;
  EXPECT_THAT(request_of_query(R"(| regex "[0-9]+ times?")").raw_contains, ElementsAre(" time"));
  EXPECT_THAT(request_of_query(R"(| where _raw LIKE "%a%lost_")").raw_contains,
              ElementsAre("lost"));
  for (const char* query :
       {R"(| regex _raw!="lost")", R"(| regex "lost|gone")", R"(| regex "a(lost)?")",
        R"(| regex m="lost")", R"(| where _raw NOT LIKE "%lost%")"})
    EXPECT_THAT(request_of_query(query).raw_contains, ElementsAre()) << query;
}

}  // namespace
}  // namespace lynxdb::query
