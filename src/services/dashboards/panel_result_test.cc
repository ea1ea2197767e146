// A result decides how its panel is drawn, and which events a click on it opens.
#include "services/dashboards/panel_result.h"

#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "query/spl2/parser.h"

namespace lynxdb::dashboards {
namespace {

TEST(PanelResult, ChoosesATypeThatFitsTheResult) {
  struct Case {
    const char* query;
    std::vector<std::string> columns;  // Those named `host` and `text` hold strings.
    std::size_t rows;
    const char* type;
  };
  const Case cases[] = {
      {"error", {}, 1, "events"},
      {"| timechart count", {"_time", "count"}, 5, "line"},
      {"| stats count by _time", {"_time", "count"}, 50, "line"},
      {"| stats count", {"count"}, 1, "stat"},
      {"| stats count by host | stats max(count) AS most", {"most"}, 1, "stat"},
      {"| stats count | eval a=1, b=2, c=3, d=4", {"count", "a", "b", "c", "d"}, 1, "table"},
      {"| stats count by host", {"host", "count"}, 20, "bar"},
      {"| stats count by host", {"host", "count"}, 21, "table"},
      {"| top host", {"host", "count", "percent"}, 3, "bar"},
      {"| stats count, avg(ms) AS ms by host", {"host", "count", "ms"}, 3, "table"},
      {"| stats count by host, code", {"host", "code", "count"}, 3, "table"},
      {"| stats last(msg) AS text by host", {"host", "text"}, 3, "table"}};
  for (const Case& each : cases) {
    const auto query = std::get<spl2::Query>(spl2::parse(each.query));
    event::EventBatch rows(each.rows);
    for (const std::string& name : each.columns) {
      const bool is_text = name == "host" || name == "text";
      rows.set(name,
               event::Column::constant(
                   is_text ? event::Value::string("x") : event::Value::integer(1), each.rows));
    }
    const query::ResultType type = query::shape_of(*query.main, {}).type;
    EXPECT_EQ(panel_type_of(query, type, each.columns, {&rows, 1}), each.type) << each.query;
  }
}

TEST(PanelResult, DrillsDownToTheEventsBehindARow) {
  const std::vector<std::string> columns = {"_time", "host", "slow", "count"};
  const std::pair<const char*, const char*> cases[] = {
      {"| stats count by host", "* [host]"},
      {"FROM a | where ms > 5 | fields host | bin _time span=1m | stats count by _time, host",
       "FROM a | where ms > 5 [host]"},
      {"FROM a | top host by code | fields host", "FROM a [host]"},
      {"FROM a | head 5 | stats count by host", "FROM a []"},
      {"FROM a | timechart count, avg(ms) by host", "FROM a [] host 2"},
      {"$t = FROM a; FROM $t | stats count by host", "none"},
      {"| makeresults", "none"}};
  for (const auto& [text, expected] : cases) {
    const auto drill = drill_of(std::get<spl2::Query>(spl2::parse(text)), columns);
    std::string found =
        drill ? fmt::format("{} [{}]", drill->query, fmt::join(drill->keys, " ")) : "none";
    if (drill && drill->aggregates > 0)
      found += fmt::format(" {} {}", drill->series, drill->aggregates);
    EXPECT_EQ(found, expected) << text;
  }
}

}  // namespace
}  // namespace lynxdb::dashboards
