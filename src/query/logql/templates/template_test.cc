// Templates give the text that Go's text/template gives with Loki's functions, within their limits.
#include "query/logql/templates/template.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <initializer_list>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "platform/base/result_testing.h"
#include "platform/base/zone_file.h"

namespace lynxdb::logql {
namespace {

using ::testing::HasSubstr;
using TemplateCases = std::initializer_list<std::pair<std::string_view, std::string_view>>;

// The text, or the error's code and message.
std::string rendered(std::string_view text) {
  const Labels labels = {
      {"op", "debit"},
      {"n", "42"},
      {"word", "Zoë straße"},
      {"doc", R"({"b": [1, 2.5, {"c": "x\n"}], "a": null, "big": 12345678, "t": true})"}};
  const auto compiled = Template::compile(text);
  if (!compiled) {
    EXPECT_NE(compiled.error().suggestion, "") << text;
    return base::testing::outcome_of(compiled);
  }
  std::string out = "kept";
  const auto done =
      (*compiled)->render({labels, "GET /a b", 1'700'000'000'123'456'000, 86'400'000'000'000}, out);
  if (done) return out.substr(4);
  EXPECT_EQ(out, "kept");
  return base::testing::outcome_of(done);
}

void expect_texts(TemplateCases cases) {
  for (const auto& [text, wanted] : cases) EXPECT_EQ(rendered(text), wanted) << text;
}

void expect_errors(const std::string& code, TemplateCases cases) {
  for (const auto& [text, wanted] : cases) {
    EXPECT_THAT(rendered(text), ::testing::AllOf(::testing::StartsWith(code + ": "),
                                                 HasSubstr(std::string(wanted))))
        << text.substr(0, 80);
  }
}

TEST(LogqlTemplate, WritesTextLabelsAndLiterals) {
  expect_texts({
      {"", ""},
      {"a }} {{.op}}{{ .none }} {{$.n}} {{index . \"op\"}} {{__line__}}",
       "a }} debit 42 debit GET /a b"},
      {"a \n{{- .n -}}\t b {{-3}} {{- /* }} */ -}} c", "a42b -3c"},
      {R"({{"a\t}}"}} {{`\t`}} {{'a'}} {{0x10}} {{1_000}} {{1.50}} {{1e6}} {{true}})",
       "a\t}} \\t 97 16 1000 1.5 1e+06 true"},
      {R"({{.op | replace "e" "E" | trunc 3 | printf "%s!"}} {{len (lower (.op))}})", "dEb! 5"},
  });
}

TEST(LogqlTemplate, RunsBlocksWithVariables) {
  expect_texts({
      {R"({{if eq .op "a"}}1{{else if eq .op "b" "debit"}}2{{else}}3{{end}})", "2"},
      {"{{with .none}}1{{else with .n}}{{.}} {{$.op}}{{end}}", "42 debit"},
      {"{{$a := 1}}{{if true}}{{$a = 2}}{{$a := 3}}{{$a}}{{end}}{{$a}}", "32"},
      {"{{range $k, $v := .}}{{$k}} {{end}}", "doc n op word "},
      {"{{range 5}}{{if eq . 1}}{{continue}}{{else if eq . 3}}{{break}}{{end}}{{.}}{{end}}", "02"},
      {R"({{range fromJson "[]"}}1{{else}}{{.n}}{{end}})", "42"},
      {"{{or .none .op}} {{and .op 0 (div 1 0)}} {{not .none}}", "debit 0 true"},
      {R"({{lt "10" "9"}} {{le 2 2}} {{gt 1.5 2.5}} {{ge (int .n) 42}} {{ne .op ""}})",
       "true true false true true"},
  });
}

