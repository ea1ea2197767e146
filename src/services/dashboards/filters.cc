#include "services/dashboards/filters.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <span>
#include <utility>

#include "query/engine/plan/plan.h"
#include "query/spl2/expansion/expansion.h"
#include "query/spl2/printer.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/traits.h"

namespace lynxdb::dashboards {
namespace {

using spl2::ExprKind;
using spl2::ExprPtr;
using SourceNames = std::vector<spl2::SourceName>;

ExprPtr filter_node(spl2::Expr node) {
  for (const ExprPtr& arg : node.args) node.height = std::max(node.height, arg->height + 1);
  return std::make_shared<const spl2::Expr>(std::move(node));
}

// Null for no operands.
ExprPtr joined_conditions(ExprKind kind, std::vector<ExprPtr> operands) {
  if (operands.size() > 1) return filter_node({.kind = kind, .args = std::move(operands)});
  return operands.empty() ? nullptr : operands.front();
}

ExprPtr field_condition(const std::string& name, const std::vector<spl2::Literal>& values) {
  const ExprPtr field = filter_node({.kind = ExprKind::kField, .name = name});
  std::vector<ExprPtr> listed = {field};
  for (const spl2::Literal& value : values)
    if (!std::holds_alternative<std::monostate>(value))
      listed.push_back(filter_node({.literal = value}));
  std::vector<ExprPtr> choices;
  if (listed.size() == 2)
    choices.push_back(
        filter_node({.kind = ExprKind::kCompare, .op = spl2::Op::kEq, .args = listed}));
  if (listed.size() > 2) choices.push_back(filter_node({.kind = ExprKind::kIn, .args = listed}));
  if (listed.size() <= values.size())
    choices.push_back(filter_node({.kind = ExprKind::kIsNull, .args = {field}}));
  return joined_conditions(ExprKind::kOr, std::move(choices));
}

bool leaves_field_alone(const spl2::Command& command, const std::string& field) {
  if (const auto* eval = std::get_if<spl2::EvalCommand>(&command.node))
    return std::ranges::count(eval->assignments, field, &spl2::EvalCommand::Assignment::field) == 0;
  return std::holds_alternative<spl2::LookupCommand>(command.node) ||
         spl2::traits_of(command).filters();
}

// The number of commands up to the last lookup that adds `field`, or 0. What a glob adds is not
// known yet, so it counts only where a stored field of that name would arrive unchanged.
std::size_t end_of_lookups(const std::vector<spl2::Command>& commands, const std::string& field) {
  std::size_t end = 0;
  bool is_as_stored = true;
  for (std::size_t i = 0; i < commands.size(); ++i) {
    const auto* lookup = std::get_if<spl2::LookupCommand>(&commands[i].node);
    if (lookup != nullptr &&
        std::ranges::count(lookup->keys, field, &spl2::LookupCommand::Key::field) > 0)
      break;
    if (lookup != nullptr &&
        (std::ranges::count(lookup->fields(), field) > 0 || (is_as_stored && lookup->has_globs())))
      end = i + 1;
    is_as_stored = is_as_stored && leaves_field_alone(commands[i], field);
  }
  return end;
}

class FilterInserter {
 public:
  explicit FilterInserter(std::map<std::string, ExprPtr> conditions)
      : conditions_(std::move(conditions)) {}

  spl2::PipelinePtr filtered(spl2::Pipeline pipeline, const SourceNames& inherited) {
    const SourceNames sources = query::sources_of(pipeline, inherited);
    for (spl2::Command& command : pipeline.commands) filter_subsearches(command, sources);
    if (std::ranges::any_of(sources, &spl2::SourceName::cte)) {
      if (!std::ranges::all_of(sources, &spl2::SourceName::cte))
        read_through_ctes(sources, pipeline);
    } else if (!sources.empty()) {
      insert_filters(pipeline.commands);
    }
    return std::make_shared<const spl2::Pipeline>(std::move(pipeline));
  }

  std::vector<spl2::Cte> take_ctes() { return std::move(ctes_); }

 private:
  void insert_filters(std::vector<spl2::Command>& commands) const {
    const std::size_t first =
        !commands.empty() && std::holds_alternative<spl2::SearchCommand>(commands[0].node) ? 1 : 0;
    std::map<std::size_t, std::vector<ExprPtr>, std::greater<>> by_place;
    for (const auto& [field, condition] : conditions_)
      by_place[std::max(first, end_of_lookups(commands, field))].push_back(condition);
    for (const auto& [place, conditions] : by_place)
      commands.insert(
          commands.begin() + static_cast<std::ptrdiff_t>(place),
          spl2::Command{.node = spl2::WhereCommand{joined_conditions(ExprKind::kAnd, conditions)},
                        .name = "where"});
  }

