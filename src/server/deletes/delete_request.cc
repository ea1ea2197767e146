#include "server/deletes/delete_request.h"

#include <algorithm>
#include <array>
#include <limits>
#include <memory>
#include <utility>

#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "data/event/time/time_zone.h"
#include "platform/base/index_name.h"
#include "platform/base/runtime.h"
#include "query/engine/parse_query.h"
#include "query/engine/plan/delete_filter.h"
#include "query/engine/run/shard_text.h"
#include "server/deletes/delete_json.h"
#include "server/deletes/delete_views.h"
#include "server/query/query_request.h"
#include "services/alerts/message_template.h"
#include "services/auth/audit_log.h"
#include "services/deletes/erased_values.h"
#include "services/deletes/eraser.h"
#include "services/queries/cut_values.h"
#include "services/queries/materialized.h"
#include "services/queries/query_result.h"

namespace lynxdb::server {
namespace {

constexpr std::size_t kDeleteSampleValueBytes = 1000;
constexpr std::chrono::seconds kDeleteEstimateTime{30};

Result<> set_delete_member(const event::JsonMember& member, DeleteRequest& out) {
  if (member.json == "null") return {};
  if (member.name == "dry_run" || member.name == "now") {
    if (member.json != "true" && member.json != "false") return member.must_be("true or false");
    (member.name == "now" ? out.is_immediate : out.is_dry_run) = member.json == "true";
    return {};
  }
  TRY(member.string());
  if (member.name == "dialect") out.dialect = TRY(read_dialect(member.value.as_string()));
  // An unset variable in a script must not widen the range to all time.
  if (member.value.as_string().empty() && (member.name == "from" || member.name == "to"))
    return Error{ErrorCode::kInvalidArgument, member.name + " is empty", "give a time or omit it"};
  for (const auto& [name, target] :
       {std::pair("index", &out.index), std::pair("filter", &out.filter),
        std::pair("from", &out.from), std::pair("to", &out.to), std::pair("tz", &out.zone)})
    if (member.name == name) *target = member.value.as_string();
  return {};
}

Result<> check_delete_index(queries::QueryContext& context, const std::string& index,
                            const metadata::State& state) {
  const std::vector<std::string> visible = TRY(context.view())->indexes();
  // A dropped index is not visible, but its segments are still there.
  if (state.segments.indexes().contains(index) || std::ranges::count(visible, index) > 0) return {};
  return Error{ErrorCode::kNotFound, "there is no index '" + index + "'",
               "list them with `lynxdb indexes`"};
}

// Runs the stored text, so that the preview shows what reads will hide.
Result<std::unique_ptr<query::RunningQuery>> start_over_matches(
    queries::QueryContext& context, const metadata::DeleteFilter& filter, std::string_view command,
    const std::vector<std::string>& indexes) {
  spl2::Query query =
      TRY(query::read_shard_text(filter.text + " | " + std::string(command), filter.level));
  auto pipeline = std::make_shared<spl2::Pipeline>(*query.main);
  pipeline->sources.clear();
  const queries::QueryView* events = TRY(context.view());
  // A pattern never means a materialised view of the same name.
  for (const std::string& index : indexes)
    pipeline->sources.push_back({.name = index, .glob = is_view_name(*events, index), .span = {}});
  query.main = std::move(pipeline);
  queries::TimeBounds bounds;
  if (filter.from_ns != std::numeric_limits<std::int64_t>::min()) bounds.from_ns = filter.from_ns;
  if (filter.to_ns != std::numeric_limits<std::int64_t>::max()) bounds.to_ns = filter.to_ns;
  auto running = context.start(std::make_shared<const spl2::Query>(std::move(query)), bounds);
  if (!running) running.error().span.reset();  // It is not the client's text.
  return running;
}

Result<std::string> count_in_other_indexes(queries::QueryContext& context,
                                           const metadata::DeleteFilter& filter) {
  std::vector<std::string> others = TRY(context.view())->indexes();
  std::erase_if(others, [&](const std::string& index) {
    return index == filter.index || index == auth::kAuditIndex || index == auth::kUsageIndex;
  });
  if (others.empty()) return std::string("[]");
  const auto running = TRY(
      start_over_matches(context, filter, "stats count by _index | sort -count, _index", others));
  std::string json;
  event::JsonWriter out(json);
  out.begin_array();
  while (const std::optional<event::EventBatch> batch = TRY(running->next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      out.begin_object().member("index", (*batch->find(event::kIndex))->view(row));
      out.member("matched_events", (*batch->find("count"))->view(row)).end_object();
    }
  }
  out.end_array();
  return json;
}

void write_hidden_sample(event::JsonWriter& out, const std::string& index,
                         const deletes::HiddenMatches::Sample& sample) {
  out.begin_object().member(event::kTime, event::ValueView::timestamp(sample.time_ns));
  out.member(event::kRaw, alerts::shortened(sample.raw, kDeleteSampleValueBytes));
  out.member(event::kIndex, index).member("_hidden", sample.reason).end_object();
}

void write_rewrite_estimate(event::JsonWriter& out, std::uint64_t visible_events,
                            const deletes::RewriteEstimate& estimate) {
  const deletes::HiddenMatches& hidden = estimate.hidden;
  out.member("matched_events", visible_events + hidden.total());
  out.name("hidden_events").begin_object().member("dropped", hidden.dropped);
  out.member("expired", hidden.expired).member("deleted", hidden.deleted).end_object();
  out.member("segments_to_rewrite", estimate.segments).member("bytes_to_rewrite", estimate.bytes);
  if (estimate.unchecked_segments > 0) out.member("segments_to_check", estimate.unchecked_segments);
}

}  // namespace

Result<DeleteRequest> read_delete_request(std::string_view body) {
  constexpr auto kMembers = std::to_array<std::string_view>(
      {"index", "filter", "from", "to", "tz", "dialect", "dry_run", "now"});
  const auto members = TRY(event::read_known_members(body, kMembers));
  DeleteRequest request;
  for (const event::JsonMember& member : members) TRY(set_delete_member(member, request));
  if (request.dialect == spl2::Dialect::kLogql)
    return Error{ErrorCode::kInvalidArgument, "the filter of a delete cannot be LogQL",
                 "write it in SPL2, where labels are fields: app=web \"text\""};
  if (!base::is_index_name(request.index))
    return Error{ErrorCode::kInvalidArgument, "a delete needs the name of one index",
                 "patterns are not allowed; list the names with `lynxdb indexes`"};
  if (request.index == auth::kAuditIndex)
    return Error{ErrorCode::kInvalidArgument, "events of the audit log cannot be deleted",
                 "set indexes._audit.retention in the configuration file"};
  if (request.index == auth::kUsageIndex)
    return Error{ErrorCode::kInvalidArgument, "_usage shows counters, which cannot be deleted"};
  if (request.filter.find_first_not_of(" \t\r\n") == std::string::npos)
    return Error{ErrorCode::kInvalidArgument, "the filter is missing",
                 "use a filter such as 'user_id=42', or '*' for all events"};
  if (!request.zone.empty()) TRY(event::TimeZone::named(request.zone));
  return request;
}

std::variant<metadata::DeleteFilter, ApiError> fix_delete_filter(queries::QueryContext& context,
                                                                 const DeleteRequest& request,
                                                                 const metadata::State& state) {
  context.set_partial_results(false);
  context.set_cache_use(query::CacheUse::kOff);  // Its key would hold the filter.
  spl2::ParseOptions options = context.parse_options(request.zone);
  options.dialect = request.dialect;
  auto parsed = query::parse_query(request.filter, options);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return parse_failure(request.filter, *errors);
  auto& query = std::get<spl2::Query>(parsed);
  if (context.vet(request.filter, options, query) == auth::Trust::kOther)
    return api_error({ErrorCode::kForbidden,
                      "the filter depends on a stored text that someone with other rights wrote",
                      "write out the conditions of its macros, event types and tags"});
  // What is left of a filter that is only a comment, or a macro that expands to nothing.
  if (query.main->commands.empty())
    return query_error({ErrorCode::kInvalidArgument, "the filter has no condition",
                        "use '*' to delete all events"});
  const Result<std::string> text =
      query::print_delete_filter(query, request.index, options.level, context.now_ns());
  if (!text) return query_error(text.error());
  if (text->size() > metadata::kDeleteFilterBytesMax)
    return query_error({ErrorCode::kInvalidArgument, "the filter is longer than 32 KB",
                        "split it into several deletes"});
  const Result<queries::TimeBounds> bounds =
      context.time_bounds(request.from, request.to, request.zone);
  if (!bounds) return api_error(bounds.error());
  if (const Result<> found = check_delete_index(context, request.index, state); !found)
    return api_error(found.error());
  metadata::DeleteFilter filter{
      .index = request.index, .text = *text, .level = options.level, .now_ns = context.now_ns()};
  filter.from_ns = bounds->from_ns.value_or(filter.from_ns);
  filter.to_ns = bounds->to_ns.value_or(filter.to_ns);
  if (const auto values = deletes::ErasedValues::of_filter(filter); !values)
    return query_error(values.error());
  return filter;
}

Result<std::uint64_t> count_delete_matches(queries::QueryContext& context,
                                           const metadata::DeleteFilter& filter) {
  const auto running = TRY(start_over_matches(context, filter, "stats count", {filter.index}));
  std::uint64_t count = 0;
  while (const std::optional<event::EventBatch> batch = TRY(running->next()))
    count = static_cast<std::uint64_t>(batch->fields().front().column->view(0).as_int());
  context.finished(*running);
  return count;
}

// A read that the deadline interrupts fails as unavailable.
bool ran_out_of_time(const queries::QueryContext& context, const Error& error) {
  return error.code == ErrorCode::kTimeout || context.is_overdue();
}

// Trouble in another index must not stop the delete.
std::string matches_in_other_indexes(queries::QueryContext& context,
                                     const metadata::DeleteFilter& filter) {
  Result<std::string> counts = count_in_other_indexes(context, filter);
  return counts ? *std::move(counts) : "null";
}

Result<std::string> preview_delete(queries::QueryContext& context,
                                   const metadata::DeleteFilter& filter,
                                   const deletes::Eraser& eraser, const metadata::State& state,
                                   const auth::Caller* caller) {
  event::JsonObject out;
  out.member("dry_run", true).member("index", filter.index);
  write_delete_filter(out, filter);
  Result<std::uint64_t> visible = count_delete_matches(context, filter);
  if (!visible && ran_out_of_time(context, visible.error()))
    visible.error().suggestion =
        "preview a shorter time range; the delete itself (--yes) does not need the count";
  if (!visible) return visible.error();

  const auto samples = TRY(start_over_matches(context, filter, "head 5", {filter.index}));
  out.name("samples").begin_array();
  while (const std::optional<event::EventBatch> batch = TRY(samples->next())) {
    context.count_returned(batch->rows());
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      const event::EventBatch sample =
          queries::cut_values(batch->slice(row, 1), kDeleteSampleValueBytes);
      const std::string line = TRY(queries::rows_json({&sample, 1}));
      out.raw(std::string_view(line).substr(0, line.size() - 1));
    }
  }
  const auto until = base::steady_now() + kDeleteEstimateTime;
  const deletes::RewriteEstimate estimate = TRY(eraser.estimate(
      filter, [&] { return context.cancelled() && !context.is_overdue(); },
      [&] { return context.is_overdue() || base::steady_now() >= until; }));
  for (const deletes::HiddenMatches::Sample& sample : estimate.hidden.samples)
    write_hidden_sample(out, filter.index, sample);
  out.end_array();
  write_rewrite_estimate(out, *visible, estimate);
  out.name("hints").begin_array();
  if (estimate.unchecked_segments > 0)
    out.string("there was no time to check " + std::to_string(estimate.unchecked_segments) +
               " of the segments: they may need no rewrite, or hold more matches that queries do "
               "not show");
  for (const std::string& hint : samples->hints()) out.string(hint);
  out.end_array().name("other_indexes").raw(matches_in_other_indexes(context, filter));
  write_affected_views(out, state.records, caller, filter);
  return out.finish();
}

}  // namespace lynxdb::server
