// A dashboard survives being saved as YAML or JSON whatever its texts are, errors name their line,
// and every variant of the built-in dashboards is valid.
#include "services/catalog/kinds/dashboard.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "platform/base/random.h"
#include "platform/base/result_testing.h"
#include "services/catalog/definition.h"
#include "services/dashboards/builtins.h"

namespace lynxdb::catalog {
namespace {

using base::testing::outcome_of;
using dashboards::Dashboard;

TEST(DashboardKind, ReadsWhatPeopleWriteAndWritesItBackUnchanged) {
  const std::string yaml = R"(# Owned by the shop team.
dashboard: shop
since: all
refresh: 30s
dialect: splunk
filters: [host, 'a,b']
variables:
  slow: 500
  build:
    default: 1.10
    values: [007, 1.10, 1.5, true]
    label: Build
panels:
  # First line.
  #
  # Third line.
  - title: 'Errors: all'
    query: |-
      level="error"
      | stats count
    unit: percent
    thresholds: {warn: 99.9, critical: -5, below: true}
    sparkline: true
    compare: true
    width: 6
  - text: |
      # A heading
    height: 1
)";
  const Dashboard dashboard = read_dashboard(yaml).value();
  EXPECT_EQ(dashboard.title, "shop");
  EXPECT_EQ(dashboard.panels.at(0).comment, "First line.\n\nThird line.");
  EXPECT_EQ(dashboard.panels.at(1).text, "# A heading\n");
  EXPECT_TRUE(dashboard.default_variables() ==
              (spl2::Variables{{"slow", std::int64_t{500}}, {"build", "1.10"}}));
  EXPECT_THAT(to_json(dashboard), ::testing::HasSubstr(R"("values":["007","1.10",1.5,true])"));
  EXPECT_EQ(to_yaml(dashboard), yaml);
  EXPECT_EQ(to_yaml(read_dashboard(to_json(dashboard)).value()), yaml);
}

TEST(DashboardKind, KeepsAnyTextInBothForms) {
  constexpr std::string_view kPieces[] = {
      "a",   "7",   " ", "\n", "\n", "\t",   "\r",     ":",      "#",      "-",
      "---", "...", "'", "\"", "\\", "|",    ">",      "[",      "}",      ",",
      "?",   "&",   "*", "!",  "%",  "~",    "null",   "true",   "é",      "😀",
      "\1",  "<<",  "=", "@",  "`",  "\x7f", "\u0085", "\u2028", "\uFEFF", "\\ud83d\\ude00"};
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    base::Random random(seed);
    const auto text = [&] {
      std::string made;
      for (auto left = random.between(1, 4); left > 0; --left)
        made += kPieces[random.below(std::size(kPieces))];
      return made;
    };
    const spl2::Literal choice = dashboards::typed_value(text());
    const Dashboard dashboard{
        .name = "d",
        .title = text(),
        .description = text(),
        .filters = {text()},
        .variables = {{.name = "v", .value = dashboards::typed_value(text())},
                      {.name = "w", .label = text(), .value = choice, .values = {choice, 1.5}}},
        .panels = {{.title = text(), .query = text(), .unit = text(), .comment = "one"},
                   {.text = text(), .type = "text"},
                   {.query = text(), .type = "bar", .comment = "two"}}};
    for (const std::string& form : {to_yaml(dashboard), to_json(dashboard)}) {
      const Result<Dashboard> again = read_dashboard(form);
      ASSERT_EQ(outcome_of(again), "ok") << form;
      ASSERT_EQ(to_json(*again), to_json(dashboard)) << form;
    }
  }
}

