// SPL2 rules have the whole template language, but see only the columns that they name.
#include "services/alerts/message_template.h"

#include <gmock/gmock.h>

#include <string>
#include <utility>
#include <vector>

#include "services/alerts/queries.h"
#include "services/alerts/rule_labels.h"

namespace lynxdb::alerts {
namespace {

using TextPairs = std::vector<std::pair<std::string, std::string>>;

std::string for_row(std::string_view text, std::string_view value = "1234567",
                    TemplateData data = TemplateData::kRow) {
  const Labels labels = {{"host", "web"}, {"k8s.pod", "p1"}};
  const Labels row = {{"ms", "12.345"},
                      {"a.b.c", "dots"},
                      {"user-agent", "curl"},
                      {"größe", "xl"},
                      {"line", "{{ $row.ms }} %d"}};
  const Result<Template> parsed = parse_template(text, data);
  if (parsed) return render(*parsed, labels, row, value);
  return "refused: " + parsed.error().message + "; " + parsed.error().suggestion;
}

TEST(RowTemplate, HasTheWholeLanguage) {
  for (const auto& [text, expected] : TextPairs{
           {R"({{ $value | printf "%.1f" }} {{ $value }} {{ .Value }})",
            "1234567.0 1234567 1234567"},
           {"{{ if gt $value 1e6 }}{{ humanize $value }} {{ humanize 2000 }}{{ end }}",
            "1.235M 2k"},
           {"{{ $value = 2e6 }}{{ $value }}", "2e+06"},
           {R"({{ $row.ms | toFloat | printf "%.1f" }} {{ toFloat $row.line }})", "12.3 NaN"},
           {"{{ toUpper $row.a.b.c }} {{ $labels.k8s.pod }} {{ .Labels.k8s.pod }}", "DOTS p1 p1"},
           {R"({{ index $row "user-agent" | title }} {{ $row.größe }})", "Curl xl"},
           {"{{ with $row.none }}{{ . }}{{ else }}-{{ end }}{{ humanize $row.none }}", "-"},
           {"{{ with $ }}{{ .Labels.host }}{{ end }}", "web"},
           {"{{ range $k, $value := $labels }}{{ $k }}={{ $value }};{{ end }}",
            "host=web;k8s.pod=p1;"},
           {"{{ $row := $labels }}{{ len $row }}", "2"},
           {"{{ print $row.line }}", "{{ $row.ms }} %d"}}) {
    EXPECT_EQ(for_row(text), expected) << text;
  }
  EXPECT_EQ(for_row(R"([{{ $value }}{{ humanize $value }}] {{ printf "%.1f" $value }})", ""),
            "[] NaN");
}

TEST(RowTemplate, ReachesColumnsOnlyByName) {
  for (const char* text :
       {"{{ $row }}", "{{ range $row }}{{ . }}{{ end }}", "{{ with $row }}{{ .ms }}{{ end }}",
        "{{ $r := $row }}", "{{ index $row $labels.host }}", "{{ len $row }}", "{{ print 1 $row }}",
        R"({{ or $row "ms" }})", R"({{ index $row "" }})", R"({{ index $row "a`b" }})",
        R"({{ index $row "a\x60b" | print }})", R"({{ index $row "ms" $row }})"})
    EXPECT_THAT(for_row(text), ::testing::StartsWith("refused: $row needs the name")) << text;
  for (const char* text : {"{{ . }}", "{{ range $ }}{{ . }}{{ end }}", R"({{ index . "Row" }})",
                           "{{ with $ }}{{ .Row }}{{ end }}", "{{ .Row.ms }}"})
    EXPECT_THAT(for_row(text), ::testing::Not(::testing::HasSubstr("12.345"))) << text;
  Rule rule;
  rule.annotations["a"] =
      parse_template(
          R"({{ if $row.a }}{{ print 1 $row.b.c }}{{ else }}{{ "d e" | index $row }}{{ end }})")
          .value();
  EXPECT_THAT(template_columns(rule), ::testing::ElementsAre("a", "b.c", "d e"));
}

TEST(RowTemplate, ALabelDisplacesItsKeyUnlessItAlwaysCopiesIt) {
  Rule rule;
  rule.query.keys = {"host"};
  const auto displaces = [&](std::string_view text) {
    rule.labels["host"] = parse_template(text).value();
    return !displaced_keys(rule).empty();
  };
  EXPECT_FALSE(displaces("{{ $labels.host }}{{ print 1 }}"));
  EXPECT_FALSE(displaces(R"({{ index $row "host" }}{{ print 1 }})"));
  EXPECT_TRUE(displaces("{{ $labels.host | humanize }}"));
  EXPECT_TRUE(displaces("{{ $labels.host | stripDomain }}"));
  EXPECT_TRUE(displaces("{{ if $labels.host }}x{{ end }}"));
  EXPECT_TRUE(displaces("{{ if $labels.a }}{{ $labels.host }}{{ end }}"));
}

TEST(RowTemplate, ErrorsHaveAPlaceAndARemedy) {
  using ::testing::AllOf;
  using ::testing::HasSubstr;
  EXPECT_THAT(for_row("{{ print 1 }} {{ $row.user-agent }} {{ $value }}"),
              AllOf(HasSubstr("at {{ $row.user-agent }}: unexpected `-`"), HasSubstr("index $")));
  EXPECT_THAT(for_row("a {{ $value"), HasSubstr("at {{ $value: the action has no end"));
  EXPECT_THAT(for_row("{{ if $value }}a"), HasSubstr("template: the block has no end"));
  EXPECT_THAT(for_row("{{ $value | toUpper 1 }}"), HasSubstr("piped in"));
  EXPECT_THAT(for_row("{{ $row.a }}", "1", TemplateData::kSeries), HasSubstr("use $labels.NAME"));
}

TEST(RowTemplate, IsBounded) {
  std::string loops = "{{ $row.line }}";
  for (int depth = 0; depth < 40; ++depth)
    loops.insert(0, "{{ range $labels }}").append("{{ end }}");
  EXPECT_THAT(for_row(loops), ::testing::HasSubstr("too much work"));
  EXPECT_THAT(for_row(R"({{ printf "%999999s" $row.ms }})"), ::testing::HasSubstr("too much work"));
  EXPECT_EQ(for_row(R"({{ printf "%9999s" $row.ms }})"), std::string(2045, ' ') + "…");
}

}  // namespace
}  // namespace lynxdb::alerts
