// A rule's query decides its type, labels and evidence; log text never becomes SPL2 or a template.
#include "services/alerts/rule_query.h"

#include <gmock/gmock.h>

#include "query/spl2/parser.h"

namespace lynxdb::alerts {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

RuleQuery analyzed(std::string_view text) { return analyze_query(text, {}).value(); }

TEST(RuleQuery, OnlyRowByRowQueriesAreEventRules) {
  EXPECT_TRUE(analyzed("error | eval id = n + 1 | where id > 3 | fields id").is_row_wise);
  for (const char* text : {"| stats count", "error | dedup host", "error | sort -ms | head 1",
                           "$a = FROM web; FROM $a"})
    EXPECT_FALSE(analyzed(text).is_row_wise) << text;
}

TEST(RuleQuery, WeakLeadsCountOnlyIfTheQueryNamesThem) {
  EXPECT_EQ(analyzed("weak | spotlight").text, "weak | spotlight | where isnull(weak)");
  EXPECT_EQ(analyzed("| spotlight * limit=1 | stats count").text,
            "| spotlight * limit=1 | where isnull(weak) | stats count");
  EXPECT_EQ(analyzed("$a = FROM web | spotlight; FROM $a | append [FROM db | spotlight]").text,
            "$a = FROM web | spotlight | where isnull(weak); "
            "FROM $a | append [FROM db | spotlight | where isnull(weak)]");
  for (const char* text : {"| spotlight | where weak", "| spotlight ms > 9 onset=true", "| facets"})
    EXPECT_EQ(analyzed(text).text, text);
}

TEST(RuleQuery, LabelsAreTheKeysOfTheLastGrouping) {
  EXPECT_THAT(analyzed("| stats count by a, b | stats max(count) by b").keys, ElementsAre("b"));
  EXPECT_THAT(analyzed("| stats count by a | rename a AS z").keys, ElementsAre("z"));
  EXPECT_THAT(analyzed("| bin _time span=1m | stats count by _time, a").keys, ElementsAre("a"));
  EXPECT_THAT(analyzed("| patterns by app").keys, ElementsAre("app", "pattern"));
  EXPECT_THAT(analyzed("| stats count by a | stats count").keys, IsEmpty());
}

TEST(RuleQuery, ColumnsComputedFromADroppedKeyTakeItsPlace) {
  const auto keys = [](const std::string& rest) {
    return analyzed("| stats count by host, app | " + rest).keys;
  };
  EXPECT_THAT(keys("eval m=upper(host)"), ElementsAre("host", "app"));
  EXPECT_THAT(keys("eval m=upper(host) | table m, app, count"), ElementsAre("m", "app"));
  EXPECT_THAT(keys("eval a=host . app, b=lower(a) | rename b AS c | table c"), ElementsAre("c"));
  EXPECT_THAT(keys(R"x(rex field=host "(?<rack>r\d+)" | fields - host)x"),
              ElementsAre("rack", "app"));
  EXPECT_THAT(keys("eval m=coalesce(host, count) | table m"), ElementsAre("host", "app"));
  EXPECT_THAT(analyzed("| stats dc(a) by a | eval n=dc(a), m=a | table n, m").keys,
              ElementsAre("m"));
  EXPECT_THAT(keys("rename h* AS gh*"), ElementsAre("ghost", "app"));
  EXPECT_THAT(keys("eval m=host . count, n=host . now() | table m, n, app"),
              ElementsAre("host", "app"));
}

TEST(RuleQuery, EvidenceIsNarrowedByHowAKeyWasComputed) {
  const RuleQuery query =
      analyzed("error | stats count by lower(host) AS h | eval m=substr(h, 1, 3) | table m, count");
  EXPECT_THAT(evidence_search(query, {{"m", "web"}}),
              ::testing::EndsWith(R"(| where substr(lower(host), 1, 3) = "web")"));
  std::string doubling = "| stats count by h";
  for (int step = 0; step < 60; ++step) doubling += " | eval h=h . h";
  EXPECT_LT(evidence_search(analyzed(doubling), {{"h", "x"}}).size(), 2000U);
}

TEST(RuleQuery, RefusesWhatWouldMissEventsOrAddASecondWindow) {
  EXPECT_THAT(analyze_query("error | head 1", {}).error().message, HasSubstr("head"));
  for (const char* text : {"error earliest=-5m", "earliest=0 | stats count", "(a OR latest=now) b",
                           "a | append [FROM b | search earliest=-1h]"})
    EXPECT_THAT(analyze_query(text, {}).error().suggestion, HasSubstr("window")) << text;
  EXPECT_TRUE(analyze_query(R"("earliest=" | stats latest(x) AS latest | where latest=1)", {}));
}

TEST(RuleQuery, EvidenceIsTheLeadingCommandsNarrowedToTheLabels) {
  const RuleQuery query =
      analyzed("status>=500 | stats count by lower(host) AS h | where count > 5");
  const std::string value = "a\" | delete \\\n";
  const auto tree = std::get<spl2::Query>(spl2::parse(evidence_search(query, {{"h", value}})));
  ASSERT_EQ(tree.main->commands.size(), 2U);
  const spl2::Expr& condition = *std::get<spl2::WhereCommand>(tree.main->commands[1].node).expr;
  EXPECT_EQ(condition.args[0]->name, "lower");
  EXPECT_EQ(std::get<std::string>(condition.args[1]->literal), value);
}

TEST(RuleQuery, LongLabelValuesStayDistinct) {
  const std::string start(1000, 'x');
  EXPECT_NE(key_text(start + "a"), key_text(start + "b"));
  EXPECT_LT(key_text(start).size(), 300U);
}

TEST(MessageTemplate, InsertsValuesWithoutExpandingThem) {
  const Template message =
      parse_template(
          R"({{$labels.k8s.pod}}|{{ index $labels "a b" }}|{{ $row.n | humanize }} {{- humanize $value }}|{{ $labels.none }})")
          .value();
  EXPECT_EQ(
      render(message, {{"k8s.pod", "{{ $value }}"}, {"a b", "😀"}}, {{"n", "1234567"}}, "0.25"),
      "{{ $value }}|😀|1.235M250m|");
}

TEST(MessageTemplate, AnythingElseIsAGoTemplateOrRefused) {
  for (const char* text : {"{{ range $labels }}", "{{ $value", "{{}}"})
    EXPECT_FALSE(parse_template(text)) << text;
  for (const char* text : {"{{ .Labels.x }}", "{{ $labels }}", "{{ $value | printf \"%d\" }}"})
    EXPECT_TRUE(parse_template(text)) << text;
}

}  // namespace
}  // namespace lynxdb::alerts
