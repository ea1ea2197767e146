#include "server/views/view_changes.h"

#include <utility>

#include "server/definitions/definition_routes.h"
#include "server/views/view_review.h"
#include "services/catalog/kinds/view.h"

namespace lynxdb::server {
namespace {

// The definition keeps `drop_history` after a rebuild has used it up, so the catalog sees no change
// when the same query is forced again.
Result<> renew_drop_history(Api& api, const std::string& name) {
  constexpr int kAttemptsMax = 16;
  for (int attempt = 1;; ++attempt) {
    const auto record = current_views(api)->records.find(metadata::kViewStateKind, name);
    if (record == nullptr) return {};
    metadata::View view = TRY(metadata::decode_view(*record));
    if (std::exchange(view.may_drop_history, true)) return {};
    const auto stored = metadata::change_records(*api.metadata, {put_view(view)});
    if (stored) return {};
    if (stored.error().code != ErrorCode::kConflict || attempt == kAttemptsMax)
      return stored.error();
  }
}

Result<> force_view_again(Api& api, const catalog::Change& change) {
  if (!change.before || view_with_new_query(change)) return {};
  const catalog::Node before = TRY(catalog::parse_document(change.before->body));
  if (!TRY(catalog::read_view_definition(before)).may_drop_history) return {};
  for (const std::string& name : dependent_views(current_views(api)->records, change.name))
    TRY(renew_drop_history(api, name));
  return renew_drop_history(api, change.name);
}

}  // namespace

metadata::StatePtr current_views(const Api& api) {
  if (api.catch_up) api.catch_up();
  return api.metadata->state();
}

Result<catalog::Plan> change_view(Api& api, const Request& request, const ViewSettings& settings,
                                  catalog::Edit edit) {
  constexpr int kAttemptsMax = 16;
  const auto of_client = std::exchange(edit.precondition, {});
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    const auto stored = current_views(api)->records.find(catalog::kViewKind.name, settings.name);
    if (!stored && !settings.query) return missing_view(settings.name);
    edit.puts = {TRY(define_view(settings, stored ? stored->body : ""))};
    // The text repeats the other settings, and must not undo a concurrent change to them.
    const auto is_current = [&](const catalog::Plan& plan) {
      return plan.changes.front().revision == (stored ? stored->revision : 0);
    };
    edit.precondition = [&](const catalog::Plan& plan) {
      return is_current(plan) && (!of_client || of_client(plan));
    };
    catalog::Plan plan = TRY(api.definitions->change(request, edit));
    if (settings.is_forced && !edit.dry_run && !plan.is_stale)
      TRY(force_view_again(api, plan.changes.front()));
    if (!plan.is_stale || is_current(plan)) return plan;
  }
  return Error{ErrorCode::kConflict, "other requests keep changing view '" + settings.name + "'",
               "try again"};
}

Result<catalog::Plan> drop_views(Api& api, const Request& request,
                                 const std::vector<std::string>& names, catalog::Edit edit) {
  for (const std::string& name : names) edit.deletes.push_back({&catalog::kViewKind, name});
  return api.definitions->change(request, std::move(edit));
}

Result<ViewReport> report_changed_view(const Api& api, const Request& request,
                                       const catalog::Plan& plan) {
  const catalog::Change& change = plan.changes.front();
  ViewReport report = TRY(report_view(*current_views(api), request.caller.get(), change.name));
  if (report.status == "active" && view_with_new_query(change))
    report.status = change.before ? "rebuilding" : "backfilling";
  return report;
}

std::vector<std::string> dependent_views(const metadata::Records& records,
                                         const std::string& name) {
  std::vector<metadata::View> all;
  // A damaged view must not keep itself from being dropped.
  for (const metadata::RecordPtr& record : records.list(metadata::kViewStateKind))
    if (auto view = metadata::decode_view(*record)) all.push_back(*std::move(view));
  std::vector<std::string> names = {name};
  for (std::size_t i = 0; i < names.size(); ++i)
    for (const metadata::View& view : all)
      if (!view.source_view.empty() && view.source_view == names[i] && view.name != name)
        names.push_back(view.name);
  names.erase(names.begin());
  return names;
}

}  // namespace lynxdb::server
