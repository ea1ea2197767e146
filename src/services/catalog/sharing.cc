#include "services/catalog/sharing.h"

#include <fmt/format.h>

#include <cstddef>
#include <optional>

#include "services/auth/audience.h"
#include "services/catalog/kinds/role.h"

namespace lynxdb::catalog {

bool is_shared(const metadata::Record& record) {
  return auth::decode_ownership(record.ownership).is_shared;
}

metadata::RecordPtr find_visible(std::span<const metadata::RecordPtr> records,
                                 std::string_view name, const auth::Visibility& visibility) {
  metadata::RecordPtr best;
  std::size_t best_rank = SIZE_MAX;
  for (const metadata::RecordPtr& record : records) {
    if (record->name != name) continue;
    const std::optional<std::size_t> rank = visibility.rank(record->audience, is_shared(*record));
    if (!rank || *rank >= best_rank) continue;
    best = record;
    best_rank = *rank;
  }
  return best;
}

Result<> check_sharing(std::string_view audience, bool is_taken) {
  if (audience.empty()) return {};
  if (auth::team_of(audience).empty())
    return Error{ErrorCode::kForbidden, "only teams and unrestricted keys can share",
                 "use a role that has a `team`"};
  if (!is_taken) return {};
  return Error{ErrorCode::kConflict, "someone else already shares one of that name",
               "give it another name, such as one that begins with your team's"};
}

Result<> check_team_exists(const metadata::Records& records, std::string_view audience) {
  const std::string_view team = auth::team_of(audience);
  for (const auto& [name, stored] : auth::read_roles(records, read_role))
    if (!team.empty() && stored.role != nullptr && stored.role->team == team) return {};
  return Error{ErrorCode::kNotFound, fmt::format("no role has the team '{}'", team),
               "define its roles first; `lynxdb definitions list role` shows them"};
}

}  // namespace lynxdb::catalog