TEST(LogqlTemplate, ReadsJson) {
  expect_texts({
      {"{{fromJson .doc}}", "map[a:<nil> b:[1 2.5 map[c:x\n]] big:1.2345678e+07 t:true]"},
      {"{{$d := fromJson .doc}}{{$d.none}} {{(index $d.b 2).c}}{{slice $d.b 1 2}} {{int $d.big}}",
       "<no value> x\n[2.5] 12345678"},
      {"{{range $i, $v := (fromJson .doc).b}}{{$i}}{{printf `%T` $v}},{{end}}",
       "0float64,1float64,2map[string]interface {},"},
      {R"({{fromJson "{"}} {{(fromJson "1 2").a.b | default "none"}})", "<no value> none"},
  });
}

TEST(LogqlTemplate, HasLokisTextFunctions) {
  expect_texts({
      {"{{upper .word}} {{ToLower `ÉA`}} {{title `a-b c_d é`}}", "ZOË STRAßE éa A-B C_d É"},
      {R"({{trim " \u00a0a b\n"}}|{{trimAll "é-" "-éaé"}}|{{TrimLeft "aba" "a"}}|{{TrimRight "aba" "a"}})",
       "a b|a|ba|ab"},
      {R"({{trimPrefix "de" .op}} {{trimSuffix "x" .op}} {{TrimSuffix .op "it"}})",
       "bit debit deb"},
      {"{{trunc -2 .op}} {{trunc 9 .op}} {{substr 1 3 .op}} {{substr -1 2 .op}} {{substr 2 99 "
       ".op}}",
       "it debit eb de bit"},
      {R"({{contains "eb" .op}} {{hasPrefix "eb" .op}} {{hasSuffix "it" .op}})", "true false true"},
      {R"({{Replace "aaa" "a" "b" 2}} {{replace "" "-" "éa"}} {{repeat 2 "ab"}})",
       "bba -é-a- abab"},
      {R"({{indent 1 "a\nb"}}{{nindent 2 "c"}})", " a\n b\n  c"},
      {"{{alignLeft 3 .word}}|{{alignRight 2 .word}}|{{alignLeft 3 .n}}|{{alignRight 3 .n}}",
       "Zoë|ße|42 | 42"},
      {R"({{b64enc .op}} {{b64dec "ZGViaXQ="}} {{b64dec "ZG!"}})",
       "ZGViaXQ= debit illegal base64 data at input byte 2"},
      {R"({{urlencode __line__}} {{urldecode "a+%2F"}} {{html "<&>"}})",
       "GET+%2Fa+b a / &lt;&amp;&gt;"},
      {R"x({{regexReplaceAll "(?P<a>d)(e)" .op "$2${a}$1x$1é$$"}} {{regexReplaceAllLiteral "e" .op "$0"}})x",
       "ed$bit d$0bit"},
      {R"({{regexReplaceAll "a*" "baaé" "-"}} {{count "[ei]" .op}} {{count "" .none}})",
       "-b-é- 2 1"},
  });
}

TEST(LogqlTemplate, ComputesAsLokiDoes) {
  expect_texts({
      {R"({{add .n 1 "2.0" "2.5" "x"}} {{sub 1 .n}} {{mul .n 2.9}} {{div -7 2}} {{mod -7 2}})",
       "45 -41 84 -3 -1"},
      {R"({{int "010"}} {{add 9223372036854775807 1}} {{div -9223372036854775808 -1}})",
       "8 -9223372036854775808 -9223372036854775808"},
      {"{{addf 0.1 0.2}} {{subf 1 1.1}} {{mulf 1.1 1.1}} {{divf 2 3}} {{divf 1 3e10}}",
       "0.3 -0.1 1.21 0.6666666666666667 3.33333e-11"},
      {"{{max 1 .n}} {{min 1 .n}} {{maxf 1.5 1}} {{minf 1.5 .n}} {{ceil 1.2}} {{floor -1.2}}",
       "42 1 1.5 1.5 2 -2"},
      {"{{round 1.255 1}} {{round 1.5 0}} {{round 1.25 0 0.2}} {{float64 .n}}", "1.3 2 2 42"},
      {R"({{duration "1m1.5s"}} {{duration_seconds "2ms"}} {{bytes "2 KiB"}} {{bytes "5MB"}})",
       "61.5 0.002 2048 5e+06"},
  });
}

TEST(LogqlTemplate, PrintsAsGoDoes) {
  expect_texts({
      {R"({{printf "%-7s|%7.3s|%q|%x" .op .word "a\"\n\xff" .n}})",
       R"(debit  |    Zoë|"a\"\n\xff"|3432)"},
      {R"({{printf "%05d|%+d|%#x|%b|%c|%*d|%%" -42 1 255 5 233 3 7}})",
       "-0042|+1|0xff|101|é|  7|%"},
      {R"({{printf "%.2f|%08.3f|%e|%g|%.3g" 2.675 -1.5 1234.5 1e-5 1234.5}})",
       "2.67|-001.500|1.234500e+03|1e-05|1.23e+03"},
      {R"({{printf "%d|%s|%.1f|%s" .n 1 (add 1 2)}})",
       "%!d(string=42)|%!s(int=1)|%!f(int64=3)|%!s(MISSING)"},
      {R"({{printf "%[2]s%[1]s" "a" "b"}} {{printf "a" 1 "b"}})", "ba a%!(EXTRA int=1, string=b)"},
      {R"({{print 1 2 "a" 3}}|{{println "a" "b"}})", "1 2a3|a b\n"},
  });
}

