#include "query/engine/plan/store_shortcuts.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "platform/base/shortcuts.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/plan/dedup_ahead.h"
#include "query/engine/plan/matched_fields.h"
#include "query/engine/plan/scan_filters.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/first_of_keys.h"
#include "query/engine/transforms/transforms.h"
#include "query/execution/execution.h"
#include "query/expression/compile.h"
#include "query/expression/nodes/computed_fields.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/expressions/level_scale.h"

namespace lynxdb::query {
namespace {

// Of more rows than these few are left out.
constexpr std::uint64_t kLimitRowsMax = kBatchRows;

// `level = error`: the pipeline looks at the rows to tell whether quotes were forgotten.
bool compares_two_fields(const spl2::Expr& expr) {
  const auto is_field = [](const spl2::ExprPtr& arg) {
    return arg->kind == spl2::ExprKind::kField;
  };
  if (expr.kind == spl2::ExprKind::kCompare) return std::ranges::all_of(expr.args, is_field);
  return std::ranges::any_of(expr.args, [](const auto& arg) { return compares_two_fields(*arg); });
}

bool is_whole_filter(const spl2::Command& command, std::int64_t now_ns) {
  // A mistake in a regular expression has ended the query before it is planned.
  if (spl2::is_any_of<spl2::SearchCommand, spl2::RegexCommand>(command) ||
      descriptor_filter(command, now_ns))
    return true;
  const auto* where = std::get_if<spl2::WhereCommand>(&command.node);
  return where != nullptr && is_filter(command) && !compares_two_fields(*where->expr) &&
         has_all_parts_as_filters(*where->expr, now_ns);
}

std::vector<std::string> only_filtered_by(const Plan& plan, FieldSet behind) {
  for (std::size_t i = plan.commands.size(); i-- > plan.scan.whole_filters;)
    behind = fields_before(plan.commands[i].command, std::move(behind));
  if (behind.all() || plan.scan.all_fields) return {};
  std::set<std::string> kept = stored_fields(behind);
  // Whether events have `a.b` within the JSON text of `a` shows in that text alone.
  for (std::size_t i = 0; i < plan.scan.whole_filters; ++i) {
    const FieldSet read = fields_before(plan.commands[i].command, FieldSet());
    for (const std::string& name : read.names())
      for (std::string& stored : stored_fields_of(name))
        if (stored != name && name.starts_with(stored)) kept.insert(std::move(stored));
  }
  std::vector<std::string> fields = plan.scan.fields;
  std::erase_if(fields, [&](const std::string& field) { return kept.contains(field); });
  return fields;
}

// Where `_level` or `a.b` is made null, other fields stand in. And a call may mean a column that is
// named like it.
bool means_only_itself(const std::string& field) {
  return stored_fields_of(field).size() == 1 && field.find('(') == std::string::npos;
}

// Null for other commands than `eval` and `rex`, and for those that make other than plain names.
TransformPtr key_step(const spl2::Command& command, std::int64_t now_ns) {
  if (const auto* rex = std::get_if<spl2::RexCommand>(&command.node)) {
    const Result<TransformPtr> step = make_rex(*rex);
    return step && std::ranges::all_of(rex->groups, means_only_itself) ? *step : nullptr;
  }
  const auto* eval = std::get_if<spl2::EvalCommand>(&command.node);
  if (eval == nullptr) return nullptr;
  std::vector<EvalAssignment> assignments;
  for (const auto& assignment : eval->assignments) {
    Result<ExpressionPtr> value = compile(*assignment.expr, now_ns);
    if (!value || !means_only_itself(assignment.field)) return nullptr;
    assignments.push_back({assignment.field, *std::move(value)});
  }
  return make_eval(std::move(assignments));
}

// `before`: the commands between the filters and the sort.
std::optional<ScanLimit> with_key_steps(ScanLimit limit, const PlannedCommands& before,
                                        const FieldSet& keys, std::int64_t now_ns) {
  FieldSet read = keys;
  FieldSet of_first = FieldSet::of({limit.order.front().field});
  for (std::size_t i = before.size(); i-- > 0;) {
    limit.steps.insert(limit.steps.begin(), key_step(before[i].command, now_ns));
    if (limit.steps.front() == nullptr) return std::nullopt;
    read = fields_before(before[i].command, std::move(read));
    of_first = fields_before(before[i].command, std::move(of_first));
  }
  if (read.all()) return std::nullopt;
  limit.step_fields = stored_list(read);
  limit.first_key_fields = stored_list(of_first);
  limit.step_matched = matched_fields(before, keys);
  return limit;
}

// Of `[sort] reverse... head` or `tail`: how many rows are left, and whether they are the last.
struct EndOfRows {
  std::uint64_t rows = 0;
  bool is_last = false;
};

std::optional<EndOfRows> end_of_rows(std::span<const PlannedCommand> commands) {
  bool is_reversed = false;
  for (const PlannedCommand& planned : commands) {
    const auto& node = planned.command.node;
    if (const auto* head = std::get_if<spl2::HeadCommand>(&node))
      return EndOfRows{head->count, is_reversed};
    if (const auto* tail = std::get_if<spl2::TailCommand>(&node))
      return EndOfRows{tail->count, !is_reversed};
    if (std::holds_alternative<spl2::ReverseCommand>(node))
      is_reversed = !is_reversed;
    else if (!keeps_row_count(planned.command))
      break;
  }
  return std::nullopt;
}

std::optional<ScanLimit> limit_of(const Plan& plan, std::int64_t now_ns) {
  const PlannedCommands& commands = plan.commands;
  std::size_t next = plan.scan.whole_filters;
  while (next < commands.size() && keeps_row_count(commands[next].command)) ++next;
  if (next == commands.size()) return std::nullopt;
  const auto* sort = std::get_if<spl2::SortCommand>(&commands[next].command.node);
  const auto end = end_of_rows(std::span(commands).subspan(next + (sort != nullptr ? 1 : 0)));
  if (!end || (sort != nullptr && sort->keys.empty())) return std::nullopt;
  if (sort == nullptr && !end->is_last) return ScanLimit{.rows = end->rows};
  if (sort == nullptr)
    return ScanLimit{
        .rows = end->rows, .order = {{std::string(event::kTime)}}, .reverses_ties = true};
  ScanLimit limit{.rows = end->rows,
                  .reverses_ties = reverses_ties(plan, next, true) != end->is_last};
  FieldSet keys;
  for (const spl2::SortKey& key : sort->keys) {
    limit.order.push_back({key.field, key.descending != end->is_last, key.of_levels});
    keys.add(key.field);
  }
  // Behind `fields` a name means a column, even where events would have it by another name.
  const bool are_plain = stored_fields(keys) == keys.names();
  const auto at = [&](std::size_t i) { return commands.begin() + static_cast<std::ptrdiff_t>(i); };
  std::size_t makers_end = next;
  while (makers_end > plan.scan.whole_filters && are_plain &&
         commutes(keys, commands[makers_end - 1].command))
    --makers_end;
  if (makers_end == plan.scan.whole_filters) return limit;
  return with_key_steps(std::move(limit), {at(plan.scan.whole_filters), at(makers_end)}, keys,
                        now_ns);
}

bool is_worth_taking(const ScanLimit& limit) {
  return limit.rows > 0 && limit.rows <= kLimitRowsMax &&
         base::is_enabled(limit.order.empty() ? base::Shortcut::kScanLimit
                                              : base::Shortcut::kBestRows);
}

std::vector<ScanExtreme> extremes_of(const Plan& plan) {
  if (plan.commands.empty()) return {};
  const auto* stats = std::get_if<spl2::StatsCommand>(&plan.commands.front().command.node);
  if (stats == nullptr || !stats->by.empty()) return {};
  std::vector<ScanExtreme> extremes;
  for (const spl2::Aggregate& call : stats->aggregates) {
    const bool needs_min = call.function == "min" || call.function == "range";
    const bool needs_max = call.function == "max" || call.function == "range";
    if ((!needs_min && !needs_max) || call.of_levels || call.argument == nullptr ||
        call.argument->kind != spl2::ExprKind::kField)
      return {};
    if (needs_min) extremes.push_back({call.argument->name, false});
    if (needs_max) extremes.push_back({call.argument->name, true});
  }
  return extremes;
}

bool is_named_field(const spl2::ExprPtr& expr) {
  return expr != nullptr && expr->kind == spl2::ExprKind::kField &&
         expr->name.find('*') == std::string::npos;
}

// `stats latest(a), earliest(b) by k` needs few rows of each key, and `a` and `b` only of those.
std::optional<ScanFilter> ends_of_groups(const Plan& plan) {
  if (plan.scan.whole_filters == plan.commands.size()) return std::nullopt;
  const auto* stats =
      std::get_if<spl2::StatsCommand>(&plan.commands[plan.scan.whole_filters].command.node);
  if (stats == nullptr || stats->aggregates.empty()) return std::nullopt;
  FieldSet by;
  for (const spl2::ByKey& key : stats->by) {
    if (!is_named_field(key.expr)) return std::nullopt;
    by.add(key.expr->name);
  }
  FieldSet arguments;
  std::vector<KeyEnd> ends;
  for (const spl2::Aggregate& call : stats->aggregates) {
    if ((call.function != "latest" && call.function != "earliest") ||
        !is_named_field(call.argument) || call.argument->name == spl2::kLevelField ||
        is_computed_field(call.argument->name))
      return std::nullopt;
    arguments.add(call.argument->name);
    ends.push_back({call.argument->name, call.function == "earliest"});
  }
  const std::set<std::string> keys = stored_fields(by);
  ScanFilter filter{.fields = {keys.begin(), keys.end()}};
  filter.keep = make_ends_of_keys(filter.fields, std::move(ends));
  for (const std::string& field : stored_fields(arguments)) {
    if (keys.contains(field)) continue;
    filter.fields.push_back(field);
    filter.matched.push_back({.field = field, .automaton = nullptr, .only_presence = true});
  }
  return filter;
}

}  // namespace

void plan_store_shortcuts(Plan& plan, const FieldSet& needed, std::int64_t now_ns) {
  ScanRequest& scan = plan.scan;
  const bool scans_filter = base::is_enabled(base::Shortcut::kScanFilters);
  if (!scans_filter) scan.filters.clear();
  const bool trusts_scan = scans_filter && base::is_enabled(base::Shortcut::kWholeFilters);
  while (trusts_scan && scan.whole_filters < plan.transforms &&
         is_whole_filter(plan.commands[scan.whole_filters].command, now_ns))
    ++scan.whole_filters;
  if (scan.whole_filters > 0) scan.only_filtered_by = only_filtered_by(plan, needed);
  if (scan.whole_filters < plan.commands.size() && !scan.all_fields &&
      base::is_enabled(base::Shortcut::kSkipRaw))
    if (const CommandDescriptor* next = find_descriptor(plan.commands[scan.whole_filters].command))
      std::ranges::copy(next->instead_of_raw(), std::back_inserter(scan.instead_of_raw));
  if (base::is_enabled(base::Shortcut::kExtremes)) scan.extremes = extremes_of(plan);
  scan.limit = limit_of(plan, now_ns);
  if (scan.limit && !is_worth_taking(*scan.limit)) scan.limit.reset();
  scan.thinning = dedup_ahead(plan, scan.whole_filters, true, base::Shortcut::kScanDedup);
  if (!scan.thinning && base::is_enabled(base::Shortcut::kScanDedup))
    scan.thinning = ends_of_groups(plan);
}

TransformPtr unless_filtered(TransformPtr filter, bool is_last) {
  const std::string_view command = filter->command();
  return make_transform(
      command,
      [filter = std::move(filter), is_last](event::EventBatch batch) -> Result<event::EventBatch> {
        if (batch.find(kFilteredField) == nullptr) return filter->apply(std::move(batch));
        if (is_last) batch.remove(kFilteredField);
        return batch;
      });
}

}  // namespace lynxdb::query
