#include "services/queries/materialized.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/views/matching.h"
#include "services/auth/caller.h"

namespace lynxdb::queries {
namespace {

metadata::RecordPtr view_record(const QueryView& events, std::string_view name) {
  if (events.state() == nullptr) return nullptr;
  return events.state()->records.find(metadata::kViewStateKind,
                                      metadata::unqualified_view_name(name));
}

}  // namespace

bool is_view_name(const QueryView& events, std::string_view name) {
  return view_record(events, name) != nullptr;
}

// A pattern is tested as if it were a name: a grant that matches `app-*` matches all that it does.
bool may_read_view(const auth::Caller* caller, const metadata::View& view,
                   const views::Layout& layout) {
  return caller == nullptr || (view.is_shared && !view.retired && !caller->only_audits()) ||
         std::ranges::all_of(layout.inputs, [&](const spl2::SourceName& input) {
           return caller->sees(input.name) && caller->sees_whole(input.name);
         });
}

Result<std::optional<Materialized>> find_materialized(const QueryView& events,
                                                      const std::vector<spl2::SourceName>& names) {
  for (const spl2::SourceName& name : names) {
    if (name.glob || name.cte) continue;
    const metadata::RecordPtr record = view_record(events, name.name);
    if (record == nullptr) continue;
    metadata::View view = TRY(metadata::decode_view(*record));
    views::LayoutPtr layout = TRY(views::make_layout(view.serving().queries));
    if (!may_read_view(events.caller(), view, *layout))
      return events.caller()->refuse_always(
          {ErrorCode::kForbidden,
           fmt::format("view '{}' counts events that you may not read in full", view.name),
           "an administrator can share it"});
    if (names.size() > 1)
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("view '{}' cannot be read together with other sources", view.name),
                   "combine them with append"};
    return std::optional(Materialized{std::move(view), std::move(layout)});
  }
  return std::optional<Materialized>();
}

Error cannot_follow(const metadata::View& view) {
  return {ErrorCode::kInvalidArgument,
          fmt::format("'{}' is a view, and has no events to follow", view.name),
          "tail its index instead, or end an alert rule's query with stats"};
}

std::string view_hint(const QueryView& events, const spl2::Query& query) {
  if (events.state() == nullptr) return {};
  for (const auto& record : events.state()->records.list(metadata::kViewStateKind)) {
    const Result<metadata::View> view = metadata::decode_view(*record);
    if (!view || view->paused_ns != 0) continue;
    const auto layout = views::make_layout(view->serving().queries);
    if (layout && may_read_view(events.caller(), *view, **layout) &&
        views::can_answer(**layout, *query.main))
      return fmt::format("view '{0}' can answer this faster: start with FROM {0}", view->name);
  }
  return {};
}

}  // namespace lynxdb::queries
