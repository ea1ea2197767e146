#include "query/engine/plan/late_decoding.h"

#include <algorithm>
#include <span>

#include "data/event/label_fields.h"
#include "data/event/packed_fields.h"
#include "platform/base/shortcuts.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {
namespace {

// Sorted rows are fetched in rounds, and each round may read every row group.
constexpr std::uint64_t kSortedReferencesMax = 128U << 10U;

// Adds the fields that the command sets or removes. False unless it passes all others on as they
// are, or as `transaction` does, which knows of packed fields.
bool add_changed_fields(const spl2::Command& command, const ShapeOfCte& cte, FieldSet& fields) {
  const spl2::FieldUse use = spl2::field_use(command);
  const spl2::Traits traits = spl2::traits_of(command);
  for (const std::string& name : use.writes) fields.add(name);
  if (const auto* list = std::get_if<spl2::FieldsCommand>(&command.node)) {
    for (const spl2::FieldName& each : list->fields)
      each.glob ? fields.add_pattern(each.name) : fields.add(each.name);
    return list->remove;
  }
  if (const auto* rename = std::get_if<spl2::RenameCommand>(&command.node)) {
    for (const auto& pair : rename->pairs) fields.add(pair.to);
    return true;
  }
  if (const auto* join = std::get_if<spl2::JoinCommand>(&command.node)) {
    const Shape right = shape_of(*join->sub, cte);
    fields.add(printed_fields(right));
    return join->type != spl2::JoinCommand::Type::kFull;
  }
  if (const auto* transaction = spl2::arguments_of<spl2::TransactionCommand>(command)) {
    fields.add(event::kRaw);
    for (const std::string& name : transaction->listed) fields.add(name);
    return !transaction->lists_all;
  }
  const bool is_plain = traits.filters() || keeps_row_count(command);
  return use.only_adds() && !traits.writes() && (is_plain || find_descriptor(command) == nullptr);
}

// Labels bring columns that nobody has named. And a query that names the packed column could forge
// a reference to a row that its role hides.
bool needs_whole_events(const std::string& field) {
  return event::is_label_request(field) || field == event::kPackedFields;
}

// The fields of a transaction are put in order when they are unpacked, so no command between may
// add a column. `sort` and `dedup` add their keys.
bool keeps_columns_of(const spl2::Command& transaction, const spl2::Command& command) {
  const spl2::FieldUse made = spl2::field_use(transaction);
  const spl2::FieldUse use = spl2::field_use(command);
  const auto is_made = [&](const std::string& name) {
    return name == event::kTime || std::ranges::count(made.writes, name) > 0;
  };
  return is_filter(command) || (use.only_adds() && use.writes.empty() && use.reads &&
                                std::ranges::all_of(*use.reads, is_made));
}

// `commands` begin with the first that is no transform.
bool lets_few_rows_out(std::span<const PlannedCommand> commands) {
  bool drops = false;
  bool is_scattered = false;
  for (const PlannedCommand& planned : commands) {
    const auto* head = std::get_if<spl2::HeadCommand>(&planned.command.node);
    const auto* tail = std::get_if<spl2::TailCommand>(&planned.command.node);
    if ((head != nullptr && head->count <= kSortedReferencesMax) ||
        (tail != nullptr && tail->count <= kSortedReferencesMax))
      return true;
    if (head != nullptr) continue;
    const spl2::Traits traits = spl2::traits_of(planned.command);
    drops = drops || traits.count == spl2::Traits::Count::kFewer;
    is_scattered =
        is_scattered ||
        (!traits.keeps_order() && !std::holds_alternative<spl2::JoinCommand>(planned.command.node));
  }
  return drops && !is_scattered;
}

// Other commands expand differently when they are told of only some of the columns.
bool ignores_other_columns(const spl2::Pipeline& sample) {
  bool is_grouped = false;
  for (const spl2::Command& command : sample.commands) {
    if (!command.inner.empty() || rereads(command)) return false;
    is_grouped = is_grouped || is_aggregating(command);
    const auto* fields = std::get_if<spl2::FieldsCommand>(&command.node);
    if (!is_grouped &&
        !spl2::is_any_of<spl2::EvalCommand, spl2::EventstatsCommand, spl2::StreamstatsCommand>(
            command) &&
        (fields == nullptr || !fields->remove))
      return false;
  }
  return true;
}

}  // namespace

void plan_late_fields(Plan& plan, const QueryOptions& options, const PlanContext& context) {
  if (!plan.scan.all_fields || plan.sources.empty() || context.reads_view ||
      !base::is_enabled(base::Shortcut::kLateFields) ||
      std::ranges::any_of(plan.sources, &spl2::SourceName::cte) ||
      std::ranges::any_of(plan.commands, rereads, &PlannedCommand::command))
    return;
  FieldSet early = FieldSet::of({event::kTime});
  const spl2::Command* transaction = nullptr;
  std::size_t end = 0;
  for (; end < plan.commands.size(); ++end) {
    const spl2::Command& command = plan.commands[end].command;
    FieldSet touched = fields_before(command, FieldSet());
    if (!add_changed_fields(command, context.cte, touched) || touched.is_unbounded() ||
        std::ranges::any_of(stored_patterns(touched), needs_whole_events) ||
        (transaction != nullptr && !keeps_columns_of(*transaction, command)))
      break;
    if (spl2::arguments_of<spl2::TransactionCommand>(command) != nullptr) transaction = &command;
    early.add(touched);
  }
  // A subsearch would lose the filter that its `join` gives to the workers.
  const bool filters_late =
      options.newest_first && context.default_sources.empty() && end == plan.commands.size() &&
      std::ranges::any_of(std::span(plan.commands).subspan(plan.whole_filters), is_filter,
                          &PlannedCommand::command);
  if (end <= plan.transforms && !filters_late) return;
  // Hints and `dedup` look at the fields of later commands as they leave the scan.
  for (const PlannedCommand& planned : std::span(plan.commands).subspan(end)) {
    const FieldSet read = fields_before(planned.command, FieldSet());
    for (const std::string& name : read.names()) early.add(name);
  }
  const auto operators = std::span(plan.commands).first(end).subspan(plan.transforms);
  plan.late_end = end;
  plan.scan.late = {
      .early = stored_patterns(early),
      .by_reference = options.newest_first && !plan.scan.limit && lets_few_rows_out(operators)};
  base::note_taken(base::Shortcut::kLateFields);
}

std::optional<std::size_t> command_to_survey(const spl2::Pipeline& pipeline,
                                             const std::vector<spl2::SourceName>& sources) {
  const auto next = std::ranges::find_if_not(pipeline.commands, is_transform);
  const auto* deferred =
      next == pipeline.commands.end() ? nullptr : std::get_if<spl2::DeferredCommand>(&next->node);
  if (deferred == nullptr || !deferred->needs.columns || deferred->needs.times ||
      deferred->needs.searched || !ignores_other_columns(*deferred->sample) ||
      surveyed_fields(*deferred).is_unbounded() || !base::is_enabled(base::Shortcut::kLateFields) ||
      std::ranges::any_of(sources, &spl2::SourceName::cte))
    return std::nullopt;
  return static_cast<std::size_t>(next - pipeline.commands.begin());
}

FieldSet surveyed_fields(const spl2::DeferredCommand& command) {
  FieldSet fields;
  for (const std::string& pattern : command.needs.patterns) fields.add_pattern(pattern);
  return fields;
}

}  // namespace lynxdb::query
