// The parsers give Loki's labels, also for malformed lines and names that clash.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "query/logql/stages/pipeline_testing.h"

namespace lynxdb::logql::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

Labels site_and_owner() { return {{"site", "label"}, {"owner", "meta", LabelClass::kMetadata}}; }

TEST(JsonParser, FlattensObjectsAndKeepsTheTextOfValues) {
  EXPECT_EQ(labels_after("| json", R"( { "n" : 2.50 , "o":{"p":{"q":false},"7":1e9},"e":""} x)"),
            "e= n=2.50 o_7=1e9 o_p_q=false");
  EXPECT_EQ(labels_after("| json", R"({"list":[{"a":"]"}],"nil":null,"none":{},"z":1,})"), "z=1");
  EXPECT_EQ(labels_after("| json", R"({"a":1,"a":2,"b":{"c":3},"b_c":4})"), "a=1 b_c=3");
}

TEST(JsonParser, AcceptsALineThatIsCutAfterTheFieldsOfAnAggregation) {
  const auto labels = [](const std::string& filters, std::string_view line) {
    const Pipeline::Output output{.labels = WantedLabels::value_type{"a", "__error__"},
                                  .accepts_cut_json = true};
    return outcome_for(*pipeline_of("| json " + filters, output).value(), line).labels;
  };
  const std::string_view cut = R"({"a":1,"b":2,"c":"lo)";
  EXPECT_EQ(labels("", cut), "a=1");
  EXPECT_EQ(labels("| b > 1", cut), "a=1 b=2");
  EXPECT_EQ(labels("| __error__=``", cut), "dropped");
  EXPECT_EQ(labels("| c!=`x`", cut), with_error("JSONParserErr", "a=1"));
  EXPECT_EQ(labels("", R"({"a":50)"), with_error("JSONParserErr", "a=50"));
  EXPECT_EQ(labels("", "text"), with_error("JSONParserErr"));
}

TEST(JsonParser, TurnsKeysIntoLabelNames) {
  EXPECT_EQ(labels_after("| json", R"({"a-b":1,"3d":2," pad ":3,"größe":4,"":5,"\u0078":6})"),
            "_3d=2 a_b=1 gr__e=4 pad=3 x=6");
}

TEST(JsonParser, PrefersTheMembersOfAnEnvelopeToThoseOfItsLine) {
  const std::string_view line = R"({"a":1,"b":2,"cut)";
  event::Arena arena;
  Entry entry{.line = line, .envelope = R"({"b":3})"};
  ASSERT_TRUE(pipeline_of("| json").value()->run(entry, arena));
  EXPECT_EQ(shown_labels(entry.labels), "a=1 b=3");
  EXPECT_EQ(entry.line, line);
}

TEST(JsonParser, UnescapesValuesAndBlanksWhatIsNotText) {
  EXPECT_EQ(labels_after("| json", R"({"a":"\"\u00fc\"\\ and a long tail of text"})"),
            "a=\"ü\"\\ and a long tail of text");
  EXPECT_EQ(labels_after("| json", "{\"a\":\"x\xffy\",\"b\":\"\\q\",\"c\":\"1\t2\"}"),
            "a=x y b= c=1\t2");
}

