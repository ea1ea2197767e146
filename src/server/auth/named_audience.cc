#include "server/auth/named_audience.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>
#include <vector>

#include "services/auth/audience.h"
#include "services/auth/caller.h"

namespace lynxdb::server {
namespace {

std::string own_teams_text(const auth::Visibility& caller) {
  std::vector<std::string_view> teams;
  for (const std::string& audience : caller.audiences)
    if (!auth::team_of(audience).empty()) teams.push_back(auth::team_of(audience));
  if (teams.empty()) return "you are in no team";
  return fmt::format("your {} {}", teams.size() == 1 ? "team is" : "teams are",
                     fmt::join(teams, ", "));
}

}  // namespace

Result<std::optional<std::string>> named_audience(const Request& request) {
  const std::string* const team = request.query.find("team");
  const std::string* const audience = request.query.find("audience");
  if (team == nullptr) return audience == nullptr ? std::nullopt : std::optional(*audience);
  if (audience != nullptr || team->empty())
    return Error{ErrorCode::kInvalidArgument,
                 team->empty() ? "team is empty" : "team cannot be combined with audience"};
  return std::optional(auth::team_audience(*team));
}

Error foreign_audience(const auth::Visibility& caller, std::string_view audience) {
  const std::string_view team = auth::team_of(audience);
  return {ErrorCode::kForbidden,
          team.empty() ? "a restricted key can only use its own audience or teams"
                       : fmt::format("you are not in the team '{}'", team),
          team.empty() ? "leave out the audience" : own_teams_text(caller)};
}

Result<> point_to_team(const auth::Visibility& caller, std::string_view what,
                       const std::set<std::string>& owners) {
  std::vector<std::string_view> teams;
  for (const std::string& owner : owners)
    if (caller.sees(owner) && !auth::team_of(owner).empty()) teams.push_back(auth::team_of(owner));
  if (teams.empty()) return {};
  return Error{ErrorCode::kNotFound,
               teams.size() == 1
                   ? fmt::format("{} belongs to the team '{}'", what, teams.front())
                   : fmt::format("{} exists in the teams {}", what, fmt::join(teams, ", ")),
               fmt::format("name the team, as in --team {}", teams.front())};
}

Result<> require_change_in(const Request& request, const auth::Access& access,
                           const std::string& audience, auth::Permission permission) {
  if (access.may_change(audience, permission)) return {};
  const std::string_view team = auth::team_of(audience);
  Error refusal{ErrorCode::kForbidden,
                fmt::format("you may not {} of {}", auth::activity_of(permission),
                            team.empty() ? "that audience" : fmt::format("the team '{}'", team)),
                "save a copy for your own team; `lynxdb keys explain` lists your roles"};
  if (!team.empty() && !access.sees(audience))
    refusal.suggestion =
        own_teams_text(access) + "; what others share can be copied, but not changed";
  return request.caller->refuse_always(std::move(refusal));
}

}  // namespace lynxdb::server
