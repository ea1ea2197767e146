#include "query/engine/plan/view_states.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <span>
#include <utility>

#include "query/engine/plan/command_descriptor.h"
#include "query/engine/stages/timechart_span.h"
#include "query/execution/error_place.h"
#include "query/groups/aggregates/stored_states.h"
#include "query/spl2/printer.h"
#include "query/spl2/syntax/duration.h"

namespace lynxdb::query {
namespace {

auto grouped_aggregates(auto& command)
    -> decltype(&std::get_if<spl2::StatsCommand>(&command.node)->aggregates) {
  if (auto* stats = std::get_if<spl2::StatsCommand>(&command.node)) return &stats->aggregates;
  auto* timechart = std::get_if<spl2::TimechartCommand>(&command.node);
  return timechart == nullptr ? nullptr : &timechart->aggregates;
}

void hint_at_counted_rows(const ViewSchema& view, Hints& hints) {
  const auto count = std::ranges::find(view.measures, 0U, &ViewSchema::Measure::state);
  if (count == view.measures.end()) return hints.add("count is the number of the view's rows");
  hints.add(fmt::format("count is the number of the view's rows; sum(`{}`) is that of its events",
                        count->written.output));
}

// Keeps a chart without a span from choosing one that splits the view's buckets.
void fit_to_view_buckets(const ViewSchema& view, spl2::TimechartCommand& chart) {
  if (chart.span) return;
  chart.span_min_ns = std::max(chart.span_min_ns, view.bucket_ns);
  bool has_choice = false;
  for (const spl2::TimeSpan& span : timechart_spans()) {
    if (span.ns < chart.span_min_ns) continue;
    if (!has_choice) chart.span_min_ns = span.ns;
    has_choice = view.check_buckets(span, chart.zone).has_value();
  }
  if (!has_choice) chart.span = view.bucket_span;
}

// `bin` and time_bucket() can split the view's buckets just as a chart can.
Result<> check_whole_buckets(const ViewSchema& view, spl2::Command& command) {
  const auto check = [&](const std::string& field, const std::optional<spl2::TimeSpan>& span,
                         const std::string& zone) -> Result<> {
    if (!span || (field != event::kTime && field != view.bucket_column)) return {};
    Result<> fits = view.check_buckets(*span, zone);
    return fits ? fits : placed(std::move(fits).error(), command.span);
  };
  const auto check_call = [&](const spl2::Expr& call) -> Result<> {
    if (call.kind != spl2::ExprKind::kCall || call.name != "time_bucket") return {};
    const auto* span = std::get_if<std::string>(&call.args[1]->literal);
    const auto* zone = std::get_if<std::string>(&call.args.back()->literal);
    if (span == nullptr || zone == nullptr) return {};
    return check(call.args[0]->name, spl2::parse_time_span(*span),
                 call.args.size() > 2 ? *zone : "");
  };
  if (auto* chart = std::get_if<spl2::TimechartCommand>(&command.node)) {
    fit_to_view_buckets(view, *chart);
    return check(std::string(event::kTime), chart->span, chart->zone);
  }
  if (const auto* bin = std::get_if<spl2::BinCommand>(&command.node))
    return check(bin->field, bin->time_span, bin->zone);
  if (const auto* eval = std::get_if<spl2::EvalCommand>(&command.node))
    for (const auto& assignment : eval->assignments) TRY(check_call(*assignment.expr));
  if (const auto* stats = std::get_if<spl2::StatsCommand>(&command.node))
    for (const spl2::ByKey& key : stats->by) TRY(check_call(*key.expr));
  return {};
}

Result<> check_whole_buckets(const ViewSchema& view, spl2::Pipeline& pipeline) {
  const FieldSet time = FieldSet::of({event::kTime});
  for (spl2::Command& command : pipeline.commands) {
    TRY(check_whole_buckets(view, command));
    // From here on, the times are the query's own.
    if (std::holds_alternative<spl2::EvalCommand>(command.node) && !preserves_fields(time, command))
      break;
  }
  return {};
}

bool counts_only_rows(const spl2::Command& command) {
  const auto* aggregates = grouped_aggregates(command);
  return aggregates != nullptr && std::ranges::all_of(*aggregates, [](const auto& aggregate) {
           return aggregate.argument == nullptr;
         });
}

// A state is not a field that `fields` and `table` could name.
void let_state_pass(std::span<spl2::Command> commands, const std::string& state) {
  for (spl2::Command& command : commands)
    if (auto* list = std::get_if<spl2::FieldsCommand>(&command.node);
        list && !list->remove &&
        std::ranges::count(list->fields, state, &spl2::FieldName::name) == 0)
      list->fields.push_back({state, false, command.span});
}

// For an aggregate that reads the view's rows and not its states.
void hint_at_repeated_aggregate(const ViewSchema& view, std::span<const spl2::Command> before,
                                const spl2::Aggregate& aggregate, Hints& hints) {
  for (const std::string_view harmless : {"count", "sum", "min", "max", "values"})
    if (aggregate.function == harmless) return;
  FieldSet read = fields_of(*aggregate.argument);
  for (const spl2::Command& command : std::views::reverse(before))
    if (!preserves_fields(read, command)) read = fields_before(command, std::move(read));
  for (const ViewSchema::Measure& measure : view.measures) {
    if (measure.of_events.function != aggregate.function || !read.may_read(measure.written.output))
      continue;
    hints.add(
        fmt::format("'{}' is computed from the view's rows, in which '{}' is already aggregated; "
                    "for the value over the events, use {} "
                    "directly after FROM and any filters",
                    aggregate.output, measure.written.output, spl2::to_text(measure.of_events)));
  }
}

Result<> bind_view_aggregate(const ViewSchema& view, std::span<spl2::Command> before,
                             spl2::Aggregate& aggregate) {
  const auto is_preserved = [&](const FieldSet& fields) {
    return std::ranges::all_of(before, std::bind_front(preserves_fields, fields));
  };
  FieldSet read = fields_of(*aggregate.argument);
  if (!is_preserved(read)) return {};
  const bool reads_columns = std::ranges::all_of(read.names(), [&](const std::string& name) {
    return name == event::kTime || std::ranges::count(view.columns, name) > 0;
  });
  for (const ViewSchema::Measure& measure : view.measures) {
    const bool is_of_events = have_same_states(measure.of_events, aggregate);
    if (!is_of_events && !have_same_states(measure.written, aggregate)) continue;
    // A count's state is not a sum's, which per_second() and its kin would need.
    if (!is_of_events && aggregate.function != measure.written.function) continue;
    let_state_pass(before, state_field(measure.state));
    read.add(state_field(measure.state));
    if (!is_preserved(read)) return {};
    if (!is_of_events) aggregate.function = measure.of_events.function;
    aggregate.of_levels = measure.of_events.of_levels;
    aggregate = over_stored_states(std::move(aggregate), measure.state);
    return {};
  }
  if (reads_columns || aggregate.argument->kind != spl2::ExprKind::kField) return {};
  return placed(
      Error{ErrorCode::kInvalidArgument,
            fmt::format("the view stores neither this aggregate nor a column '{}'; it has {}",
                        aggregate.argument->name, fmt::join(view.columns, ", "))},
      aggregate.span);
}

}  // namespace

bool preserves_fields(const FieldSet& fields, const spl2::Command& command) {
  if (const auto* rename = std::get_if<spl2::RenameCommand>(&command.node))
    return std::ranges::none_of(rename->pairs, [&](const spl2::RenameCommand::Pair& pair) {
      return fields.may_read(pair.from) || fields.may_read(pair.to);
    });
  if (const CommandDescriptor* descriptor = find_descriptor(command);
      descriptor != nullptr && descriptor->traits().multiplies_rows())
    return !descriptor->may_change(fields);
  if (const auto* list = std::get_if<spl2::FieldsCommand>(&command.node); list && list->remove)
    return std::ranges::none_of(list->fields, [&](const spl2::FieldName& field) {
      return field.glob || fields.may_read(field.name);
    });
  return is_filter(command) || commutes(fields, command) ||
         std::holds_alternative<spl2::HeadCommand>(command.node);
}

Result<> bind_view_states(const ViewSchema& view, spl2::Pipeline& pipeline, Hints& hints) {
  const auto first = std::ranges::find_if(pipeline.commands, is_aggregating);
  if (view.check_buckets) {
    // A row, unlike its events, has one time. The page's histogram counts rows.
    const Result<> fits = check_whole_buckets(view, pipeline);
    if (!fits && (first == pipeline.commands.end() || !counts_only_rows(*first))) return fits;
  }
  if (first == pipeline.commands.end()) return {};
  if (std::holds_alternative<spl2::TopCommand>(first->node)) hint_at_counted_rows(view, hints);
  if (grouped_aggregates(*first) == nullptr) return {};
  if (view.bucket_column.empty() && std::holds_alternative<spl2::TimechartCommand>(first->node))
    return placed(Error{ErrorCode::kInvalidArgument, "the view has no time buckets to chart",
                        "add time_bucket(_time, \"1h\") to the keys of its query"},
                  first->span);
  for (spl2::Aggregate& aggregate : *grouped_aggregates(*first)) {
    if (aggregate.argument != nullptr && !reads_stored_states(aggregate))
      TRY(bind_view_aggregate(view, {pipeline.commands.begin(), first}, aggregate));
    if (aggregate.argument != nullptr && !reads_stored_states(aggregate))
      hint_at_repeated_aggregate(view, {pipeline.commands.begin(), first}, aggregate, hints);
    if (aggregate.function == "count" && !reads_stored_states(aggregate))
      hint_at_counted_rows(view, hints);
  }
  const auto computes_with_time = [](const spl2::Command& command) {
    return !is_filter(command) &&
           fields_before(command, {}).names().contains(std::string(event::kTime));
  };
  if (view.bucket_column.empty() &&
      std::any_of(pipeline.commands.begin(), first + 1, computes_with_time))
    hints.add("the view has no time buckets, so all of its rows have the same _time");
  return {};
}

bool sums_view_rows(const spl2::Pipeline& pipeline) {
  for (const spl2::Command& command : pipeline.commands) {
    if (const auto* aggregates = grouped_aggregates(command))
      return std::ranges::all_of(*aggregates, [](const spl2::Aggregate& aggregate) {
        return reads_stored_states(aggregate) ||
               (aggregate.function == "sum" && aggregate.argument->kind == spl2::ExprKind::kField);
      });
    FieldSet read = fields_before(command, {});
    read.erase(std::string(event::kTime));
    if (read.all() || !read.names().empty() ||
        !(is_filter(command) || std::holds_alternative<spl2::BinCommand>(command.node)))
      return false;
  }
  return false;
}

void request_view_states(Plan& plan) {
  if (!plan.scan.all_fields) return;
  for (PlannedCommand& planned : plan.commands)
    if (const auto* aggregates = grouped_aggregates(planned.command))
      for (const spl2::Aggregate& aggregate : *aggregates)
        if (reads_stored_states(aggregate)) plan.scan.fields.push_back(aggregate.argument->name);
}

}  // namespace lynxdb::query
