// A filtered query answers as the plain one would over only the selected events, and the values of
// filters and variables are never read as query text.
#include "services/dashboards/filters.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "query/engine/engine.h"
#include "query/execution/testing/batch_source.h"
#include "query/spl2/printer.h"

namespace lynxdb::dashboards {
namespace {

using Services = std::vector<std::string>;

// "" stands for an event without the field.
const Services kServices = {"api", "api", "web", "",    "API",  "a*",
                            "*",   "$v",  "`m`", "a\\", "a\nb", "x\" OR 1=1 | head 1"};

spl2::Query parsed_query(const std::string& text, const spl2::Variables& variables = {}) {
  return std::get<spl2::Query>(spl2::parse(text, {.variables = variables}));
}

// Over one event for each service, in every index.
std::string answer(const spl2::Query& query, const Services& services) {
  event::ColumnBuilder column;
  for (const std::string& service : services)
    service.empty() ? column.append_null() : column.append_string(service);
  event::EventBatch events(services.size());
  events.set("service", column.finish());
  events.set("n", event::Column::constant(event::Value::integer(1), events.rows()));
  const auto open = [&](const auto&, const auto&, query::Execution&) -> Result<query::SourcePtr> {
    return std::make_shared<query::testing::BatchSource>(std::vector{events});
  };
  const auto running = query::start(std::make_shared<spl2::Query>(query), {}, open).value();
  std::string text;
  while (const std::optional<event::EventBatch> batch = running->next().value())
    for (std::size_t row = 0; row < batch->rows(); ++row)
      for (const event::Field& field : batch->fields())
        text += field.name + "=" + event::text(field.column->view(row)) + " ";
  return text;
}

TEST(DashboardFilters, ApplyToEveryReadOfStoredEventsAndToNothingElse) {
  const std::string queries[] = {
      "| stats count by service",
      "n=1 | head 3 | table service",
      "| eval service=\"web\" | stats count",
      "| stats count | append [FROM other | stats count]",
      "| stats count by n | join n [FROM other | stats count AS others by n] | table count, others",
      "| stats count | appendpipe [append [FROM other | stats count]]",
      "| multisearch [FROM a] [FROM b] | stats count",
      "[FROM other | stats count | eval n=if(count<5, 1, 0) | fields n] | stats count",
      "$t = FROM main | stats count AS n; FROM $t | table n",
      "$t = FROM main | stats count AS n; FROM a, $t, b | stats sum(n)",
      "| makeresults | stats count"};
  const std::pair<std::vector<spl2::Literal>, Services> choices[] = {
      {{"api"}, {"api", "api"}},
      {{"web", "api"}, {"api", "api", "web"}},
      {{std::monostate()}, {""}},
      {{"web", std::monostate()}, {"web", ""}},
      {{}, kServices}};
  for (const std::string& text : queries) {
    for (const auto& [values, selected] : choices) {
      const spl2::Query filtered = with_filters(parsed_query(text), {{"service", values}});
      EXPECT_EQ(answer(filtered, kServices), answer(parsed_query(text), selected))
          << spl2::to_text(filtered);
    }
  }
  const Filters both = {{"service", {"api"}}, {"n", {std::int64_t{2}}}};
  EXPECT_EQ(answer(with_filters(parsed_query("| stats count"), both), kServices), "count=0 ");
}

TEST(DashboardFilters, ValuesAndVariablesMatchOnlyThemselves) {
  for (const std::string& service : kServices) {
    if (service.empty()) continue;
    SCOPED_TRACE(service);
    const std::string expected =
        "count=" + std::to_string(std::ranges::count(kServices, service)) + " ";
    for (const spl2::Query& query :
         {with_filters(parsed_query("| stats count"), {{"service", {service}}}),
          with_filters(parsed_query("| stats count"), {{"service", {service, "other"}}}),
          parsed_query("| where service=$v | stats count", {{"v", typed_value(service)}})}) {
      EXPECT_EQ(answer(query, kServices), expected);
      // Other nodes get it as text.
      EXPECT_EQ(answer(parsed_query(spl2::to_text(query)), kServices), expected);
    }
  }
}

TEST(DashboardFilters, FollowTheLookupThatAddsTheirField) {
  const std::string owners =
      "$o = | makeresults | eval service=\"api\", team=\"core\" | table service, team; FROM main ";
  const std::string lookup = "| lookup $o service OUTPUT team ";
  for (const std::string& rest :
       {lookup + "| stats count",
        "| stats count AS c by service " + lookup + "| stats sum(c) AS count"}) {
    const spl2::Query query = parsed_query(owners + rest);
    EXPECT_EQ(
        answer(with_filters(query, {{"team", {"core"}}, {"n", {std::int64_t{1}}}}), kServices),
        "count=2 ");
  }
}

TEST(DashboardFilters, OfferTheValuesInTheIndexesOfAllPanels) {
  const std::pair<std::vector<std::string>, std::string> cases[] = {
      {{}, "FROM main"},
      {{"FROM a | head $rows", "error", "$t = FROM b*; FROM $t, a", "FROM c | staats"},
       "FROM a, main, b*"},
      {{"FROM a", "`macro`"}, "FROM *"}};
  for (const auto& [queries, from] : cases) {
    Dashboard dashboard{.variables = {{.name = "rows", .value = std::int64_t{5}}}};
    for (const std::string& text : queries) dashboard.panels.push_back({.query = text});
    EXPECT_EQ(filter_values_query(dashboard, "f"),
              from + " | stats count BY f | sort -count | head 200");
  }
  const auto values_of = [](const std::string& field) {
    return answer(parsed_query(filter_values_query({}, field)), {"web", "api", "web"});
  };
  EXPECT_EQ(values_of("service"), "service=web count=2 service=api count=1 ");
  for (const std::string field : {"count", "a b", "a | head 1", "by", "a'b\"c", "a`b"})
    EXPECT_THAT(values_of(field), ::testing::StartsWith(field + "= "));
}

}  // namespace
}  // namespace lynxdb::dashboards