TEST(LogqlTemplate, FormatsAndParsesTimes) {
  expect_texts({
      {"{{__timestamp__}}|{{now}}",
       "2023-11-14 22:13:20.123456 +0000 UTC|1970-01-02 00:00:00 +0000 UTC"},
      {R"({{__timestamp__ | date "Mon Jan _2 03:04:05.00PM Z07:00 002 06"}})",
       "Tue Nov 14 10:13:20.12PM Z 318 23"},
      {"{{unixEpoch __timestamp__}} {{unixEpochMillis __timestamp__}} {{now.UnixNano}}",
       "1700000000 1700000000123 86400000000000"},
      {R"({{$t := toDate "2006-01-02T15:04:05Z07:00" "2024-02-29T01:02:03.5+02:00"}}{{$t}}|{{$t.UTC.Format "2 15h"}})",
       "2024-02-29 01:02:03.5 +0200 +0200|28 23h"},
      {R"({{toDate "2006-01-02" "2023-02-29"}})", "0001-01-01 00:00:00 +0000 UTC"},
      {R"({{unixToTime "1700000000123" | unixEpochNanos}} {{unixToTime "19000" | date "2006"}})",
       "1700000000123000000 2022"},
  });
  EXPECT_EQ(
      rendered(R"({{toDateInZone "2006-01-02" "Europe/Berlin" "2024-07-01"}})"),
      base::has_zone_data() ? "2024-07-01 00:00:00 +0200 CEST" : "2024-07-01 00:00:00 +0000 UTC");
}

TEST(LogqlTemplate, RefusesBadTemplates) {
  expect_errors("parse",
                {
                    {"ab{{.a | nosuch}}",
                     "at byte 15 of the template: the template function `nosuch` is not supported"},
                    {"{{now.Year}}", "`.Year` is not supported"},
                    {R"({{define "a"}}{{end}})", "`define` is not supported"},
                    {"{{.a", "has no end"},
                    {"{{\"a}}", "has no end"},
                    {"{{/* a", "has no end"},
                    {"{{if .a}}", "has no end"},
                    {"{{end}}", "without a block"},
                    {"{{break}}", "outside `range`"},
                    {"{{if .a}}{{$b := 1}}{{end}}{{$b}}", "$b is not defined"},
                    {"{{.a-b}}", "unexpected `-`"},
                    {"{{.a .b}}", "only a function"},
                    {"{{}}", "missing"},
                    {"{{(1}}", "missing"},
                    {"{{nil}}", "only an argument"},
                    {"{{1x}}", "not a number"},
                    {"{{'ab'}}", "one character"},
                });
}

