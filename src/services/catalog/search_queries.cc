#include "services/catalog/search_queries.h"

#include <fmt/format.h>

#include <optional>
#include <utility>
#include <variant>

#include "platform/base/stop_scope.h"
#include "query/engine/parse_query.h"
#include "query/spl2/traits.h"
#include "services/catalog/kinds/macros.h"
#include "services/catalog/kinds/receiver.h"
#include "services/catalog/kinds/search.h"
#include "services/catalog/search_schedule.h"
#include "services/catalog/search_shelf.h"
#include "services/notify/encoders/encoder.h"
#include "services/notify/receiver_names.h"

namespace lynxdb::catalog {
namespace {

// With the macros and searches that the editor has after the change, those of its audience first.
spl2::ParseOptions search_parse_options(const metadata::State& after, const Edit& request) {
  auth::Visibility visibility = auth::Visibility::unrestricted();
  if (request.editor != nullptr) visibility = static_cast<const auth::Visibility&>(*request.editor);
  visibility.audiences.insert(visibility.audiences.begin(), request.audience);
  spl2::ParseOptions options;
  options.definitions = visible_query_definitions(after.records, visibility);
  options.saved_search = [&after,
                          visibility](std::string_view name) -> std::optional<spl2::SavedText> {
    const auto search = search_named(after, visibility, name);
    if (!search) return std::nullopt;
    return spl2::SavedText{search->query,
                           spl2::dialect_named(search->dialect).value_or(spl2::Dialect::kLynx)};
  };
  return options;
}

// `query` is null if it is invalid.
Result<> check_scheduling(const metadata::State& after, const Edit& request,
                          const config::AlertsConfig& alerts, const Schedule& schedule,
                          const spl2::Query* query) {
  if (schedule.cron.empty()) return {};
  if (after.feature_level < base::FeatureLevel::kLevel11)
    return Error{ErrorCode::kConflict, "schedules need feature level 11",
                 "finish the upgrade first"};
  if (request.editor != nullptr &&
      !request.editor->may_change(request.audience, auth::Permission::kAlerts))
    return Error{ErrorCode::kForbidden, "you may not save a search that has a schedule",
                 "use a key with the scope alerts, or a role that can alert in this team"};
  const std::vector<config::ReceiverConfig> receivers = all_receivers(after.records, alerts);
  for (const std::string& name : schedule.notify) {
    const auto found = notify::find_receiver(receivers, request.audience, name);
    if (!found)
      return Error{ErrorCode::kInvalidArgument, found.error().message, found.error().suggestion};
    if (!notify::takes_reports((*found)->type))
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("the receiver '{}' takes no reports", name),
                   "name one for email, a chat or a webhook"};
  }
  if (query == nullptr) return {};
  const spl2::Command* const write = spl2::first_write(*query);
  if (write == nullptr && schedule.notify.empty())
    return Error{ErrorCode::kInvalidArgument, "its schedule would have no effect",
                 "name a receiver to notify, or end the query with outputlookup or collect"};
  if (write == nullptr || !request.check_scheduled_write) return {};
  return request.check_scheduled_write();
}

}  // namespace

// A search outlives the macros and searches that it calls. Refusing it would let anyone's broken
// search stop the apply of a whole export.
Result<> check_search_queries(const metadata::State& state, const Edit& request,
                              const std::vector<metadata::RecordChange>& records,
                              const config::AlertsConfig& alerts, Plan& plan) {
  if (request.handover != Edit::Handover::kNone && request.handover != Edit::Handover::kAdopt)
    return {};
  std::vector<std::pair<metadata::SavedSearch, Schedule>> searches;
  for (const Change& change : plan.changes)
    if (change.kind->name == kSearchKind.name &&
        (change.action == Change::Action::kCreate || change.action == Change::Action::kUpdate))
      searches.emplace_back(TRY(saved_search_of(change, request.audience)),
                            schedule_of(change.text));
  if (searches.empty()) return {};
  const metadata::State after = TRY(apply_command(state, metadata::ChangeRecords{records}));
  spl2::ParseOptions options = search_parse_options(after, request);
  for (const auto& [search, schedule] : searches) {
    if (base::must_stop()) return abandoned_request();
    options.dialect = spl2::dialect_named(search.dialect).value_or(spl2::Dialect::kLynx);
    const auto parsed = query::parse_query(search.query, options);
    if (Result<> allowed =
            check_scheduling(after, request, alerts, schedule, std::get_if<spl2::Query>(&parsed));
        !allowed)
      return std::move(allowed).error().in(fmt::format("savedsearch '{}'", search.name));
    if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed)) {
      plan.warnings.push_back(fmt::format("savedsearch '{}' has an invalid query: {}", search.name,
                                          errors->front().message));
      continue;
    }
    const spl2::Command* const write = spl2::first_write(std::get<spl2::Query>(parsed));
    if (write == nullptr || !request.check_write) continue;
    if (Result<> allowed = request.check_write(*write); !allowed)
      return std::move(allowed).error().in(fmt::format("savedsearch '{}'", search.name));
  }
  return {};
}

}  // namespace lynxdb::catalog
