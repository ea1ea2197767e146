#include "services/catalog/search_queries.h"

#include <fmt/format.h>

#include <optional>
#include <utility>
#include <variant>

#include "consensus/metadata/views.h"
#include "platform/base/json.h"
#include "platform/base/stop_scope.h"
#include "query/engine/parse_query.h"
#include "query/engine/plan/plan.h"
#include "query/spl2/traits.h"
#include "services/auth/reads.h"
#include "services/catalog/kinds/macros.h"
#include "services/catalog/kinds/receiver.h"
#include "services/catalog/kinds/role.h"
#include "services/catalog/kinds/search.h"
#include "services/catalog/kinds/view.h"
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
                          const std::string& ownership, const spl2::Query* query) {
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
  const std::string reads =
      TRY(auth::rule_reads(request.audience, auth::decode_ownership(ownership),
                           auth::read_roles(after.records, read_role)));
  TRY(check_indexes_read(*query, after.records, request.audience, reads));
  const spl2::Command* const write = spl2::first_write(*query);
  if (write == nullptr && schedule.notify.empty())
    return Error{ErrorCode::kInvalidArgument, "its schedule would have no effect",
                 "name a receiver to notify, or end the query with outputlookup or collect"};
  if (write == nullptr || !request.check_scheduled_write) return {};
  return request.check_scheduled_write();
}

}  // namespace

Result<> check_indexes_read(const spl2::Query& query, const metadata::Records& records,
                            const std::string& audience, std::string_view reads) {
  std::vector<std::string> patterns = base::Json(audience)["indexes"].texts();  // Of a bound key.
  for (const auth::Role& grant : auth::decode_reads(reads).value_or(std::vector<auth::Role>())) {
    if (grant.indexes.empty()) return {};
    patterns.append_range(grant.indexes);
  }
  // A subsearch without FROM reads what the pipeline around it does.
  const auto check = [&](this auto& self, const spl2::Pipeline& part, bool inherits) -> Result<> {
    const std::vector<spl2::SourceName> sources = query::sources_of(part, {});
    // Who may read a view can change without this definition, so each run decides that.
    for (const auto& [name, is_glob, is_cte, span] : sources)
      if (!(inherits && part.sources.empty()) && !is_glob && !is_cte &&
          !auth::covers(patterns, name) &&
          !records.find(kViewKind.name, metadata::unqualified_view_name(name)))
        return Error{ErrorCode::kForbidden,
                     fmt::format("it may not read the index '{}', so every run would fail", name),
                     fmt::format("name its index with FROM, as in FROM {}", patterns.front())};
    for (const spl2::Command& command : part.commands)
      for (const spl2::PipelinePtr& sub : spl2::subsearches_of(command))
        TRY(self(*sub, inherits || sub->continues || !sources.empty() || !part.sources.empty()));
    return {};
  };
  for (const spl2::Cte& cte : query.ctes) TRY(check(*cte.pipeline, false));
  return check(*query.main, false);
}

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
    const auto* const tree = std::get_if<spl2::Query>(&parsed);
    Result<> allowed = check_scheduling(after, request, alerts, schedule, search.ownership, tree);
    const spl2::Command* const write = tree == nullptr ? nullptr : spl2::first_write(*tree);
    if (allowed && write != nullptr && request.check_write) allowed = request.check_write(*write);
    if (!allowed)
      return std::move(allowed).error().in(fmt::format("savedsearch '{}'", search.name));
    if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
      plan.warnings.push_back(fmt::format("savedsearch '{}' has an invalid query: {}", search.name,
                                          errors->front().message));
  }
  return {};
}

}  // namespace lynxdb::catalog
