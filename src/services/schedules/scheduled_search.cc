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

Result<RunRights> rights_of(const ScheduledSearch& search, const auth::Authority& authority) {
  const auth::Ownership owner = auth::decode_ownership(search.ownership);
  const auto stopped = [&](std::string_view why) {
    return Error{ErrorCode::kForbidden, fmt::format("its author '{}' {}", owner.author, why),
                 "take it over with `lynxdb definitions adopt savedsearch NAME`"};
  };
  const auth::RoleSetPtr roles = authority.roles();
  RunRights rights;
  if (owner.author_id.starts_with("person:")) {
    if (owner.is_paused) return stopped("was signed out");
    if (!owner.person) return stopped("must sign in again, as their session predates the upgrade");
    const auto key = auth::present_author(owner, search.audience, *authority.group_rules(), *roles);
    if (!key) return stopped("has lost the rights that it needs");
    rights.author = *key;
  } else if (!owner.author_id.empty()) {
    const metadata::StatePtr state = authority.store().state();
    for (const auto& [hash, key] : state->keys)
      if (owner.author_id.ends_with(key->id) && owner.author_id == "key:" + key->id)
        rights.author = key;
    if (owner.is_paused || rights.author == nullptr || rights.author->is_revoked())
      return stopped("no longer has a valid key");
    if (rights.author->has_expired(authority.clock().wall_ns()))
      return stopped("has a key that has expired");
    if (!auth::Access(auth::Rights(rights.author, roles.get()))
             .may_change(search.audience, auth::Permission::kAlerts))
      return stopped("has lost the ability `alert` in this team");
  }
  const Result<std::string> reads = auth::rule_reads(search.audience, owner, *roles);
  if (!reads) return stopped("has no roles that allow both `read` and `alert` in an index");
  rights.reads = *reads;
  return rights;
}

}  // namespace lynxdb::schedules
