#include "server/views/view_grace.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "data/event/json_writer.h"
#include "platform/retention/history.h"
#include "platform/retention/period.h"
#include "server/definitions/definition_routes.h"
#include "server/views/view_changes.h"
#include "services/auth/caller.h"
#include "services/catalog/kinds/retired_views.h"
#include "services/catalog/kinds/view.h"
#include "services/queries/materialized.h"
#include "storage/backup/restore.h"

namespace lynxdb::server {
namespace {

std::string retired_view_json(const metadata::View& view, const metadata::ViewRetirement& retired,
                              std::int64_t now_ns) {
  std::uint64_t rows = 0;
  for (const metadata::ViewPart& part : view.serving().parts) rows += part.rows;
  const std::int64_t until_ns =
      retired.until_ns != 0
          ? retired.until_ns
          : retention::grace_end_ns(now_ns, std::chrono::nanoseconds(retired.grace_ns));
  event::JsonObject out;
  out.member("name", view.defined_name()).member("id", view.name);
  out.member("status", std::string_view(retired.definition.empty() ? "shrunk" : "dropped"));
  out.member("delete_at", event::ValueView::timestamp(until_ns)).member("rows", rows);
  out.member("max_groups", view.groups_max)
      .member("query", views::StoredQuery::of(view.current.queries.back()).text);
  const std::string period =
      retention::period_text(std::chrono::duration_cast<std::chrono::seconds>(
          std::chrono::nanoseconds(view.retention_ns)));
  out.member("retention",
             view.retention_ns == 0 ? event::ValueView() : event::ValueView::string(period));
  out.member("error",
             view.error.empty() ? event::ValueView() : event::ValueView::string(view.error));
  return out.finish();
}

// Whether it stores buckets that its retention hides, and has yet to delete them.
bool keeps_expired_buckets(const metadata::View& view, std::int64_t now_ns) {
  return view.retention_ns != 0 && view.keep_until_ns > now_ns &&
         std::ranges::any_of(view.serving().parts, [&](const metadata::ViewPart& part) {
           return part.first_bucket_ns < now_ns - view.retention_ns;
         });
}

Error no_view_grace(std::string message) {
  return {ErrorCode::kNotFound, std::move(message),
          "its grace period may be over; see `lynxdb mv pending`. To undo a shrink, restore the "
          "old --max-groups, --retention or query"};
}

Result<std::vector<metadata::RecordChange>> end_view_grace(const metadata::State& state,
                                                           const std::string& name,
                                                           std::int64_t now_ns,
                                                           std::vector<std::string>& notes) {
  if (backup::is_expiry_paused(state))
    return Error{ErrorCode::kConflict, "nothing is deleted while a restore is unfinished",
                 "run `lynxdb restore --finish` first"};
  std::vector<metadata::RecordChange> changes;
  // By name, so that an unreadable record can be deleted too.
  for (const metadata::RecordPtr& record : state.records.list(metadata::kRetiredViewKind)) {
    if (!record->name.starts_with(name + ".")) continue;
    changes.push_back({.action = metadata::RecordChange::Action::kDelete,
                       .record = {.kind = record->kind, .name = record->name}});
    notes.push_back(fmt::format("the kept history '{}' is deleted now, for good", record->name));
  }
  if (const auto record = state.records.find(metadata::kViewStateKind, name)) {
    metadata::View view = TRY(metadata::decode_view(*record));
    if (std::exchange(view.keep_until_ns, 0) > now_ns) {
      changes.push_back(put_view(view));
      notes.push_back(fmt::format("view '{}' deletes the buckets beyond its retention now", name));
    }
  }
  if (changes.empty()) return no_view_grace(fmt::format("no history of view '{}' is kept", name));
  return changes;
}

void audit_skipped_view_grace(const Api& api, const Request& request, const std::string& name) {
  const std::string target = fmt::format("view '{}'", name);
  if (request.caller == nullptr)
    api.log(base::Severity::kInfo,
            fmt::format("definitions: skip-grace {} from {}", target, request.client));
  else
    request.caller->audit_change(
        "definition",
        {.fields = {{"change", "skip-grace"}, {"target", target}, {"request_id", request.id}}});
}

}  // namespace

std::vector<std::string> report_retired_views(const Api& api, const Request& request) {
  std::vector<std::string> items;
  const metadata::StatePtr state = current_views(api);
  const std::int64_t now_ns = api.clock.wall_ns();
  std::vector<metadata::View> kept = metadata::retired_views(state->records);
  // After a lowered retention, the view itself holds the history.
  for (const metadata::RecordPtr& record : state->records.list(metadata::kViewStateKind)) {
    Result<metadata::View> view = metadata::decode_view(*record);
    if (!view || !keeps_expired_buckets(*view, now_ns)) continue;
    view->retired = {.until_ns = view->keep_until_ns};
    kept.push_back(*std::move(view));
  }
  for (const metadata::View& view : kept) {
    const auto layout = views::make_layout(view.current.queries);
    if (view.retired && layout && queries::may_read_view(request.caller.get(), view, **layout))
      items.push_back(retired_view_json(view, *view.retired, now_ns));
  }
  return items;
}

Result<catalog::Plan> undrop_view(Api& api, const Request& request, const std::string& name,
                                  catalog::Edit edit) {
  const auto dropped = catalog::find_dropped_view(current_views(api)->records, name);
  if (!dropped || !dropped->retired)
    return no_view_grace(fmt::format("no drop of view '{}' can be undone", name));
  edit.puts = {{&catalog::kViewKind, name, dropped->retired->definition}};
  edit.undrops = true;
  return api.definitions->change(request, std::move(edit));
}

Result<catalog::Plan> skip_view_grace(Api& api, const Request& request, const std::string& name,
                                      const catalog::Edit& edit) {
  constexpr int kAttemptsMax = 16;
  for (int attempt = 1;; ++attempt) {
    catalog::Plan plan;
    plan.changes.push_back({.kind = &catalog::kViewKind, .name = name});
    plan.is_destructive = true;
    auto changes = TRY(end_view_grace(*current_views(api), name, api.clock.wall_ns(), plan.notes));
    plan.is_stale = edit.precondition && !edit.precondition(plan);
    if (plan.is_stale || edit.dry_run) return plan;
    const auto stored = metadata::change_records(*api.metadata, std::move(changes));
    if (stored) {
      audit_skipped_view_grace(api, request, name);
      return plan;
    }
    if (stored.error().code != ErrorCode::kConflict || attempt == kAttemptsMax)
      return stored.error();
  }
}

}  // namespace lynxdb::server
