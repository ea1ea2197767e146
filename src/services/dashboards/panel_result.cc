#include "services/dashboards/panel_result.h"

#include <algorithm>

#include "query/engine/plan/plan.h"
#include "query/spl2/printer.h"
#include "query/spl2/traits.h"

namespace lynxdb::dashboards {
namespace {

constexpr std::size_t kStatColumnsMax = 4;
constexpr std::size_t kBarsMax = 20;

bool is_plain_key(const spl2::ByKey& key) {
  return key.expr->kind == spl2::ExprKind::kField && key.expr->name == key.output;
}

// Nullopt for commands other than stats, top and rare.
std::optional<std::vector<std::string>> group_keys(const spl2::Command& command, bool only_fields) {
  std::vector<std::string> keys;
  if (const auto* stats = std::get_if<spl2::StatsCommand>(&command.node)) {
    for (const spl2::ByKey& key : stats->by)
      if (!only_fields || is_plain_key(key)) keys.push_back(key.output);
    return keys;
  }
  const auto* top = std::get_if<spl2::TopCommand>(&command.node);
  if (top == nullptr) return std::nullopt;
  keys = top->by;
  keys.push_back(top->field);
  return keys;
}

bool is_numeric_column(std::span<const event::EventBatch> rows, const std::string& name) {
  for (const event::EventBatch& batch : rows) {
    const event::ColumnPtr* const column = batch.find(name);
    for (std::size_t row = 0; column != nullptr && row < batch.rows(); ++row) {
      const event::ValueView value = (*column)->view(row);
      if (!value.is_null() && value.type() != event::Type::kInt &&
          value.type() != event::Type::kFloat)
        return false;
    }
  }
  return true;
}

// It would hide the fields or the true times of the events.
bool only_prepares_result(const spl2::Command& command) {
  const auto* bin = std::get_if<spl2::BinCommand>(&command.node);
  return std::holds_alternative<spl2::FieldsCommand>(command.node) ||
         (bin != nullptr && (bin->output.empty() ? bin->field : bin->output) == event::kTime);
}

}  // namespace

std::string_view panel_type_of(const spl2::Query& query, query::ResultType type,
                               std::span<const std::string> columns,
                               std::span<const event::EventBatch> rows) {
  if (type == query::ResultType::kEvents) return "events";
  if (type == query::ResultType::kTimechart) return "line";
  const spl2::Command* grouping = nullptr;
  for (const spl2::Command& command : query.main->commands)
    if (spl2::traits_of(command).aggregates()) grouping = &command;
  const auto keys = grouping != nullptr ? group_keys(*grouping, false) : std::nullopt;
  if (!keys || columns.empty()) return "table";
  std::size_t count = 0;
  for (const event::EventBatch& batch : rows) count += batch.rows();
  if (keys->empty()) return count == 1 && columns.size() <= kStatColumnsMax ? "stat" : "table";

  std::vector<std::string> measures(columns.begin() + 1, columns.end());
  if (std::holds_alternative<spl2::TopCommand>(grouping->node)) std::erase(measures, "percent");
  const auto is_numeric = [&](const std::string& name) { return is_numeric_column(rows, name); };
  if (keys->size() > 1 || measures.empty() || !std::ranges::all_of(measures, is_numeric))
    return "table";
  if (columns.front() == event::kTime) return "line";
  return measures.size() == 1 && count <= kBarsMax ? "bar" : "table";
}

std::optional<Drill> drill_of(const spl2::Query& query, std::span<const std::string> columns) {
  const auto sources = query::sources_of(*query.main, {});
  if (sources.empty() || std::ranges::any_of(sources, &spl2::SourceName::cte)) return std::nullopt;
  spl2::Pipeline events = *query.main;
  const auto grouping = std::ranges::find_if_not(
      events.commands, [](const auto& command) { return spl2::traits_of(command).is_row_wise(); });
  Drill drill;
  if (grouping != events.commands.end()) {
    drill.keys = group_keys(*grouping, true).value_or(std::vector<std::string>());
    if (const auto* timechart = std::get_if<spl2::TimechartCommand>(&grouping->node)) {
      drill.aggregates = timechart->aggregates.size();
      if (timechart->by && is_plain_key(*timechart->by)) drill.series = timechart->by->output;
    }
  }
  std::erase_if(drill.keys, [&](const std::string& key) {
    return key == event::kTime || std::ranges::count(columns, key) == 0;
  });
  events.commands.erase(grouping, events.commands.end());
  std::erase_if(events.commands, only_prepares_result);
  drill.query = events.commands.empty() && !events.explicit_from ? "*" : spl2::to_text(events);
  return drill;
}

}  // namespace lynxdb::dashboards
