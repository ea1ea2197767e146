#include "services/alerts/rule_hints.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <set>
#include <utility>

#include "data/event/event_batch.h"
#include "query/engine/parse_query.h"
#include "query/engine/run/missing_fields.h"
#include "query/spl2/printer.h"
#include "services/alerts/rule_labels.h"

namespace lynxdb::alerts {
namespace {

// From the weakest condition to the strongest.
enum class CountTest : std::uint8_t { kOther, kLow, kZero };
using CountColumns = std::set<std::string>;

// Of `count op bound`.
CountTest count_test(spl2::Op op, const std::string& bound_text) {
  char* end = nullptr;
  const double bound = std::strtod(bound_text.c_str(), &end);
  if (bound_text.empty() || *end != '\0') return CountTest::kOther;
  if (op == spl2::Op::kEq) return bound == 0 ? CountTest::kZero : CountTest::kOther;
  if (op == spl2::Op::kLt) return bound <= 1 ? CountTest::kZero : CountTest::kLow;
  if (op == spl2::Op::kLe) return bound < 1 ? CountTest::kZero : CountTest::kLow;
  return CountTest::kOther;
}

CountTest count_test(const spl2::Expr& condition, const CountColumns& counts) {
  CountTest test = CountTest::kOther;
  if (condition.kind == spl2::ExprKind::kAnd)
    for (const spl2::ExprPtr& part : condition.args)
      test = std::max(test, count_test(*part, counts));
  if (condition.kind != spl2::ExprKind::kCompare) return test;
  const std::string left = spl2::to_text(*condition.args[0]);
  const std::string right = spl2::to_text(*condition.args[1]);
  if (counts.contains(left)) return count_test(condition.op, right);
  if (!counts.contains(right)) return test;
  if (condition.op == spl2::Op::kGt) return count_test(spl2::Op::kLt, left);
  if (condition.op == spl2::Op::kGe) return count_test(spl2::Op::kLe, left);
  return condition.op == spl2::Op::kEq ? count_test(condition.op, left) : test;
}

CountTest count_test(const spl2::SearchExpr& search, const CountColumns& counts) {
  CountTest test = CountTest::kOther;
  if (search.kind == spl2::SearchKind::kAnd)
    for (const spl2::SearchPtr& part : search.args)
      test = std::max(test, count_test(*part, counts));
  const bool compares_count = search.kind == spl2::SearchKind::kCompare &&
                              search.values.size() == 1 && counts.contains(search.field);
  return compares_count ? count_test(search.op, search.values.front().text) : test;
}

// The columns in which `command` counts all events of groups that exist only if they have events.
CountColumns group_counts(const spl2::Command& command) {
  const std::vector<spl2::Aggregate>* aggregates = nullptr;
  if (const auto* stats = std::get_if<spl2::StatsCommand>(&command.node))
    if (!stats->by.empty()) aggregates = &stats->aggregates;
  if (const auto* chart = std::get_if<spl2::TimechartCommand>(&command.node))
    if (!chart->fills_range) aggregates = &chart->aggregates;
  CountColumns counts;
  if (aggregates == nullptr) return counts;
  for (const spl2::Aggregate& aggregate : *aggregates)
    if (aggregate.function == "count" && aggregate.argument == nullptr)
      counts.insert(aggregate.output);
  return counts;
}

std::string absence_hint(const spl2::Pipeline& pipeline, CountTest wanted) {
  CountColumns counts;
  bool is_timechart = false;
  for (const spl2::Command& command : pipeline.commands) {
    CountTest test = CountTest::kOther;
    if (const auto* where = std::get_if<spl2::WhereCommand>(&command.node)) {
      test = count_test(*where->expr, counts);
    } else if (const auto* search = std::get_if<spl2::SearchCommand>(&command.node)) {
      test = count_test(*search->expr, counts);
    } else if (!spl2::is_any_of<spl2::SortCommand, spl2::FieldsCommand>(command)) {
      counts = group_counts(command);
      is_timechart = std::holds_alternative<spl2::TimechartCommand>(command.node);
    }
    if (test != wanted) continue;
    return is_timechart
               ? "timechart has no rows before a window's first event or after its last, so this "
                 "misses events that stop; use `stats count`, or timechart with fixedrange=true"
               : "a group without events has no row, so its count is never 0; use `stats count` "
                 "without `by`, or test `max(_time)` of each group in a longer window";
  }
  return "";
}

void add_key_warnings(const Rule& rule, const query::Shape& result,
                      std::vector<std::string>& warnings) {
  const auto is_column = [&](std::string_view name) {
    return !result.columns || std::ranges::find(*result.columns, name) != result.columns->end();
  };
  for (const std::string& key : rule.query.keys) {
    const auto target = event::alias_target(key);
    if (!is_column(key) && !(target && is_column(*target)))
      warnings.push_back(
          fmt::format("the result has no column '{}', so rows that differ in it make one alert; "
                      "keep the column, or name the right ones in `by`",
                      key));
  }
  for (const auto& [key, label] : displaced_keys(rule))
    warnings.push_back(
        fmt::format("the label '{}' has the name of a key, so the key's value is in the label '{}'",
                    key, label));
}

std::optional<spl2::Query> parsed_rule_query(const Rule& rule) {
  if (rule.query.text.empty() || rule.query.logql != nullptr) return std::nullopt;
  auto parsed = query::parse_query(rule.query.text);
  auto* const tree = std::get_if<spl2::Query>(&parsed);
  return tree == nullptr ? std::nullopt : std::optional(std::move(*tree));
}

}  // namespace

std::vector<std::string> rule_warnings(const Rule& rule) {
  const std::optional<spl2::Query> tree = parsed_rule_query(rule);
  if (!tree) return {};
  const query::CteShapes ctes(*tree);
  const spl2::Pipeline& main = *tree->main;
  const std::vector<query::Shape> shapes = query::shapes_along(main, main.sources, ctes.lookup());
  std::vector<std::string> warnings;
  for (std::size_t i = 0; i < main.commands.size(); ++i)
    warnings.append_range(query::missing_column_hints(main.commands[i], shapes[i]));
  if (rule.is_recording()) return warnings;
  if (std::string hint = absence_hint(main, CountTest::kZero); !hint.empty())
    warnings.push_back(std::move(hint));
  add_key_warnings(rule, shapes.back(), warnings);
  return warnings;
}

std::string low_count_hint(const Rule& rule) {
  const std::optional<spl2::Query> tree = parsed_rule_query(rule);
  return tree ? absence_hint(*tree->main, CountTest::kLow) : "";
}

}  // namespace lynxdb::alerts
