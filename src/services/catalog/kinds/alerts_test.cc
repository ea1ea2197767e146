// Rule files are split into groups without losing text, and mistakes get a line and a remedy.
#include "services/catalog/kinds/alerts.h"

#include <gmock/gmock.h>

#include "consensus/metadata/local_metadata.h"
#include "platform/config/server_config.h"
#include "platform/io/fault_file.h"
#include "services/catalog/edit.h"

namespace lynxdb::catalog {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

CheckedFiles check_rule_file(const std::string& text) {
  return check_files(builtin_kinds(), std::vector{SourceFile{"f.yaml", text}});
}

TEST(AlertRules, EachGroupOfAPrometheusFileKeepsItsText) {
  const std::string first = "# Top\ngroups:\n- name: a\n  rules:\n  - {alert: A, expr: x}\n\n";
  const std::string second = "# About b\n- name: b\n  rules:\n  - {alert: B, expr: y}\n";
  const CheckedFiles checked = check_rule_file(first + second);
  ASSERT_EQ(checked.definitions.size(), 2U);
  EXPECT_EQ(checked.definitions[0].text, first);
  EXPECT_EQ(checked.definitions[1].text, "groups:\n" + second);
  EXPECT_THAT(checked.definitions[1].warnings.at(0), StartsWith("f.yaml:10: rule B: no `notify`"));
}

TEST(AlertRules, AMisspeltColumnGetsAWarning) {
  const CheckedFiles checked = check_rule_file(
      "alerts: a\nnotify: [ops]\nrules:\n- {alert: A, expr: 'x | stats count | where cuont > "
      "1'}\n");
  ASSERT_EQ(checked.definitions.size(), 1U);
  EXPECT_THAT(checked.definitions[0].warnings.at(0), HasSubstr("no column 'cuont'"));
}

TEST(AlertRules, OnlyLabelsThatATemplateNamesAreWarnedAbout) {
  const CheckedFiles checked = check_rule_file(
      "alerts: a\nnotify: [ops]\nrules:\n- {alert: A, expr: x, annotations: {summary: "
      "'{{ len $labels }} {{ title $labels.k8s.pod }}'}}\n");
  EXPECT_THAT(checked.definitions.at(0).warnings,
              ::testing::ElementsAre(HasSubstr("there is no label 'k8s.pod'")));
}

TEST(AlertRules, GroupsMayShareAnchorsOrUseFlowStyle) {
  for (
      const char* text :
      {"groups:\n- name: a\n  rules: &r [{alert: A, expr: x}]\n- name: b\n  rules: *r\n",
       R"({"groups":[{"name":"a","rules":[]},{"name":"b","rules":[{"alert":"A","expr":"x"}]}]})"}) {
    const CheckedFiles checked = check_rule_file(text);
    ASSERT_EQ(checked.definitions.size(), 2U) << text;
    EXPECT_EQ(read_rules(checked.definitions[1].text).value().at(0).group, "b");
  }
}

TEST(AlertRules, AYamlMistakeIsBlamedOnlyForItsOwnGroup) {
  const CheckedFiles checked = check_rule_file(
      "groups:\n- name: a\n  rules:\n  - &base {alert: A, expr: x}\n  - <<: *base\n    alert: B\n"
      "- name: b\n  ruels: []\n- name: c\n  rules:\u00A0[]\n");
  ASSERT_EQ(checked.errors.size(), 3U);
  EXPECT_EQ(checked.errors[0].message, "f.yaml:5: unknown key '<<'");
  EXPECT_EQ(checked.errors[1].message, "f.yaml:8: unknown key 'ruels'");
  EXPECT_THAT(checked.errors[2].message, StartsWith("f.yaml:10: "));
  EXPECT_EQ(read_definition(builtin_kinds(), {"alerts: a\n<<: {rules: []}"}).error().message,
            "line 2: unknown key '<<'");
}

TEST(AlertRules, AFileMayBeLargerThanOneDefinition) {
  std::string text = "groups:\n";
  for (int group = 0; group < 100; ++group)
    text +=
        "  - name: g" + std::to_string(group) + "\n    rules: [] #" + std::string(1000, '.') + "\n";
  EXPECT_EQ(check_rule_file(text).definitions.size(), 100U);
}

TEST(AlertRules, RulesInheritFromTheirGroup) {
  const auto rules =
      read_rules(
          "alerts: g\ninterval: 30s\nwindow: 2m\nlabels: {team: a, severity: info}\nrules:\n"
          "- {alert: A, expr: '| stats count', labels: {severity: page}}\n- {alert: B, expr: x}\n")
          .value();
  EXPECT_EQ(rules[0].window_ns, 2 * alerts::kMinuteNs);
  EXPECT_EQ(rules[0].repeat_ns, 4 * alerts::kHourNs);
  EXPECT_EQ(rules[0].labels.at("team").text + rules[0].labels.at("severity").text, "apage");
  EXPECT_EQ(rules[1].interval_ns, 30 * alerts::kSecondNs);
  EXPECT_EQ(rules[1].repeat_ns, 5 * alerts::kMinuteNs);
}

TEST(AlertRules, MistakesHaveALineAndARemedy) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"{alert: B, expr: x | staats count}", "unknown command"},
      {"{alert: B, expr: x, for: 5m}", "event rule"},
      {"{alert: B, expr: x | stats count, window: 5}", "invalid window"},
      {"{alert: B, expr: x, limit: -1}", "invalid limit"},
      {"{alert: B, expr: x, by: 'a, b'}", "invalid name"},
      {"{alert: B, expr: x, annotations: {summary: '{{ if 1 }}'}}", "the block has no end"},
      {"{alert: B}", "needs `alert` and `expr`"},
      {"{record: B, expr: x}", "aggregated value"},
      {"{record: B, expr: 'x | stats count, sum(n)'}", "needs one value"},
      {"{record: a-b, expr: x | stats count}", "invalid metric name"},
      {"{record: B, expr: x | stats count, labels: {lynxdb_team: b}}", "cannot set the label"},
      {"{record: B, expr: x | stats count, write_to: 'http://localhost'}", "invalid write_to"},
      {"{alert: A, expr: x}", "already has a rule"}};
  for (const auto& [rule, message] : cases) {
    const CheckedFiles checked = check_rule_file(
        "groups:\n- {name: a, rules: []}\n- name: b\n  rules:\n  - {alert: A, expr: x}\n  - " +
        rule);
    ASSERT_EQ(checked.errors.size(), 1U) << rule;
    EXPECT_THAT(checked.errors[0].message, StartsWith("f.yaml:6: "));
    EXPECT_THAT(checked.errors[0].message, HasSubstr(message));
    EXPECT_NE(checked.errors[0].suggestion, "") << rule;
  }
}

TEST(AlertRules, OnlyAudiencesWhoseMacrosChangedNeedTheirRulesReadAgain) {
  using metadata::RecordChange;
  const auto macro_of = [](const std::string& audience, RecordChange::Action action) {
    return RecordChange{action, {.kind = "macro", .name = "m", .audience = audience}};
  };
  const auto put = RecordChange::Action::kPut;
  const metadata::Records before =
      metadata::Records()
          .with(
              std::vector{macro_of("same", put), macro_of("edited", put), macro_of("deleted", put)})
          .value();
  const metadata::Records after =
      before
          .with(std::vector{macro_of("new", put), macro_of("edited", put),
                            macro_of("deleted", RecordChange::Action::kDelete)})
          .value();
  EXPECT_THAT(audiences_with_new_macros(before, after),
              ::testing::ElementsAre("deleted", "edited", "new"));
}

}  // namespace
}  // namespace lynxdb::catalog
