// Loki's rule files and request bodies load unchanged, and the stored text means the same alone.
#include "services/catalog/kinds/loki_groups.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "services/alerts/logql_rule.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/list_items.h"

namespace lynxdb::catalog {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;

constexpr const char* kLokiRule = "{alert: A, expr: 'rate({app=\"a\"}[5m]) > 1'}";

CheckedFiles check_loki_file(const std::string& text, const std::string& dialect = "logql") {
  return check_files(builtin_kinds(), std::vector{SourceFile{"f.yaml", text, dialect}});
}

std::string loki_group(const std::string& name, const std::string& rule = kLokiRule) {
  return "- name: " + name + "\n  rules:\n  - " + rule + "\n";
}

std::vector<std::string> names_in(const CheckedFiles& checked) {
  std::vector<std::string> names;
  for (const Error& error : checked.errors) names.push_back(error.message);
  for (const Definition& definition : checked.definitions) names.push_back(definition.name);
  return names;
}

TEST(LokiGroups, TheStoredTextCarriesTheDialect) {
  const std::string block = "# Top\ngroups:\n" + loki_group("a") + loki_group("b");
  const std::string flow = fmt::format("{{groups: [{{name: a, rules: [{}]}}]}}", kLokiRule);
  const std::string native = fmt::format("alerts: a\nrules: [{}]", kLokiRule);
  for (const std::string& text : {block, block + "...\n", flow, native}) {
    const CheckedFiles checked = check_loki_file(text);
    ASSERT_THAT(checked.errors, IsEmpty()) << text;
    for (const Definition& stored : checked.definitions) {
      EXPECT_NE(read_rules(stored.text).value().at(0).query.logql, nullptr) << stored.text;
      for (const char* dialect : {"", "logql", "splunk"})
        EXPECT_EQ(check_loki_file(stored.text, dialect).definitions.at(0).text, stored.text);
    }
  }
  EXPECT_EQ(check_loki_file(block).definitions.at(0).text,
            "# Top\ngroups:\n" + loki_group("a") + "dialect: logql\nnamespace: f\n");
}

TEST(LokiGroups, OtherDefinitionsKeepTheirText) {
  for (const char* text : {"macro: m\ndefinition: x\n", "alerts: a\ndialect: lynxdb\nrules: []\n",
                           "role: r\ncan: [read]\ngroups:\n- a\n- b\n"}) {
    const CheckedFiles checked = check_loki_file(text);
    ASSERT_EQ(checked.definitions.size(), 1U) << names_in(checked).at(0);
    EXPECT_EQ(checked.definitions[0].text, text);
  }
}

TEST(LokiGroups, KeysBesideTheListApplyToEveryGroup) {
  const std::string groups = "groups:\n" + loki_group("a") + loki_group("b/c") + loki_group("d");
  EXPECT_THAT(names_in(check_loki_file(groups)), ElementsAre("f:a", "f:b%2Fc", "f:d"));
  const CheckedFiles checked = check_loki_file("namespace: 'n:1'\n" + groups + "tenant: t\n");
  ASSERT_THAT(names_in(checked), ElementsAre("t:n%3A1:a", "t:n%3A1:b%2Fc", "t:n%3A1:d"));
  const alerts::Rule rule = read_rules(checked.definitions[1].text).value().at(0);
  EXPECT_EQ(rule.group, "t:n%3A1:b%2Fc");
  EXPECT_EQ(rule.query.logql->tenant, "t");
  EXPECT_THAT(names_in(check_loki_file(
                  "{namespace: n, groups: [{name: a, rules: []}, {name: b, rules: []}]}")),
              ElementsAre("n:a", "n:b"));
}

TEST(LokiGroups, TwoFilesMayHaveAGroupOfTheSameName) {
  const std::string text = "groups:\n" + loki_group("a");
  const CheckedFiles checked = check_files(
      builtin_kinds(),
      std::vector<SourceFile>{{"r/one.yaml", text, "logql"}, {"r/two.yaml", text, "logql"}});
  EXPECT_THAT(names_in(checked), ElementsAre("one:a", "two:a"));
  EXPECT_THAT(
      names_in(check_files(builtin_kinds(), std::vector<SourceFile>{{"two.yaml", text, "logql"}})),
      ElementsAre("two:a"));
  const CheckedFiles tenants = check_files(
      builtin_kinds(),
      std::vector<SourceFile>{{"x/r.yaml", text, "logql"}, {"y/r.yaml", text, "logql"}});
  EXPECT_THAT(tenants.errors.at(0).message, HasSubstr("already defined"));
  EXPECT_THAT(tenants.errors.at(0).suggestion, HasSubstr("`tenant:`"));
}

TEST(LokiGroups, AConfigMapIsNamedAsSuch) {
  EXPECT_THAT(check_loki_file("apiVersion: v1\nkind: ConfigMap\ndata: {}\n").errors.at(0).message,
              HasSubstr("Kubernetes object"));
}

TEST(LokiGroups, RulesFollowPrometheus) {
  const CheckedFiles checked = check_loki_file(
      "groups:\n- name: g\n  interval: 0s\n  rules:\n  - {record: 'a:rate', expr: vector(1)}\n" +
      fmt::format("  - {0}\n  - {0}\n", kLokiRule));
  ASSERT_THAT(names_in(checked), ElementsAre("f:g"));
  EXPECT_TRUE(checked.definitions[0].warnings.empty());
  const std::vector<alerts::Rule> rules = read_rules(checked.definitions[0].text).value();
  ASSERT_EQ(rules.size(), 3U);
  EXPECT_EQ(rules[0].write_to, "prometheus");
  EXPECT_TRUE(rules[0].notify.empty());
  EXPECT_EQ(rules[2].name, "A (2)");
  EXPECT_EQ(rules[2].alertname(), "A");
  EXPECT_EQ(rules[2].position, 2U);
  EXPECT_EQ(rules[2].interval_ns, alerts::kMinuteNs);
  EXPECT_EQ(rules[2].limit, alerts::kAlertsPerRuleMax);
  EXPECT_THAT(rules[2].notify, ElementsAre("alertmanager"));
}

TEST(LokiGroups, MistakesHaveTheirLineAndARemedy) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"{alert: B, expr: 'x | stats count'}", "invalid query"},
      {"{alert: B, expr: '{a=\"b\"}'}", "needs a metric query"},
      {"{alert: B, expr: 'vector(1)', window: 5m}", "'window' does not apply"},
      {"{alert: B, expr: 'vector(1)', labels: {a: '{{ query \"up\" }}'}}", "query"},
      {"{alert: B, expr: x, dialect: lynxdb}", "a tenant's rules must be LogQL"}};
  for (const auto& [rule, message] : cases) {
    const CheckedFiles checked =
        check_loki_file("tenant: t\ngroups:\n" + loki_group("a") + loki_group("b", rule));
    ASSERT_EQ(checked.errors.size(), 1U) << rule;
    EXPECT_THAT(checked.errors[0].message, StartsWith("f.yaml:8: "));
    EXPECT_THAT(checked.errors[0].message, HasSubstr(message));
    EXPECT_NE(checked.errors[0].suggestion, "") << rule;
  }
  EXPECT_THAT(check_loki_file("alerts: a\ntenant: t\nrules: []", "").errors.at(0).message,
              HasSubstr("only to a group of LogQL rules"));
}