TEST(DashboardKind, ErrorsNameTheLineAndARemedy) {
  std::string panels = "panels:\n";
  for (int i = 0; i <= 50; ++i) panels += "- query: a\n";
  const std::pair<std::string, std::string> cases[] = {
      {"panel: []", "2: unknown key 'panel'"},
      {"since: yesterday", "2: invalid time range"},
      {"refresh: 4s", "2: invalid refresh interval"},
      {"dialect: sql", "2: unknown dialect"},
      {"title: \"\\0\"", "2: invalid character"},
      {"filters: host", "2: 'filters' must be a list"},
      {"filters:\n- a\n- a", "4: empty or repeated filter"},
      {"variables:\n  $v: 1", "3: invalid variable name"},
      {"variables:\n  v: {label: V}", "3: variable 'v' needs a default"},
      {"variables:\n  v:\n    values: [a]\n    default: b", "5: the default is not one of"},
      {panels, "53: too many panels"},
      {"panels:\n- title: a", "3: a panel needs either"},
      {"panels:\n- query: a\n  text: b", "3: a panel needs either"},
      {"panels:\n- query: a\n  type: lien", "4: unknown panel type"},
      {"panels:\n- text: a\n  type: bar", "4: a bar panel needs `query`"},
      {"panels:\n- query: a\n  width: 13", "4: invalid width"},
      {"panels:\n- query: a\n  height: 1.5", "4: invalid height"},
      {"panels:\n- query: a\n  thresholds: 5", "4: thresholds need"},
      {"panels:\n- query: a\n  thresholds: {warn: 5ms}", "4: invalid threshold"},
      {"panels:\n- query: a\n  thresholds: {warn: nan}", "4: invalid threshold"},
      {"panels:\n- query: a\n  thresholds: {warn: 2, critical: 1}", "4: the critical threshold"},
      {"panels:\n- text: a\n  thresholds: {warn: 2}", "3: thresholds are for"},
      {"panels:\n- query: a\n  compare: 1d", "4: invalid compare"},
      {"panels:\n- query: a\n  type: bar\n  sparkline: true", "3: `sparkline` and `compare`"},
      {"panels:\n- query: ''", "3: the query is empty"},
      {"panels:\n- text: a\n- query: a | staats", "4: invalid query"},
      {"panels:\n- query: a | where ms > $slow", "3: invalid query"},
      {"panels:\n- query: a | rex \"(\"", "3: invalid query"},
      {"panels:\n- query: a | append [FROM b | outputlookup t]", "3: a panel cannot run"}};
  for (const auto& [text, expected] : cases) {
    const auto definition = read_definition(builtin_kinds(), {"dashboard: d\n" + text});
    ASSERT_THAT(outcome_of(definition),
                ::testing::StartsWith("invalid_argument: line " + expected));
    EXPECT_NE(definition.error().suggestion, "") << text;
  }
  // A broken query can still be opened for repair, and macros are only known when it runs.
  EXPECT_TRUE(read_dashboard("dashboard: d\npanels:\n- query: a | staats"));
  EXPECT_TRUE(read_definition(builtin_kinds(), {"dashboard: d\npanels:\n- query: '`later`'"}));
}

TEST(DashboardKind, AcceptsEveryVariantOfTheBuiltInDashboards) {
  for (const dashboards::Builtin& builtin : dashboards::builtins()) {
    EXPECT_EQ(dashboards::find_builtin(builtin.name), &builtin);
    EXPECT_EQ(builtin.fitting_text([](const std::string&) { return false; }), std::nullopt);
    for (std::size_t variant = 0; variant < builtin.variants.size(); ++variant) {
      std::size_t probes = 0;
      const auto has_rows = [&](const std::string& probe) {
        EXPECT_TRUE(std::holds_alternative<spl2::Query>(spl2::parse(probe))) << probe;
        return probes++ >= variant;
      };
      const std::string yaml = builtin.fitting_text(has_rows).value();
      EXPECT_EQ(yaml == builtin.default_text(), variant == 0);
      EXPECT_THAT(yaml, ::testing::Not(::testing::ContainsRegex("[{][a-z_]+[}]")));
      const auto definition = read_definition(builtin_kinds(), {yaml});
      ASSERT_EQ(outcome_of(definition), "ok") << yaml;
      EXPECT_EQ(definition->name, builtin.name);
      EXPECT_THAT(definition->warnings, ::testing::IsEmpty());
    }
  }
  EXPECT_EQ(dashboards::find_builtin("none"), nullptr);
}

}  // namespace
}  // namespace lynxdb::catalog
