// context reads three times: the matches; times and origins around them; and whole events only
// where neighbours are.
#include <utility>

#include "query/engine/operators/operators.h"
#include "query/engine/plan/scan_filters.h"
#include "query/engine/run/command_compiler.h"
#include "query/engine/run/rereading.h"
#include "query/engine/transforms/transforms.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

// Searches that all events of the matches' origins pass, and that other nodes can run, too.
std::vector<spl2::Command> origin_searches(const EventBatch& matches,
                                           const std::vector<std::string>& by) {
  constexpr std::size_t kValuesMax = 100;
  std::vector<spl2::Command> searches;
  for (const std::string& field : by) {
    const event::ColumnPtr column = event::flatten(resolve_field(matches, field));
    if (column->kind() != event::Kind::kString || column->has_nulls() ||
        event::alias_target(field).value_or(field) == event::kIndex)
      continue;
    const std::set<std::string> values(column->string_values().begin(),
                                       column->string_values().end());
    if (values.size() > kValuesMax) continue;
    spl2::SearchExpr search{.kind = spl2::SearchKind::kIn, .field = field};
    for (const std::string& value : values) search.values.push_back({{value}, value, true});
    searches.push_back(
        {spl2::SearchCommand{std::make_shared<const spl2::SearchExpr>(std::move(search))},
         "search"});
  }
  return searches;
}

Result<EventBatch> newest_matches(const Rereading& parts, const FieldSet& needed) {
  Reading reading{parts.before.commands, parts.before.range, needed};
  if (!parts.options.newest_first)
    reading.commands.push_back({spl2::SortCommand{{{"_time", true, {}}}}, "sort"});
  reading.commands.push_back({spl2::HeadCommand{kContextMatchesMax + 1}, "head"});
  const OperatorPtr rows = TRY(parts.open(reading));
  std::vector<EventBatch> batches;
  while (const std::optional<EventBatch> batch = TRY(rows->next()))
    batches.push_back(event::compact(*batch));
  EventBatch matches = event::concat(batches);
  if (matches.rows() <= kContextMatchesMax) return matches;
  parts.execution.hints.add("context shows the newest 1,000 matches; there are more");
  return matches.slice(0, kContextMatchesMax);
}

OperatorPtr read_stretches(const Rereading& parts, const Neighbourhoods& around, Reading reading) {
  // A store skips what is outside a stretch; a file is read whole for each.
  constexpr std::size_t kStoreReadingsMax = 32;
  std::vector<OpenPipeline> readings;
  for (const Stretch& stretch :
       around.stretches(parts.options.newest_first ? kStoreReadingsMax : 1)) {
    reading.range = stretch;
    readings.emplace_back(std::bind_front(parts.open, reading));
  }
  return make_multisearch(std::move(readings), parts.execution);
}

}  // namespace

Result<OperatorPtr> open_rereading(const spl2::ContextCommand& command, const Rereading& parts) {
  const FieldSet place = fields_before({command, "context"}, FieldSet());
  const EventBatch matches = TRY(newest_matches(parts, place));
  if (matches.rows() == 0) return make_multisearch({}, parts.execution);
  const auto around = std::make_shared<Neighbourhoods>(command);
  around->add_matches(matches);

  Reading reading{origin_searches(matches, command.by), {}, place};
  OperatorPtr rows = read_stretches(parts, *around, reading);
  while (const std::optional<EventBatch> batch = TRY(rows->next())) around->add_events(*batch);
  around->narrow();

  reading.filter = {.fields = stored_list(place), .keep = around, .text = "context"};
  reading.needed = parts.before.needed;
  std::vector<TransformPtr> filters = {
      make_time_range(parts.before.range.from_ns, parts.before.range.to_ns)};
  CompileContext context;
  context.now_ns = parts.options.now_ns;
  for (const spl2::Command& filter : parts.before.commands) {
    filters.push_back(TRY(compile_transform(filter, context)));
    reading.needed = fields_before(filter, std::move(reading.needed));
  }
  rows =
      make_transform_operator(read_stretches(parts, *around, reading), {around}, parts.execution);
  if (!parts.options.newest_first)
    rows = make_sort(std::move(rows), {{"_time", true, {}}}, std::nullopt, parts.execution,
                     Ties::kReversed);
  return make_context(std::move(rows), std::move(filters), command, parts.execution);
}

}  // namespace lynxdb::query