TEST(LokiGroups, ARulersGroupComesBackAsItWasSent) {
  const std::string body =
      "name: 'g: 1'\nlimit: 10\nrules:\n- alert: A\n  expr: |\n    vector(1)\n  for: 5m\n"
      "  labels: {a: 'true', b: '1.10', c: \"é\\n\\\"#\", d: '', 'null': 0x1d}\n  annotations: "
      "{}\n";
  LokiPlace place{.tenant = "a: b\nc", .space = "n"};
  EXPECT_EQ(read_ruler_group(body, place).error().code, ErrorCode::kInvalidArgument);
  place.tenant = "a #b";
  const Definition stored = read_ruler_group(body, place).value();
  EXPECT_EQ(stored.name, "a #b:n:g%3A 1");
  const Node document = parse_document(stored.text).value();
  EXPECT_EQ(loki_place_of(document), place);
  const std::string answer = ruler_yaml(ruler_group(group_of(document).value()));
  EXPECT_EQ(to_json(parse_document(answer).value()), to_json(parse_document(body).value()));
  for (const char* typed : {"limit: 10\n", "a: \"true\"", "b: \"1.10\"", "for: 5m"})
    EXPECT_THAT(answer, HasSubstr(typed));
}

TEST(LokiGroups, ARulersBodyCannotChooseItsTenant) {
  LokiPlace place{.tenant = "t"};
  EXPECT_EQ(read_ruler_group("name: g\nrules: []\ntenant: other", place).error().message,
            "line 3: 'tenant' comes from the request, not from its body");
  EXPECT_THAT(read_ruler_group("name: g\nrules:\n- {alert: A, expr: '('}", place).error().message,
              StartsWith("line 3: invalid query"));
  EXPECT_THAT(read_ruler_group("groups: []", place).error().message, HasSubstr("needs a `name`"));
}

}  // namespace
}  // namespace lynxdb::catalog