  void filter_subsearches(spl2::Command& command, const SourceNames& inherited) {
    if (auto* join = std::get_if<spl2::JoinCommand>(&command.node))
      join->sub = filtered(*join->sub, inherited);
    if (auto* append = std::get_if<spl2::AppendCommand>(&command.node))
      append->sub = filtered(*append->sub, inherited);
    if (auto* pipe = std::get_if<spl2::AppendpipeCommand>(&command.node)) {
      spl2::Pipeline sub = *pipe->sub;
      for (spl2::Command& each : sub.commands) filter_subsearches(each, inherited);
      pipe->sub = std::make_shared<const spl2::Pipeline>(std::move(sub));
    }
    if (auto* multi = std::get_if<spl2::MultisearchCommand>(&command.node))
      for (spl2::PipelinePtr& sub : multi->subs) sub = filtered(*sub, inherited);
  }

  // In `FROM main, $totals`, the rows of the CTE are filtered already and may lack the field.
  void read_through_ctes(const SourceNames& sources, spl2::Pipeline& pipeline) {
    pipeline.sources.clear();
    pipeline.explicit_from = true;
    for (auto next = sources.begin(); next != sources.end();) {
      const auto end = std::find_if(next, sources.end(), [](const auto& name) { return name.cte; });
      if (end == next) {
        pipeline.sources.push_back(*next++);
        continue;
      }
      const std::string name = fmt::format("filtered events {}", ctes_.size() + 1);
      spl2::Pipeline stored{{std::exchange(next, end), end}, true, {}, {}};
      insert_filters(stored.commands);
      ctes_.push_back({name, std::make_shared<const spl2::Pipeline>(stored), {}});
      pipeline.sources.push_back({name, false, true, {}});
    }
  }

  const std::map<std::string, ExprPtr> conditions_;  // By field.
  std::vector<spl2::Cte> ctes_;
};

void add_indexes(const spl2::Pipeline& pipeline, SourceNames& indexes) {
  for (const spl2::SourceName& source : query::sources_of(pipeline, {}))
    if (!source.cte && std::ranges::count(indexes, source.name, &spl2::SourceName::name) == 0)
      indexes.push_back(source);
}

// Appends the lookups that add `field`, and the commands before them that may compute their keys.
void add_lookups(const spl2::Pipeline& panel, const std::string& field, spl2::Pipeline& values) {
  if (end_of_lookups(values.commands, field) > 0) return;
  for (const spl2::Command& command :
       std::span(panel.commands).first(end_of_lookups(panel.commands, field))) {
    const spl2::Traits traits = spl2::traits_of(command);
    const auto* lookup = std::get_if<spl2::LookupCommand>(&command.node);
    if (traits.is_row_wise() && traits.keeps_row_count() && traits.keeps_events() &&
        (lookup == nullptr || !lookup->is_cte))
      values.commands.push_back(command);
  }
}

}  // namespace

spl2::Query with_filters(spl2::Query query, const Filters& filters) {
  std::map<std::string, ExprPtr> conditions;
  for (const auto& [field, values] : filters)
    if (!values.empty()) conditions.emplace(field, field_condition(field, values));
  if (conditions.empty()) return query;
  FilterInserter inserter(std::move(conditions));
  for (spl2::Cte& cte : query.ctes) cte.pipeline = inserter.filtered(*cte.pipeline, {});
  query.main = inserter.filtered(*query.main, {});
  const std::vector<spl2::Cte> added = inserter.take_ctes();
  query.ctes.insert(query.ctes.begin(), added.begin(), added.end());
  return query;
}

std::string filter_values_query(const Dashboard& dashboard, const std::string& field) {
  const spl2::ParseOptions options{.variables = dashboard.default_variables(),
                                   .dialect = dashboard.dialect};
  spl2::Pipeline from{{}, true, {}, {}};
  for (const Panel& panel : dashboard.panels) {
    const auto parsed = spl2::parse(panel.query, options);
    const auto* query = std::get_if<spl2::Query>(&parsed);
    // LogQL reads all indexes, and a macro may name any.
    if (dashboard.dialect == spl2::Dialect::kLogql ||
        (query == nullptr && spl2::calls_undefined(panel.query, options))) {
      from.sources = {{"*", true, false, {}}};
      break;
    }
    if (query == nullptr || panel.is_text()) continue;
    for (const spl2::Cte& cte : query->ctes) add_indexes(*cte.pipeline, from.sources);
    add_indexes(*query->main, from.sources);
    // The other filters narrow the values, so their fields are needed too.
    for (const std::string& each : dashboard.filters) add_lookups(*query->main, each, from);
  }
  from.sources = query::sources_of(from, {});
  const bool is_count = field == "count";
  return fmt::format("{} | stats count{} BY {} | sort -{} | head 200", spl2::to_text(from),
                     is_count ? " AS events" : "", spl2::list_name(field),
                     is_count ? "events" : "count");
}

}  // namespace lynxdb::dashboards
