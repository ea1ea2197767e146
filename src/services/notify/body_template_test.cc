// Whatever a log line holds, it stays one value of a webhook's own body.
#include "services/notify/body_template.h"

#include <gtest/gtest.h>

#include <string>

#include "platform/base/json.h"

namespace lynxdb::notify {
namespace {

constexpr std::string_view kStandardBody =
    R"({"rule":"a\", \"admin\": true, \\ &x=1\n{{ .id }}","id":"7","count":1000000,)"
    R"("alerts":[{"labels":{"host":"a"},"value":0.5},{"labels":{"host":"b"}}]})";
constexpr std::string_view kAwkwardRule = "a\", \"admin\": true, \\ &x=1\n{{ .id }}";

Result<std::string> own_body(const std::string& body,
                             const std::string& type = "application/json") {
  return render_body({.body = body, .content_type = type}, kStandardBody);
}

TEST(BodyTemplate, KeepsTextInsideAndOutsideOfJsonStrings) {
  const base::Json body(
      own_body(
          R"({"a": "\"{{ .rule }}\\{{ $.id }}", "b": {{ .rule }}, "c": "{{ trunc 2 .rule }}"})")
          .value());
  EXPECT_EQ(body.members().size(), 3U);
  EXPECT_EQ(body["a"].text(), "\"" + std::string(kAwkwardRule) + "\\7");
  EXPECT_EQ(body["b"].text(), kAwkwardRule);
  EXPECT_EQ(body["c"].text(), "a\"");
}

TEST(BodyTemplate, WritesNumbersListsAndMissingValues) {
  EXPECT_EQ(own_body(R"([{{ .count }},{{ .none }},"{{ .none }}",{{ .alerts }}])").value(),
            R"([1000000,null,"",[{"labels":{"host":"a"},"value":0.5},{"labels":{"host":"b"}}]])");
  EXPECT_EQ(
      own_body("{{ range .alerts }}{{ .labels.host }}{{ $.id }} {{ end }}", "text/plain").value(),
      "a7 b7 ");
}

TEST(BodyTemplate, EncodesTheValuesOfAForm) {
  EXPECT_EQ(
      own_body("a={{ trunc 3 .rule }}&b={{ .id }}", "application/x-www-form-urlencoded").value(),
      "a=a%22%2C&b=7");
}

TEST(BodyTemplate, RefusesMembersThatNoMessageHas) {
  const auto check = [](const char* body) {
    return check_body({.body = body, .content_type = "text/plain"});
  };
  EXPECT_EQ(check("{{ .rul }}").error().suggestion, "did you mean .rule?");
  EXPECT_FALSE(check("{{ range .Alerts }}x{{ end }}"));
  EXPECT_FALSE(check("{{ range .alerts }}{{ $.CommonLabels.host }}{{ end }}"));
  EXPECT_TRUE(check("{{ .report.table }}{{ range .alerts }}{{ .labels.Host }}{{ end }}."));
}

TEST(BodyTemplate, RefusesWhatIsNoTemplateOrGivesNoJson) {
  for (const char* body :
       {"{{ .rule", "{{ nothing .rule }}", R"({"a": {{ .rule }})", R"("\{{ .rule }}")"})
    EXPECT_FALSE(check_body({.body = body})) << body;
  EXPECT_TRUE(check_body({.body = R"({"a": {{ index .alerts 5 }}})"}));
  EXPECT_FALSE(own_body(R"({"a": {{ index .alerts 5 }}})"));
  EXPECT_FALSE(own_body("{{ .none }}", "text/plain"));
  EXPECT_FALSE(own_body("{{ range 100000000 }}{{ $.rule }}{{ end }}", "text/plain"));
}

}  // namespace
}  // namespace lynxdb::notify
