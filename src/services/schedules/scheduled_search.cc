#include "services/schedules/scheduled_search.h"

#include <fmt/format.h>

#include "services/auth/access.h"
#include "services/auth/person.h"
#include "services/auth/reads.h"
#include "services/catalog/kinds/search.h"

namespace lynxdb::schedules {

Result<ScheduledSearch> read_scheduled(const metadata::RecordPtr& record) {
  const auto schedule = catalog::schedule_of(record == nullptr ? "" : record->body);
  if (schedule.cron.empty())
    return Error{ErrorCode::kNotFound, "this search has no schedule",
                 "add one with `lynxdb saved schedule NAME CRON`"};
  return ScheduledSearch{TRY(catalog::read_search(*record)), schedule,
                         catalog::Cron::parse(schedule.cron, schedule.zone), record};
}

Result<RunRights> rights_of(const ScheduledSearch& search, const metadata::State& state,
                            const auth::RoleSet& roles, std::int64_t now_ns) {
  const auth::Ownership owner = auth::decode_ownership(search.ownership);
  const auto stopped = [&](std::string_view why) {
    return Error{ErrorCode::kForbidden, fmt::format("its author '{}' {}", owner.author, why),
                 "take it over with `lynxdb definitions adopt savedsearch NAME`"};
  };
  RunRights rights;
  if (owner.author_id.starts_with("person:")) rights.author = catalog::person_of(*search.record);
  for (const auto& [hash, key] : state.keys)
    if (owner.author_id.ends_with(key->id) && owner.author_id == "key:" + key->id)
      rights.author = key;
  if (!owner.author_id.empty()) {
    if (owner.is_paused && owner.author_id.starts_with("person:"))
      return stopped("has left a group");
    if (owner.is_paused || rights.author == nullptr || rights.author->is_revoked())
      return stopped("no longer has a valid key");
    if (rights.author->has_expired(now_ns)) return stopped("has a key that has expired");
    if (auth::is_personal_token(*rights.author) && !rights.author->roles.empty() &&
        !auth::rights_of_token(*rights.author, {}, roles))
      return stopped("has lost a role of the token that saved it");
    if (!auth::Access(auth::Rights(rights.author, &roles))
             .may_change(search.audience, auth::Permission::kAlerts))
      return stopped("has lost the ability `alert` in this team");
  }
  const Result<std::string> reads = auth::rule_reads(search.audience, owner, roles);
  if (!reads) return stopped("has no roles that allow both `read` and `alert` in an index");
  rights.reads = *reads;
  return rights;
}

}  // namespace lynxdb::schedules
