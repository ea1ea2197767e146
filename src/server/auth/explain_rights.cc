#include "server/auth/explain_rights.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "data/event/json_writer.h"
#include "platform/config/values.h"
#include "server/auth/people.h"
#include "services/auth/caller.h"
#include "services/auth/person.h"
#include "services/queries/role_fields.h"

namespace lynxdb::server {
namespace {

void write_grant(event::JsonWriter& out, const metadata::ApiKey& key, const auth::Role& grant,
                 std::string_view problem) {
  out.begin_object().member("name", key.name).member("id", key.id);
  if (!grant.name.empty())
    out.member("through", "role " + grant.name);
  else
    out.member("through",
               key.is_root ? "root" : fmt::format("scope {}", auth::to_string(key.scope)));
  out.member("team", grant.team).name("can").begin_array();
  for (const auth::Ability ability : grant.abilities)
    out.string(auth::kAbilityNames[static_cast<std::size_t>(ability)]);
  out.end_array();
  const bool has_all_indexes = grant.indexes.empty() && !grant.abilities.empty();
  out.name("indexes").strings(has_all_indexes ? std::vector<std::string>{"*"} : grant.indexes);
  out.name("sources").strings(grant.sources);
  out.member("where", grant.where);
  out.name("hide").strings(grant.hide);
  out.member("problem", problem).end_object();
}

// Keys and open sessions with that name or id; else the person as if they signed in now.
Result<std::vector<metadata::ApiKeyPtr>> keys_to_explain(Gate& gate, const Request& request,
                                                         const auth::RoleSet& roles) {
  const std::string_view name = request.query.get("name");
  const std::string* const groups = request.query.find("groups");
  std::vector<metadata::ApiKeyPtr> found;
  if (name.empty()) {
    if (request.caller->key() == nullptr || groups != nullptr)
      return Error{ErrorCode::kInvalidArgument, "name is missing", "name a key or a person"};
    found.push_back(request.caller->presented_key());
    return found;
  }
  TRY(request.caller->require(auth::Permission::kSessions));
  const auth::Keyring& keys = gate.authority().keys();
  if (groups == nullptr)
    for (const auto& listed : {keys.list(), keys.sessions()})
      for (const metadata::ApiKeyPtr& key : listed)
        if (!key->is_revoked() && (key->name == name || key->id == name))
          found.push_back(TRY(gate.present_rights(*key)));
  for (const metadata::ApiKeyPtr& token : keys.tokens())
    if (token->id == name) found.push_back(TRY(gate.present_rights(*token)));
  if (!found.empty()) return found;
  Result<metadata::ApiKey> person =
      auth::rights_of(name, config::split_list(request.query.get("groups")),
                      gate.people().setup()->rules, /*omits_groups=*/false, &roles);
  const auto is_named = [name](const metadata::ApiKeyPtr& key) {
    return key->name == name || key->id == name;
  };
  if (!person && groups == nullptr && std::ranges::any_of(keys.list(), is_named))
    return Error{ErrorCode::kNotFound, "that key has been revoked, so it has no rights"};
  if (!person)
    return Error{
        ErrorCode::kNotFound,
        groups == nullptr ? "no active key or session has that name or id" : person.error().message,
        "for a person who is not signed in, give their groups with --group"};
  found.push_back(std::make_shared<const metadata::ApiKey>(*std::move(person)));
  return found;
}

}  // namespace

Result<std::string> explain_rights(Gate& gate, queries::QueryService& service,
                                   const Request& request) {
  const auth::RoleSetPtr roles = gate.authority().roles();
  const std::int64_t now_ns = gate.authority().clock().wall_ns();
  queries::RoleFieldCheck fields(service, &request.caller->rights());
  event::JsonObject out;
  out.name("grants").begin_array();
  for (const metadata::ApiKeyPtr& key : TRY(keys_to_explain(gate, request, *roles))) {
    const auth::Rights rights(key, roles.get());
    for (const auth::RolePtr& grant : rights.grants())
      write_grant(out, *key, *grant,
                  key->has_expired(now_ns)
                      ? "the key has expired"
                      : fmt::format("{}", fmt::join(fields.warnings(*grant), "; ")));
    for (const auto& [name, problem] : rights.lost_roles())
      write_grant(out, *key, {.name = name}, "the role grants nothing because " + problem);
  }
  out.end_array();
  return out.finish();
}

}  // namespace lynxdb::server
