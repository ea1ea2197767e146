// The earlier versions of a definition: listing them, restoring one and forgetting them.
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "data/event/json_writer.h"
#include "server/auth/named_audience.h"
#include "server/definitions/definition_routes.h"
#include "server/query/internal_query.h"
#include "server/routes/list_response.h"
#include "server/routes/routes.h"
#include "services/auth/caller.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/kinds/rule_renames.h"
#include "services/catalog/search_table.h"
#include "services/catalog/sharing.h"
#include "services/catalog/versions.h"

namespace lynxdb::server {
namespace {

std::vector<catalog::EarlierVersion> addressed_versions(const Request& request,
                                                        const metadata::Records& records,
                                                        const catalog::Kind& kind,
                                                        const std::string& audience) {
  const auth::Rights* const rights =
      request.caller == nullptr ? nullptr : &request.caller->rights();
  std::vector<catalog::EarlierVersion> versions =
      catalog::versions_of(records, kind.name, request.path_parameters.get("name"), audience);
  std::erase_if(versions, [&](const catalog::EarlierVersion& version) {
    return !kind.is_open_to(rights, version.record->body);
  });
  return versions;
}

std::string earlier_version_json(const catalog::EarlierVersion& version) {
  const auth::Ownership owner = auth::decode_ownership(version.record->ownership);
  event::JsonObject out;
  out.member("revision", version.revision);
  write_owner(out, version.record->audience, owner);
  if (owner.saved_ns != 0) out.member("saved_at", event::ValueView::timestamp(owner.saved_ns));
  out.member("text", version.record->body);
  return out.finish();
}

}  // namespace

// Sharing a definition does not share its past.
Result<std::string> DefinitionRoutes::audience_of_versions(const Request& request,
                                                           const catalog::Kind& kind,
                                                           bool writes) const {
  std::optional<std::string> audience = TRY(named_audience(request));
  TRY(catch_up());
  if (kind.is_global()) return std::string();
  const auth::Access access(request.caller.get());
  const metadata::StatePtr state = parts_.metadata.state();
  const auto has_it = [&](const std::string& candidate) {
    return catalog::find_definition(*state, kind.name, request.path_parameters.get("name"),
                                    candidate) != nullptr ||
           !addressed_versions(request, state->records, kind, candidate).empty();
  };
  if (!audience && writes) audience = TRY(access.place_for(kind.write, has_it));
  if (!audience) {
    const auto found = std::ranges::find_if(access.audiences, has_it);
    if (found == access.audiences.end()) {
      TRY(point_to_owner(request, kind, /*with_versions=*/true));
      return missing_definition(kind, request.path_parameters.get("name"));
    }
    audience = *found;
  }
  if (!access.sees(*audience)) return foreign_audience(access, *audience);
  if (writes) TRY(require_change_in(request, access, *audience, kind.write));
  if (has_it(*audience)) return *audience;
  TRY(point_to_owner(request, kind, /*with_versions=*/true));
  // So that the refusal says whose it is, if another team shares one of that name.
  if (const metadata::RecordPtr shared =
          catalog::find_visible(catalog::stored_definitions(*state, kind.name),
                                request.path_parameters.get("name"), access);
      shared && writes)
    TRY(require_change_in(request, access, shared->audience, kind.write));
  return *audience;
}

Result<Response> DefinitionRoutes::list_versions(const Request& request) {
  const catalog::Kind* kind = TRY(addressed_kind(request, false));
  const std::string audience = TRY(audience_of_versions(request, *kind, false));
  std::vector<std::string> items;
  for (const catalog::EarlierVersion& version :
       addressed_versions(request, parts_.metadata.state()->records, *kind, audience))
    items.push_back(earlier_version_json(version));
  return list_response({}, "versions", items, "", "");
}

Result<Response> DefinitionRoutes::forget_versions(const Request& request) {
  const catalog::Kind* kind = TRY(addressed_kind(request, true));
  const std::string audience = TRY(audience_of_versions(request, *kind, true));
  std::vector<metadata::RecordChange> changes;
  for (const catalog::EarlierVersion& version :
       addressed_versions(request, parts_.metadata.state()->records, *kind, audience))
    changes.push_back(catalog::version_removal(*version.record));
  const std::size_t count = changes.size();
  if (kind->name == catalog::kAlertsKind.name)
    catalog::forget_former_names(parts_.metadata.state()->records,
                                 request.path_parameters.get("name"), audience, changes);
  if (!changes.empty()) TRY(metadata::change_records(parts_.metadata, std::move(changes)));
  if (count > 0 && request.caller != nullptr)
    request.caller->audit_change(
        "definition", {.fields = {{"change", "forget versions"},
                                  {"target", fmt::format("{} '{}'", kind->name,
                                                         request.path_parameters.get("name"))},
                                  {"audience", audience},
                                  {"request_id", request.id}}});
  return data_response(fmt::format(R"({{"forgotten":{}}})", count));
}

// An ordinary change, so the text is checked again, and the caller becomes its author.
Result<Response> DefinitionRoutes::undo(const Request& request) {
  const catalog::Kind* kind = TRY(addressed_kind(request, true));
  const std::uint64_t revision = TRY(count_parameter(request, "revision", 0, INT64_MAX));
  catalog::Edit edit{.audience = TRY(audience_of_versions(request, *kind, true))};
  for (const catalog::EarlierVersion& version :
       addressed_versions(request, parts_.metadata.state()->records, *kind, edit.audience)) {
    if (revision != 0 && version.revision != revision) continue;
    edit.puts.push_back(TRY(catalog::read_definition({kind, 1}, {version.record->body})));
    edit.restored_ownership = version.record->ownership;
    edit.undrops =
        catalog::find_definition(*parts_.metadata.state(), kind->name, edit.puts.front().name,
                                 kind->audience_for(edit.audience)) == nullptr;
    return commit(request, std::move(edit));
  }
  return Error{ErrorCode::kNotFound,
               fmt::format("{} '{}' has no {}", kind->name, request.path_parameters.get("name"),
                           revision == 0 ? "earlier version" : "version with that revision"),
               "`lynxdb definitions versions KIND NAME` lists those that are kept"};
}

}  // namespace lynxdb::server
