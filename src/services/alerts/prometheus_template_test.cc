// The templates of LogQL rules give what Prometheus' reference says, and refuse the rest by name.
#include "services/alerts/message_template.h"

#include <gmock/gmock.h>

#include <string>
#include <tuple>
#include <vector>

namespace lynxdb::alerts {
namespace {

std::string expanded(std::string_view text, std::string_view value = "1234567") {
  const Labels labels = {{"pod", "web one"}, {"at", "db:5432"}, {"odd", "{{ $value }}"}};
  const Result<Template> parsed = parse_template(text, TemplateData::kSeries);
  return parsed ? render(*parsed, labels, {}, value) : "refused: " + parsed.error().message;
}

TEST(PrometheusTemplate, ReadsLabelsAndTheValue) {
  for (const auto& [text, expected] : std::vector<std::pair<std::string, std::string>>{
           {"{{ $labels.pod }}/{{.Labels.pod}}/{{ $labels.none }}.", "web one/web one/."},
           {R"(if {{ index $labels "pod" | title }} end }})", "if Web One end }}"},
           {"{{ $value }} {{ .Value | printf \"%.1f }} if\" }}", "1.234567e+06 1234567.0 }} if"},
           {"a {{- /* query \" */ -}} b{{ $externalLabels.x }}", "ab"},
           {"{{ $labels.odd }}", "{{ $value }}"},
           {"{{ if gt $value 1e7 }}a{{ else if and $labels.pod (not $labels.x) }}b{{ end }}", "b"},
           {"{{ with $labels.at }}{{ stripPort . | toUpper }}{{ end }}", "DB"},
           {"{{ range $k, $v := $labels }}{{ if eq $k \"odd\" }}{{ continue }}{{ end }}{{ $k }}="
            "{{ $v }};{{ end }}",
            "at=db:5432;pod=web one;"},
           {R"x({{ reReplaceAll "(.*):.*" "<$1>" $labels.at }} {{ match "^w" $labels.pod }})x",
            "<db> true"},
           {R"({{ stripDomain "a.b.c:80" }} {{ stripDomain "10.0.0.1:80" }})", "a:80 10.0.0.1:80"},
           {R"({{ parseDuration "1d2m" }} {{ safeHtml "<b>" }})", "86520 <b>"},
           {R"({{ graphLink "a > 1" }})", "/graph?g0.expr=a+%3E+1&g0.tab=0"},
           {"{{ toTime 86400.5 }}", "1970-01-02 00:00:00.5 +0000 UTC"},
           {R"({{ (toTime 86400).Format "Jan 2" }})", "Jan 2"},
           {R"({{ stripPort "[::1]:80" }} {{ stripPort "::1" }})", "::1 ::1"}})
    EXPECT_EQ(expanded(text), expected);
}

TEST(PrometheusTemplate, HumanizesNumbers) {
  for (const auto& [function, value, expected] :
       std::vector<std::tuple<std::string, std::string, std::string>>{
           {"humanize", "1234567", "1.235M"},
           {"humanize", "0.0012", "1.2m"},
           {"humanize", "+Inf", "+Inf"},
           {"humanize1024", "1048576", "1Mi"},
           {"humanizeDuration", "899.99", "14m 59s"},
           {"humanizeDuration", "-86401", "-1d 0h 0m 1s"},
           {"humanizeDuration", "0.25", "250ms"},
           {"humanizePercentage", "0.1234567", "12.35%"},
           {"humanizeTimestamp", "1435065584.128", "2015-06-23 13:19:44.128 +0000 UTC"}})
    EXPECT_EQ(expanded("{{ $value | " + function + " }}", value), expected);
}

TEST(PrometheusTemplate, RefusesTheRestByName) {
  for (const auto& [text, named] : std::vector<std::pair<std::string, std::string>>{
           {"{{ query \"up\" | len }}", "function query"},
           {"{{ $labels.pod | upper }}", "function upper"},
           {"{{ template \"x\" . }}", "function template"},
           {"{{ $externalURL }}", "$externalURL"},
           {"{{ $row.a }}", "$row"},
           {"{{ .pod }}", "field .pod"},
           {"{{ humanize }}", "number of arguments"},
           {"{{ print humanize }}", "function as a value"},
           {"{{ if $value }}", "no end"},
           {"{{ \"", "no end"}})
    EXPECT_THAT(expanded(text),
                ::testing::AllOf(::testing::StartsWith("refused"), ::testing::HasSubstr(named)));
}

TEST(PrometheusTemplate, AFailureBecomesItsText) {
  EXPECT_EQ(expanded("{{ humanize $labels.pod }}"),
            "<error expanding template: humanize: expected a number>");
  std::string loops = "x";
  for (int depth = 0; depth < 40; ++depth) loops = "{{ range $labels }}" + loops + "{{ end }}";
  EXPECT_THAT(expanded(loops), ::testing::StartsWith("<error expanding template"));
}

}  // namespace
}  // namespace lynxdb::alerts
