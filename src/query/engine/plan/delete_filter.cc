#include "query/engine/plan/delete_filter.h"

#include <fmt/format.h>

#include <utility>
#include <variant>

#include "data/event/common_fields.h"
#include "query/engine/engine.h"
#include "query/engine/plan/attached_values.h"
#include "query/engine/plan/plan.h"
#include "query/engine/plan/scan_filters.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/run/shard_text.h"
#include "query/engine/transforms/transforms.h"
#include "query/spl2/printer.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {
namespace {

Error invalid_delete_filter(std::string message, std::string advice) {
  return Error{ErrorCode::kInvalidArgument, std::move(message), std::move(advice)};
}

Error delete_filter_not_fixed() {
  return invalid_delete_filter("a delete cannot use subsearches, lookups or random values",
                               "list the values instead, as in user_id IN (42, 43)");
}

// scan_filters() skips what it cannot compile, which here would delete too much.
Result<> check_delete_command(const spl2::Command& command, std::int64_t now_ns) {
  if (!spl2::subsearches_of(command).empty()) return delete_filter_not_fixed();
  if (std::holds_alternative<spl2::SearchCommand>(command.node)) return {};
  if (const auto* regex = std::get_if<spl2::RegexCommand>(&command.node)) {
    TRY(make_regex(*regex));
    return {};
  }
  const auto* where = std::get_if<spl2::WhereCommand>(&command.node);
  if (where == nullptr)
    return invalid_delete_filter("a delete takes only search, where and regex",
                                 "use a filter such as 'user_id=42'");
  if (!is_filter(command)) return delete_filter_not_fixed();
  if (has_all_parts_as_filters(*where->expr, now_ns)) return {};
  return invalid_delete_filter("each condition of a delete must be valid and name a field",
                               "try the filter as a query; '*' matches all events");
}

Result<> check_delete_query(const spl2::Query& query, std::int64_t now_ns) {
  if (!query.ctes.empty() || stored_scans(query) > 1) return delete_filter_not_fixed();
  for (const spl2::Command& command : query.main->commands)
    TRY(check_delete_command(command, now_ns));
  return {};
}

// Runs a filter with `_error`, `_service` and `_message` as ordinary fields.
TransformPtr on_own_fields(const TransformPtr& keep) {
  return make_transform([keep](event::EventBatch batch) {
    for (const std::string_view name : event::kComputedFields)
      batch.set(name, batch.column_or_nulls(name), true);
    return keep->apply(std::move(batch));
  });
}

}  // namespace

Result<std::string> print_delete_filter(const spl2::Query& query, const std::string& index,
                                        base::FeatureLevel level, std::int64_t now_ns) {
  TRY(check_delete_query(query, now_ns));
  for (const spl2::SourceName& source : query.main->sources)
    if (source.glob || source.name != index)
      return invalid_delete_filter("the filter names an index other than '" + index + "'",
                                   "a delete applies to one index; leave it out of the filter");
  spl2::Pipeline pipeline;
  pipeline.commands = query.main->commands;
  std::string text = pipeline.commands.empty() ? "| search *" : spl2::to_text(pipeline);
  const Result<spl2::Query> again = read_shard_text(text, level);
  if (!again || (!pipeline.commands.empty() && spl2::to_text(*again->main) != text))
    return invalid_delete_filter("this filter cannot be stored", "write it in a simpler way");
  if (again->needs > level)
    return invalid_delete_filter(
        fmt::format("this filter needs feature level {}", base::number_of(again->needs)),
        "upgrade all nodes first");
  TRY(plan_delete_filter(text, level, now_ns));
  return text;
}

Result<ScanRequest> plan_delete_filter(const std::string& text, base::FeatureLevel level,
                                       std::int64_t now_ns) {
  const spl2::Query query = TRY(read_shard_text(text, level));
  TRY(check_delete_query(query, now_ns));
  Plan plan;
  for (const spl2::Command& command : query.main->commands)
    plan.commands.push_back({.command = command});
  plan.scan = scan_request(plan.commands, FieldSet(), now_ns);
  plan.scan.level = level;
  request_attached_values(plan, /*is_needed_behind=*/false);
  if (spl2::StoredRules(level).delete_computes_fields()) return std::move(plan.scan);
  // An older delete must not take more events than it did.
  for (ScanFilter& filter : plan.scan.filters)
    if (!event::computed_field_in(filter.text).empty())
      filter = {.fields = filter.fields, .keep = on_own_fields(filter.keep), .text = filter.text};
  return std::move(plan.scan);
}

}  // namespace lynxdb::query
