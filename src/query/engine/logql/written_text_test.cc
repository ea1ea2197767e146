// Variables cannot change the shape of a LogQL query, and LogQL in another dialect is recognised.
#include "query/engine/logql/written_text.h"

#include <gtest/gtest.h>

#include <random>

#include "query/engine/parse_query.h"
#include "query/logql/syntax/parser.h"

namespace lynxdb::query {
namespace {

// Or the message of the error.
std::string with_variables(std::string_view text, const spl2::Variables& variables) {
  const auto result = expand_logql_variables(text, {.variables = variables});
  if (const auto* error = std::get_if<spl2::ParseError>(&result)) return error->message;
  return std::get<spl2::Expansion>(result).text;
}

TEST(LogqlVariables, AreFilledInStringsAndAsWords) {
  const spl2::Variables variables = {{"app", std::string("web")},
                                     {"range", std::string("5m")},
                                     {"n", std::int64_t{-3}},
                                     {"x", 0.5}};
  EXPECT_EQ(with_variables(R"(rate({a="${app}s", b=~"$apps|x$"} | n > $n [$range]) * $x # $none)",
                           variables),
            R"(rate({a="webs", b=~"$apps|x$"} | n > -3 [5m]) * 0.5 # $none)");
  EXPECT_EQ(with_variables(R"({a=`\$app"`} |= `\$1` |= "\"${app" |= "$app)", variables),
            R"({a="\\web\""} |= `\$1` |= "\"${app" |= "$app)");
}

TEST(LogqlVariables, AnyValueStaysInsideItsString) {
  constexpr std::string_view kAlphabet = "\"`\\$v{}|#\n \xff";
  std::mt19937 random(70);  // NOLINT(cert-msc32-c,cert-msc51-cpp)
  for (int round = 0; round < 500; ++round) {
    std::string value;
    for (auto left = random() % 8; left > 0; --left)
      value += kAlphabet[random() % kAlphabet.size()];
    const auto expr = logql::parse(with_variables(R"({a="<$v>", b=`<$v>`})", {{"v", value}}));
    ASSERT_TRUE(expr) << value;
    const auto& logs = std::get<logql::LogQuery>((*expr)->node);
    ASSERT_EQ(logs.selector.size(), 2U);
    EXPECT_TRUE(logs.stages.empty());
    for (const logql::Matcher& matcher : logs.selector) EXPECT_EQ(matcher.value, "<" + value + ">");
  }
}

TEST(LogqlVariables, WhatCannotBeFilledInIsAnError) {
  EXPECT_EQ(with_variables("[$__auto]", {}), "the variable $__auto has no value outside Grafana");
  EXPECT_EQ(with_variables("n > $v", {{"v", std::string("1 or x=2")}}),
            "the value of $v is not a number, a duration or a name");
  EXPECT_EQ(with_variables(R"("$v$v$v")", {{"v", std::string(100'000, 'x')}}),
            "with its variables, the query is longer than 262144 bytes");
}

TEST(LogqlVariables, AnErrorIsAtItsPlaceInTheWrittenText) {
  const std::string text = R"({a="$v"} | json | ])";
  const auto parsed = parse_query(
      text, {.variables = {{"v", std::string("a long value")}}, .dialect = spl2::Dialect::kLogql});
  EXPECT_EQ(std::get<std::vector<spl2::ParseError>>(parsed).front().span.offset, text.size() - 1);
}

bool is_taken_for_logql(std::string_view text) {
  const auto parsed = parse_query(text);
  if (const auto* query = std::get_if<spl2::Query>(&parsed))
    return !query->hints.empty() && query->hints.front().message.starts_with("this looks like");
  return std::get<1>(parsed).front().suggestion.starts_with("the dialect logql");
}

TEST(LogqlHint, IsOnlyForLogqlWithASelector) {
  for (const char* text : {R"({app="x"})", R"({app="x"} |= "y")", R"(sum(rate({a="b"}[5m])))"})
    EXPECT_TRUE(is_taken_for_logql(text)) << text;
  for (const char* text : {"500", "vector(1)", R"("{app=x}")", R"({"app":"x"})", "| nothing {"})
    EXPECT_FALSE(is_taken_for_logql(text)) << text;
}

}  // namespace
}  // namespace lynxdb::query