TEST(JsonParser, MarksBrokenLinesAndKeepsTheFieldsBeforeTheDamage) {
  for (const char* line : {"", "text", "[1]", "12", "\"s\"", "{", "{a:1}", R"({"a":yes})"})
    EXPECT_EQ(labels_after("| json", line), with_error("JSONParserErr")) << line;
  for (const char* line : {R"({"a":1,"b":"cut)", R"({"a":1,"b":{"c":2)", R"({"a":1 "b":2})"})
    EXPECT_EQ(labels_after("| json", line), with_error("JSONParserErr", "a=1")) << line;
}

TEST(JsonParser, StopsWithAnErrorAtItsLimitsOfDepthAndNames) {
  const auto nested = [](std::size_t depth) {
    std::string line;
    for (std::size_t i = 0; i < depth; ++i) line += R"({"":)";
    return line + R"({"x":1})" + std::string(depth, '}');
  };
  EXPECT_EQ(labels_after("| json", nested(99)), "x=1");
  EXPECT_EQ(labels_after("| json", nested(100)), with_error("JSONParserErr"));
  EXPECT_EQ(labels_after("| json", nested(100'000)), with_error("JSONParserErr"));
  EXPECT_EQ(labels_after("| json", "{\"" + std::string(1025, 'k') + R"(":{"x":1}})"),
            with_error("JSONParserErr"));
}

TEST(Parsers, ReadTenThousandFieldsAndThenReportAnError) {
  std::string object = "{";
  std::string pairs;
  for (int i = 0; i < 10'000; ++i) {
    object += fmt::format(R"("k{}":"{}",)", i % 9'000, i);
    pairs += fmt::format("k{}={} ", i % 9'000, i);
  }
  const std::string kept = " | keep k5, k8999, last";
  EXPECT_EQ(labels_after("| json" + kept, object + "}"), "k5=5 k8999=8999");
  EXPECT_EQ(labels_after("| json" + kept, object + R"("last":1})"),
            with_error("JSONParserErr", "k5=5 k8999=8999"));
  EXPECT_EQ(labels_after("| logfmt" + kept, pairs + "last=1"),
            with_error("LogfmtParserErr", "k5=5 k8999=8999"));
  EXPECT_EQ(labels_after("| unpack", object + R"("_entry":"x"})"), with_error("JSONParserErr"));

  const std::string all = labels_after("| logfmt", pairs);
  EXPECT_EQ(std::ranges::count(all, '='), 9'000);
  EXPECT_THAT(all, ::testing::EndsWith(" k999=999"));
  EXPECT_THAT(all, Not(HasSubstr("__error__")));
}

TEST(Parsers, RenameFieldsThatMeetAStreamLabelAndDiscardThoseThatMeetMetadata) {
  const std::string expected = "m:owner=meta s:site=label site_extracted=1";
  EXPECT_EQ(labels_after("| json", R"({"site":1,"owner":2})", site_and_owner()), expected);
  EXPECT_EQ(labels_after("| json site, owner", R"({"site":1,"owner":2})", site_and_owner()),
            expected);
  for (const char* parser : {"| logfmt", "| logfmt site, owner", "| pattern `site=<site> <owner>`",
                             "| regexp `=(?P<site>.)(?P<owner>.)`"})
    EXPECT_EQ(labels_after(parser, "site=1 owner=2", site_and_owner()), expected) << parser;
}

TEST(Parsers, KeepTheFirstOfKeysThatGiveOneName) {
  EXPECT_EQ(labels_after("| json", R"({"a.b":1,"a_b":2,"a":{"b":3}})"), "a_b=1");
  EXPECT_EQ(labels_after("| json", R"({"a_b":"","a.b":2})"), "a_b=");
  EXPECT_EQ(labels_after("| json", R"({"a_b":null,"a.b":2})"), "a_b=2");
  EXPECT_EQ(labels_after("| json", R"({"site":1,"site":2})", site_and_owner()),
            "m:owner=meta s:site=label site_extracted=1");
  EXPECT_EQ(labels_after("| logfmt", "a_b= a.b=1 a_b=2"), "a_b=1");
  EXPECT_EQ(labels_after("| unpack", R"({"a.b":"1","a_b":"2","_entry":"x"})"), "a_b=1");
  EXPECT_EQ(labels_after("| logfmt a_b", "a.b=1 a_b=2"), "a_b=2");
}

TEST(Parsers, RememberStreamLabelsThatWereRemoved) {
  EXPECT_EQ(labels_after("| drop site, owner | logfmt", "site=1 owner=2", site_and_owner()),
            "owner=2 site_extracted=1");
  EXPECT_EQ(labels_after("| logfmt", "site=1"), "site=1");
}

TEST(Parsers, DoNotLetALineSetTheErrorLabel) {
  EXPECT_EQ(labels_after("| logfmt", "__error__=x"), "__error___extracted=x");
}

TEST(JsonPaths, SelectKeysAndElements) {
  const char* const line = R"({"a":{"b":[5,{"c":"x\ty"}]},"d e":null,"o":{"q":"\""},"a":0})";
  EXPECT_EQ(labels_after(R"(| json p="a.b[0]", q="a.b[1].c", r=`["d e"]`, o)", line),
            "o={\"q\":\"\\\"\"} p=5 q=x\ty r=");
  EXPECT_EQ(labels_after(R"(| json p=`["a"]["b"]`)", R"({"a":{"b":[1, 2]}})"), "p=[1, 2]");
  EXPECT_EQ(labels_after(R"(| json p="[1]")", "[7,8]"), "p=8");
}

TEST(JsonPaths, GiveAnEmptyLabelForWhatIsMissing) {
  EXPECT_EQ(labels_after(R"(| json p="a[1]", q="a.b", r="e[0]", s)", R"({"a":[1],"e":[]})"),
            "p= q= r= s=");
  EXPECT_EQ(labels_after("| json site", "{}", site_and_owner()), "m:owner=meta s:site=label");
}

TEST(JsonPaths, ReportOnlyDamageThatTheyMeet) {
  EXPECT_EQ(labels_after("| json a", "text"), "__error__=JSONParserErr");
  EXPECT_EQ(labels_after("| json a", R"({"a":1,"b":"cut)"), "a=1");
  EXPECT_EQ(labels_after("| json b", R"({"a":1,"b":"cut)"), with_error("JSONParserErr", "b="));
}

TEST(JsonPaths, AreCheckedEvenIfNobodyReadsThem) {
  for (const char* path : {"", "a-b", "a..b", "a.", "a[", "a[-1]", "a[x]", "[\"a]", "a b", "1"})
    EXPECT_THAT(refusal_of(fmt::format("| json x=`{}`", path)), StartsWith("invalid JSON path"))
        << path;
}

TEST(LogfmtParser, ReadsPairs) {
  EXPECT_EQ(labels_after("| logfmt", "\ta=1  b.c=\"x \\\"y\\\" z=2\" ü=ö a=3 e= f g=\"\""),
            "_=ö a=1 b_c=x \"y\" z=2");
  EXPECT_EQ(labels_after("| logfmt --keep-empty", "a=1 e= f g=\"\" a"), "a=1 e= f= g=");
  EXPECT_EQ(labels_after("| logfmt", R"({"a":"b=c d"})"), "");
}

TEST(LogfmtParser, SkipsMalformedPairsOrStopsAtThemIfStrict) {
  for (const char* bad : {"=x", "k\"=x", "k=x=y", "k=x\"y", "k=\"\\q\"", "k\xff=x"}) {
    const std::string line = fmt::format("a=1 {} z=2", bad);
    EXPECT_EQ(labels_after("| logfmt", line), "a=1 z=2") << bad;
    EXPECT_EQ(labels_after("| logfmt --strict", line), with_error("LogfmtParserErr", "a=1")) << bad;
  }
  EXPECT_EQ(labels_after("| logfmt", "a=1 k=\"open z=2\\"), "a=1");
}

TEST(LogfmtParser, ExtractsOnlyTheListedKeys) {
  EXPECT_EQ(labels_after(R"(| logfmt a, n="b-c", gone)", "a=1 b-c=2 d=3"), "a=1 gone= n=2");
  EXPECT_EQ(labels_after("| logfmt --strict a", "a=1 =2"), with_error("LogfmtParserErr", "a=1"));
}

TEST(PatternParser, CapturesUpToTheNextLiteral) {
  EXPECT_EQ(labels_after("| pattern `<a> <_> [<b>]`", "x y z [1] tail"), "a=x b=1");
  EXPECT_EQ(labels_after("| pattern `<<a>> <1> <b>`", "<x> <1> y z"), "a=x b=y z");
  EXPECT_EQ(labels_after("| pattern `<a>,<b>,<c>`", ",rest"), "a= b=rest");
  EXPECT_EQ(labels_after("| pattern `at <a>`", "not at x"), "");
  EXPECT_EQ(labels_after("| pattern `<a>`", ""), "");
}

TEST(PatternParser, RefusesPatternsThatCannotWork) {
  EXPECT_THAT(refusal_of("| pattern `<_> x`"), HasSubstr("no named capture"));
  EXPECT_THAT(refusal_of("| pattern `<a><b>`"), HasSubstr("directly followed"));
  EXPECT_THAT(refusal_of("| pattern `<a> <a>`"), HasSubstr("two captures named <a>"));
}

TEST(RegexpParser, SetsNamedGroupsOfTheFirstMatch) {
  const char* const parser = R"(| regexp `(\w)=(?P<n>\d+)(?P<unit>ms)?`)";
  EXPECT_EQ(labels_after(parser, "a=12 b=3ms"), "n=12 unit=");
  EXPECT_EQ(labels_after(parser, "nothing"), "");
  EXPECT_NE(refusal_of("| regexp `(a)`"), "");
  EXPECT_NE(refusal_of("| regexp `(?P<a>x)(?P<a>y)`"), "");
  EXPECT_NE(refusal_of("| regexp `(?P<1a>x)`"), "");
}

TEST(UnpackParser, RestoresTheLineAndItsLabels) {
  const Outcome unpacked = after("| unpack", R"({"a-b":"1","_entry":"x \"y\"","n":2,"o":{}})");
  EXPECT_EQ(unpacked.line, "x \"y\"");
  EXPECT_EQ(unpacked.labels, "a_b=1");
  EXPECT_EQ(labels_after("| unpack", R"({"a":"1"})"), "");
  EXPECT_EQ(labels_after("| unpack", "text"), with_error("JSONParserErr"));
  const char* const cut = R"({"a":"1","_entry":"x","b)";
  EXPECT_EQ(labels_after("| unpack", cut), with_error("JSONParserErr"));
  EXPECT_EQ(after("| unpack", cut).line, cut);
}

}  // namespace
}  // namespace lynxdb::logql::testing