TEST(LogqlTemplate, FailsOnALineThatDoesNotFit) {
  expect_errors("invalid_argument", {
                                        {"a{{div 1 .none}}", "div: division by zero"},
                                        {"{{divf 1 0}}", "division by zero"},
                                        {"{{gt .n 1}}", "cannot compare string with int"},
                                        {"{{upper 1}}", "expected string, got int"},
                                        {"{{trunc .n .op}}", "convert it with `int`"},
                                        {"{{trunc 1}}", "expected 2, got 1"},
                                        {"{{substr 9 10 .op}}", "out of range"},
                                        {"{{index .op 5}}", "out of range"},
                                        {"{{.op.a}}", "cannot read the field a of string"},
                                        {"{{(fromJson .doc).none.a}}", "cannot read"},
                                        {"{{range .op}}{{end}}", "cannot range over string"},
                                        {"{{duration .op}}", "invalid duration"},
                                        {"{{count `(` .op}}", "invalid regular expression"},
                                        {"{{unixToTime .n}}", "digits"},
                                        {"{{printf `%#v` .op}}", "%#v is not supported"},
                                    });
}

TEST(LogqlTemplate, BoundsTextWorkAndDepth) {
  EXPECT_EQ(rendered("{{repeat 1048576 `a`}}").size(), 1'048'576U);
  expect_errors(
      "invalid_argument",
      {
          {"{{repeat 1048576 `a`}}b", "1 MiB"},
          {"{{repeat 9223372036854775807 `ab`}}", "1 MiB"},
          {"{{alignLeft 9999999999 `a`}}", "1 MiB"},
          {"{{printf `%9999999999d` 1}}", "1 MiB"},
          {"{{$a := repeat 2000 `a`}}{{replace `a` $a $a}}", "1 MiB"},
          {"{{$a := repeat 2000 `a`}}{{regexReplaceAll `.+` $a (repeat 2000 `$0`)}}", "1 MiB"},
          {"{{$a := `a`}}{{range 99}}{{$a = print $a $a}}{{end}}", "too much work"},
          {"{{range 9999999999}}{{end}}", "too much work"},
          {"{{range 99}}{{$a := repeat 100000 `aaaa`}}{{end}}", "too much work"},
          {"{{fromJson (print (repeat 200 `[`) (repeat 200 `]`))}}", "nested"},
      });
  std::string blocks;
  std::string pipes = "{{.a";
  for (int i = 0; i < 101; ++i) {
    blocks += "{{if 1}}";
    pipes += "|trim";
  }
  expect_errors("parse", {{blocks, "nested"},
                          {pipes + "}}", "nested"},
                          {"{{" + std::string(999, '('), "nested"},
                          {std::string(65'537, 'a'), "64 KiB"}});
}

TEST(LogqlTemplate, SaysWhatItReads) {
  const auto compiled = [](std::string_view text) { return Template::compile(text).value(); };
  const auto some =
      compiled(R"({{.a}}{{index . "b"}}{{with fromJson .c}}{{.x}}{{$.d}}{{else}}{{.e}}{{end}})");
  EXPECT_EQ(some->labels_read(), (WantedLabels{{"a", "b", "c", "d", "e"}}));
  EXPECT_FALSE(some->reads_line() || some->reads_clock());
  for (const std::string_view text : {"{{.}}", "{{index . .a}}", "{{with $}}{{.a}}{{end}}"})
    EXPECT_FALSE(compiled(text)->labels_read().has_value()) << text;
  EXPECT_TRUE(compiled("{{if .a}}{{trim __line__}}{{end}}")->reads_line());
  EXPECT_TRUE(compiled("{{now}}")->reads_clock());
  EXPECT_TRUE(compiled("{{date `2006` .a}}")->reads_clock());
  EXPECT_FALSE(compiled("{{__timestamp__ | date `2006`}}")->reads_clock());
}

}  // namespace
}  // namespace lynxdb::logql
