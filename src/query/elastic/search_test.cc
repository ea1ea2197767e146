// Searches let scans skip what they can, and end with an error at their limits. What they answer is
// tested on real servers, in tests/elastic.
#include "query/elastic/search.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace lynxdb::elastic {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

struct NotedQueries final : Events {
  Result<> run(const std::string& text, const TimeRange& range, const Take& /*take*/) override {
    texts.push_back(text);
    last_range = range;
    return {};
  }

  std::vector<std::string> texts;
  TimeRange last_range;
};

NotedQueries queries_for(const std::string& body) {
  NotedQueries queries;
  EXPECT_TRUE(answer_search({.index = "", .body = body}, queries)) << body;
  return queries;
}

std::string refusal_of(const std::string& body) {
  NotedQueries queries;
  const Result<std::string> answer = answer_search({.index = "", .body = body}, queries);
  return answer ? "" : answer.error().message;
}

std::string with_words(const std::string& text) {
  return R"({"query":{"query_string":{"query":")" + text + "\"}}}";
}

std::string repeated(std::string_view text, int times) {
  std::string all;
  for (int i = 0; i < times; ++i) all += text;
  return all;
}

TEST(Search, BeginsWithWhatTheTextIndexCanAnswer) {
  EXPECT_THAT(queries_for(with_words("(time* OR a:1) AND refused")).texts.at(0),
              StartsWith(R"(FROM * | search ((("time") OR a="1") AND ("refused")) | where )"));
}

TEST(Search, GivesItsTimeRangeToTheScan) {
  const NotedQueries queries = queries_for(
      R"({"query":{"bool":{"should":[{"range":{"ts":{"from":1,"to":2,"format":"epoch_millis"}}}]}}})");
  EXPECT_EQ(queries.last_range.from_ns, 1'000'000);
  EXPECT_EQ(queries.last_range.to_ns, 3'000'000);
  EXPECT_THAT(queries.texts.at(0), StartsWith("FROM * | stats"));
}

TEST(Search, TakesTheTotalFromAHistogramOfTimes) {
  EXPECT_EQ(queries_for(R"({"size":0,"aggs":{"1":{"date_histogram":)"
                        R"({"field":"@timestamp","fixed_interval":"1m"}}}})")
                .texts.size(),
            1U);
}

TEST(Search, EndsAtItsLimits) {
  EXPECT_THAT(refusal_of(with_words(repeated("(", 5000))), HasSubstr("32 parentheses"));
  EXPECT_THAT(refusal_of(with_words(repeated("a:b ", 1025))), HasSubstr("1024 clauses"));
  EXPECT_THAT(refusal_of(with_words(repeated("a", 21) + "~")), HasSubstr("20 characters"));
  EXPECT_THAT(refusal_of(with_words(R"(\"a b c d e f g h\"~9)")), HasSubstr("too many ways"));
  EXPECT_THAT(refusal_of(repeated("[", 5000) + repeated("]", 5000)), HasSubstr("levels deep"));
  EXPECT_THAT(refusal_of(R"({"aggs":{"1":{"filters":{"filters":[)" +
                         repeated(R"({"match_all":{}},)", 128) + R"({"match_all":{}}]}}}})"),
              HasSubstr("128 queries"));
  EXPECT_THAT(refusal_of(R"({"aggs":{"1":{"histogram":{"field":"a","interval":1,)"
                         R"("extended_bounds":{"min":-1e300,"max":1e300}}}}})"),
              HasSubstr("65536 buckets"));
  const std::string searches = repeated("{}\n{}\n", 101);
  EXPECT_FALSE(split_searches({.index = "", .body = searches}));
}

}  // namespace
}  // namespace lynxdb::elastic
