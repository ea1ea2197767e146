#include "services/auth/audience.h"

#include <algorithm>

#include "data/event/json_writer.h"
#include "services/auth/caller.h"

namespace lynxdb::auth {
namespace {

constexpr std::string_view kTeamPrefix = R"({"team":")";
constexpr std::string_view kTeamSuffix = R"("})";

}  // namespace

std::string team_audience(std::string_view team) {
  std::string text;
  event::JsonWriter(text).begin_object().member("team", team).end_object();
  return text;
}

// The name of a team needs no escapes.
std::string_view team_of(std::string_view audience) {
  if (!audience.starts_with(kTeamPrefix)) return {};
  audience.remove_prefix(kTeamPrefix.size());
  if (!audience.ends_with(kTeamSuffix)) return {};
  return audience.substr(0, audience.size() - kTeamSuffix.size());
}

bool is_role_audience(std::string_view audience) {
  return audience.starts_with(kTeamPrefix) || audience.starts_with(R"({"roles":)");
}

bool is_open_to_audience(std::span<const std::string> teams, std::string_view audience) {
  return teams.empty() || audience.empty() || std::ranges::count(teams, team_of(audience)) > 0;
}

Viewer viewer_of(const Caller* caller) {
  if (caller == nullptr) return {.sees_all = true};
  const metadata::ApiKey* key = caller->key();
  if (key == nullptr) return {};
  return {.sees_all = caller->rights().check(Permission::kSessions).has_value(), .key_id = key->id};
}

}  // namespace lynxdb::auth
