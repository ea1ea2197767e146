// The parser accepts LogQL with Loki's meaning, and refuses the rest with a place and a remedy.
#include "query/logql/syntax/parser.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "query/logql/syntax/printer.h"

namespace lynxdb::logql {
namespace {

using ::testing::HasSubstr;
using Rewrites = std::initializer_list<std::pair<std::string_view, std::string_view>>;

// The canonical text, or the error with the text at its place.
std::string canonical(std::string_view text) {
  const auto expr = parse(text);
  if (expr) return to_text(**expr);
  const Error& error = expr.error();
  EXPECT_EQ(error.code, ErrorCode::kParse);
  EXPECT_NE(error.suggestion, "") << text;
  const TextSpan span = error.span.value_or(TextSpan{});
  return "error at <" + std::string(text.substr(span.offset, span.length)) + ">: " + error.message +
         "; " + error.suggestion;
}

// An empty second text means that the first is canonical.
void expect_canonical(Rewrites cases, const std::string& prefix = "") {
  for (const auto& [text, wanted] : cases)
    EXPECT_EQ(canonical(prefix + std::string(text)),
              prefix + std::string(wanted.empty() ? text : wanted));
}

void expect_refused(Rewrites cases, const std::string& prefix = "") {
  for (const auto& [text, wanted] : cases) {
    EXPECT_THAT(canonical(prefix + std::string(text)),
                ::testing::AllOf(::testing::StartsWith("error at"), HasSubstr(std::string(wanted))))
        << text;
  }
}

std::string repeated(std::string_view text, std::size_t count) {
  std::string all;
  for (std::size_t i = 0; i < count; ++i) all += text;
  return all;
}

TEST(LogqlParser, ReadsSelectorsStringsAndComments) {
  expect_canonical({
      {R"({a="b",c!="d",e=~`\d`,f!~"g"})", R"({a="b", c!="d", e=~"\\d", f!~"g"})"},
      {R"({a="\x41\101\u00e9\U0001F600\a\t\"\xff"})", R"({a="AAé😀\x07\t\"\xff"})"},
      {"# one\n{a=\"#b\"} /* two */ // three", R"({a="#b"})"},
      {R"((({a!=""})))", R"({a!=""})"},
      {R"({rate="1", json="2", by="3", Sum="4"})", ""},
  });
}

TEST(LogqlParser, RefusesASelectorThatAcceptsEmptyValues) {
  expect_refused({{"{}", "at <{}>"},
                  {R"({a=""})", "empty value"},
                  {R"({a=~".*", b!="c"})", "empty value"},
                  {R"({a!~"b"})", "empty value"},
                  {R"({a=~"b|"})", "empty value"}});
  expect_canonical({{R"({a!~".*"})", ""}, {R"({a=~".*", b=~".+"})", ""}});
  EXPECT_TRUE(parse_selector("{}", true).value().empty());
  EXPECT_FALSE(parse_selector("{}"));
  EXPECT_FALSE(parse_selector(R"({a="b"} | json)", true));
}

TEST(LogqlParser, ReadsAllStages) {
  expect_canonical(
      {
          {R"(|= "a" or ip("::1") != "b" or "c" |~ "d" or "e" !~ "f" |> "<_>g" !> "h<_>")", ""},
          {R"(| json | json a, b="c.d[0]" != "x" | unpack | decolorize)", ""},
          {R"(| logfmt --keep-empty --strict a,b="c")",
           R"(| logfmt --strict --keep-empty a, b="c")"},
          {R"(| pattern "<a> <_>" | line_format "{{.a}}" | label_format a=b, c="{{.d}}")", ""},
          {R"(| drop a="1", b, c!~"2" | keep d)", R"(| drop b, a="1", c!~"2" | keep d)"},
          {R"x(| regexp `(?<a>[(?<b>])\(?<c>(?P<d>x)`)x",
           R"x(| regexp "(?P<a>[(?<b>])\\(?<c>(?P<d>x)")x"},
          {R"(| JSON | Keep A |= "a" OR "b")", R"(| json | keep A |= "a" or "b")"},
      },
      R"({a="b"} )");
  EXPECT_TRUE(parse_stages(" ").value().empty());
  const auto stages = parse_stages(R"(|= "a"  | json b )").value();
  ASSERT_EQ(stages.size(), 2U);
  EXPECT_EQ(stages[1].span.offset, 8U);
  EXPECT_EQ(stages[1].span.length, 8U);
  EXPECT_FALSE(parse_stages("| unwrap a"));
}

TEST(LogqlParser, TheLiteralPicksTheKindOfALabelFilter) {
  expect_canonical(
      {
          {R"(a="1" | a=1 | a==-1.5e3 | a!=+.5)", R"(a="1" | a == 1 | a == -1500 | a != 0.5)"},
          {"a>1m30s | a<=-1.5ms | a>1d | a<2µs", "a > 90s | a <= -1500us | a > 24h | a < 2us"},
          {"a>5m | a>5M | a<1.5KiB | a>=20kb", "a > 5m | a > 5000000B | a < 1536B | a >= 20000B"},
          {R"(a=ip("::1") | ip!=ip("::2") | duration > 1s | bytes > 1B | count > 1)", ""},
      },
      R"({a="b"} | )");
}

TEST(LogqlParser, AndBindsTighterThanOrInLabelFilters) {
  const auto stages = parse_stages("| a=1 or b=2, c=3 d=4 and (e=5 or f=6)").value();
  const auto& filter = std::get<LabelFilter>(stages.at(0).node);
  EXPECT_EQ(filter.kind, LabelFilter::Kind::kOr);
  ASSERT_EQ(filter.parts.size(), 2U);
  EXPECT_EQ(filter.parts[1].kind, LabelFilter::Kind::kAnd);
  ASSERT_EQ(filter.parts[1].parts.size(), 4U);
  EXPECT_EQ(filter.parts[1].parts[3].kind, LabelFilter::Kind::kOr);
}

TEST(LogqlParser, TheRangeStandsBeforeOrAfterThePipeline) {
  for (const std::string_view logs : {R"({a="b"} | json | unwrap c | d="" [1m] offset 1d)",
                                      R"({a="b"}[60s] offset 24h | json | unwrap c | d="")",
                                      R"(({a="b"} | json | unwrap c | d="")[1m] OFFSET 1d)",
                                      R"((({a="b"})[ 1m ] offset 1d | json | unwrap c | d=""))"}) {
    EXPECT_EQ(canonical("rate(" + std::string(logs) + ")"),
              R"(rate({a="b"} | json | unwrap c | d="" [1m] offset 24h))");
  }
}

TEST(LogqlParser, ReadsFunctions) {
  expect_canonical({
      {R"(quantile_over_time(0.99, {a="b"} | unwrap bytes(c) [1s] offset -5m) by ())", ""},
      {R"(max_over_time({a="b"}|unwrap duration_seconds(bytes)[1s])without(c))",
       R"(max_over_time({a="b"} | unwrap duration(bytes) [1s]) without (c))"},
      {R"(absent_over_time({a="b"} | unwrap duration [1s]))", ""},
      {"SUM(vector(1)) BY (a,sum)", "sum by (a, sum) (vector(1))"},
      {"sort_desc(topk without () (3, vector(1)))", ""},
      {R"x(label_replace(vector(1), "a", "$1", "b", "(.*)"))x", ""},
  });
}

TEST(LogqlParser, FoldsNumbersWithLokisPrecedence) {
  expect_canonical({{"2 + 3 * 4 % 5", "4"},
                    {"-2^2", "4"},
                    {"0-2^2", "-4"},
                    {"2^3^2", "512"},
                    {"2^-1", "0.5"},
                    {"8-4-2", "2"},
                    {"8/4/2", "1"},
                    {"1--1", "2"},
                    {"-7%4", "-3"},
                    {"1/0", "NaN"},
                    {"1%0", "NaN"},
                    {"1e308*10", "+Inf"},
                    {"-1e308*10", "-Inf"},
                    {"1+1 == 2", "1"},
                    {"3 > bool 2 > 1", "0"},
                    {"vector(1) * (1+2)", "vector(1) * 3"},
                    {"vector(1) + 1 + 2", ""}});
}

TEST(LogqlParser, ReadsOperatorsBetweenSeries) {
  expect_canonical({
      {"vector(1) or (vector(2) unless (vector(3) > (vector(4) + 1)))",
       "vector(1) or vector(2) unless vector(3) > vector(4) + 1"},
      {"(vector(1) or vector(2)) and vector(3)", ""},
      {"(vector(1) ^ 2) ^ vector(3) ^ 4", ""},
      {"1 - (vector(2) - 3)", ""},
      {"vector(1) > bool ignoring (a) group_right (b, c) vector(2)", ""},
      {"vector(1) / on() group_left vector(2)", "vector(1) / on () group_left () vector(2)"},
      {"vector(1) + bool vector(2)", "vector(1) + vector(2)"},
  });
}

TEST(LogqlParser, RefusesBadTextAtItsPlace) {
  expect_refused({
      {"", "expected a query"},
      {R"({a="b")", "expected `}`, found the end"},
      {R"({a="b)", "has no end"},
      {R"({a="b"} /* c)", "has no end"},
      {"{a=“b”}", "<“>: unexpected character \"“\"; write strings in straight"},
      {"{a='b'}", "straight double quotes"},
      {R"({a.b="c"})", "in place of a dot"},
      {R"({a=~"\d"})", "invalid escape \\d in a string; double the backslash"},
      {R"({a="\ud800"})", "invalid escape"},
      {R"({a="\400"})", "invalid escape"},
      {R"(rate({a="b"}[$__auto]))", "<$__auto>: the variable $__auto was not expanded"},
      {R"(rate({a="b"}[${__range}]))", "<${__range}>"},
  });
}

TEST(LogqlParser, RefusesBadStages) {
  expect_refused(
      {
          {"| jsno", "did you mean `json`?"},
          {"| distinct a", "`distinct` is neither a supported stage"},
          {R"(| "a")", "to search the line"},
          {R"(|~ "(a")", R"(<"(a">: invalid regular expression)"},
          {R"x(|~ "(?=a)")x", "no lookaround"},
          {R"(|~ ip("::1"))", "ip() does not work"},
          {R"x(| regexp "(a)")x", "needs a named group"},
          {R"x(| regexp "(?P<1a>a)")x", "not a label name"},
          {R"x(| regexp "(?P<a>a)(?P<a>b)")x", "(?P<a>"},
          {"| label_format a=b, a=c", "sets `a` twice"},
          {"| label_format __error__=b", "cannot be set"},
          {"| logfmt --lax", "<--lax>"},
          {R"(| a > "b")", "compare text with"},
          {"| a = b", "string in quotes"},
          {"| a =~ 1", "expected a string"},
          {"| a > 5xs", "`5xs` is not a number"},
          {"| a > -5MB", "`-5MB` is not a number"},
          {"| a=1 json", "start each stage with"},
          {"| unwrap a", "`unwrap` needs a range function"},
          {"[5m]", "a range needs a range function"},
          {"+ 1", "found a log query"},
      },
      R"({a="b"} )");
}

TEST(LogqlParser, RefusesBadArguments) {
  expect_refused({
      {R"(rate({a="b"}))", "expected a range"},
      {R"(rate({a="b"}[5]))", "expected a duration"},
      {R"(rate({a="b"}[0s]))", "the range is empty"},
      {R"(rate({a="b"}[101y]))", "100 years"},
      {R"(rate({a="b"} | json [5m] | logfmt))", "whole pipeline"},
      {R"(rate({a="b"}[5m]) by (a))", "`rate` does not take `by`"},
      {R"(sum_over_time({a="b"} | unwrap c [5m]) by (a))", "does not take `by`"},
      {R"(rate_counter({a="b"}[5m]))", "needs `unwrap`"},
      {R"(bytes_rate({a="b"} | unwrap c [5m]))", "does not take `unwrap`"},
      {R"(rate({a="b"} | unwrap c | json [5m]))", "only label filters"},
      {R"(rate({a="b"} | unwrap hex(c) [5m]))", "<hex>"},
      {R"(quantile_over_time({a="b"} | unwrap c [5m]))", "0.99"},
      {R"(sum({a="b"}))", "found a log query"},
      {"sum(1)", "found a number"},
      {"vector(1) or 0", "<0>: expected series"},
      {"-vector(1)", "-1 * "},
      {"topk(0, vector(1))", "positive integer"},
      {"topk(1.5, vector(1))", "positive integer"},
      {"sort by (a) (vector(1))", "does not take `by`"},
      {"sum by (a) (vector(1)) by (b)", "<by>"},
      {"vector(1) / group_left vector(1)", "expected `on`"},
      {"approx_topk(0, vector(1))", "a positive integer"},
      {"abs(vector(1))", "the function `abs` is not supported"},
      {R"(label_replace(vector(1), "a", "b", "c", "("))", "invalid regular expression"},
  });
}

TEST(LogqlParser, AcceptsQueriesUpToEachLimit) {
  const auto expect_limit = [](std::size_t limit, std::string_view message, auto query) {
    EXPECT_TRUE(parse(query(limit))) << message;
    expect_refused({{query(limit + 1), message}});
  };
  const std::string logs = R"({a="b"})";
  expect_limit(kNestingMax, "nested",
               [](auto n) { return repeated("(", n) + "1" + repeated(")", n); });
  expect_limit(kNestingMax, "nested", [](auto n) { return "1" + repeated("^1", n); });
  expect_limit(kNestingMax, "nested",
               [&](auto n) { return logs + "|" + repeated("(", n) + "a=1" + repeated(")", n); });
  expect_limit(kNestingMax, "nested", [&](auto n) {
    return "rate(" + repeated("(", n) + logs + "[1s])" + repeated(")", n);
  });
  expect_limit(kTreeDepthMax - 1, "a chain",
               [](auto n) { return "vector(1)" + repeated("+1", n); });
  expect_limit(kOperationsMax / 4, "operations",
               [](auto n) { return "1" + repeated("+vector(1)*1*1*1", n); });
  expect_limit(kRangeAggregationsMax, "range functions",
               [&](auto n) { return "1" + repeated("+rate(" + logs + "[1s])", n); });
  expect_limit(kStagesMax, "stages", [&](auto n) { return logs + repeated("|json", n); });
  expect_limit(kTermsMax - 1, "filters", [&](auto n) { return logs + "|" + repeated(" a=1", n); });
  expect_limit(kQueryBytesMax - 1, "1 MiB", [](auto n) { return "1" + std::string(n, ' '); });
  expect_refused({{"|~`" + std::string(140'000, 'a') + "`", "128 KiB"},
                  {repeated("|~`" + repeated("a{1000}", 10) + "`", 51), "too large"}},
                 logs);
}

}  // namespace
}  // namespace lynxdb::logql
