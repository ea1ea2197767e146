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

TEST(RuleQuery, LabelsAreTheKeysOfTheLastGrouping) {
  EXPECT_THAT(analyzed("| stats count by a, b | stats max(count) by b").keys, ElementsAre("b"));
  EXPECT_THAT(analyzed("| stats count by a | rename a AS z").keys, ElementsAre("z"));
  EXPECT_THAT(analyzed("| bin _time span=1m | stats count by _time, a").keys, ElementsAre("a"));
  EXPECT_THAT(analyzed("| patterns by app").keys, ElementsAre("app", "pattern"));
  EXPECT_THAT(analyzed("| stats count by a | stats count").keys, IsEmpty());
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

TEST(MessageTemplate, RefusesAnythingElse) {
  for (const char* text : {"{{ range $labels }}", "{{ $value", "{{ .Labels.x }}", "{{ $labels }}",
                           "{{ $value | printf \"%d\" }}", "{{}}"})
    EXPECT_FALSE(parse_template(text)) << text;
}

}  // namespace
}  // namespace lynxdb::alerts
