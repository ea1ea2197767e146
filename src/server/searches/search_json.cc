#include "server/searches/search_json.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "platform/base/json.h"
#include "server/query/query_request.h"
#include "services/catalog/kinds/search.h"

namespace lynxdb::server {
namespace {

using metadata::SavedSearch;

Result<std::string> search_text(const event::JsonMember& member, std::size_t bytes_max) {
  if (member.json == "null") return std::string();
  const bool is_epoch =
      member.value.type() == event::Type::kInt && (member.name == "from" || member.name == "to");
  if (is_epoch) return member.json;
  if (member.value.type() != event::Type::kString || member.value.as_string().size() > bytes_max)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("{} must be a string of at most {} bytes", member.name, bytes_max)};
  return std::string(member.value.as_string());
}

}  // namespace

Result<SavedSearch> read_search_request(std::string_view body, SavedSearch search,
                                        std::int64_t now_ns) {
  // Those after `dialect` are ignored, so that a search can be sent back as it came.
  constexpr auto kTaken = std::to_array<std::string_view>(
      {"name", "q", "from", "to", "view", "schedule", "tz", "notify", "dialect", "runs", "id",
       "created_at", "updated_at", "bound_to", "team", "author", "shared", "trusted"});
  const auto members = TRY(event::read_known_members(body, kTaken));
  for (const catalog::SearchMember& wanted : catalog::kSearchMembers) {
    const auto sent = std::ranges::find(members, wanted.api_name, &event::JsonMember::name);
    if (sent != members.end())
      search.*wanted.text = TRY(search_text(*sent, wanted.bytes_max));
    else if (wanted.api_name != "name")
      search.*wanted.text = "";
  }
  search.dialect.clear();
  if (const auto sent = std::ranges::find(members, "dialect", &event::JsonMember::name);
      sent != members.end()) {
    const spl2::Dialect dialect =
        TRY(read_dialect(TRY(search_text(*sent, catalog::kSearchMembers[0].bytes_max))));
    if (dialect != spl2::Dialect::kLynx) search.dialect = spl2::dialect_name(dialect);
  }
  TRY(catalog::check_search(search, now_ns));
  return search;
}

Result<catalog::Schedule> read_schedule_request(std::string_view body, catalog::Schedule schedule) {
  constexpr std::size_t kTextBytesMax = 256;
  bool is_removed = false;
  for (const auto& member : TRY(event::read_json_object(body, event::RepeatedMember::kRefused))) {
    if (member.name == "tz") schedule.zone = TRY(search_text(member, kTextBytesMax));
    if (member.name == "schedule") {
      const bool had_one = !schedule.cron.empty();
      schedule.cron = TRY(search_text(member, kTextBytesMax));
      is_removed = had_one && schedule.cron.empty();
    }
    if (member.name != "notify") continue;
    const base::Json names(member.json);
    schedule.notify = names.texts();
    if (!names.is_array() || names.items().size() != schedule.notify.size())
      return Error{ErrorCode::kInvalidArgument, "notify must be an array of receivers' names"};
  }
  if (is_removed) schedule = {};
  TRY(catalog::check_schedule(schedule));
  return schedule;
}

std::string search_json(const SavedSearch& search, const auth::Access& viewer,
                        const schedules::Scheduler& scheduler) {
  event::JsonObject out;
  out.member("id", search.id);
  for (const catalog::SearchMember& member : catalog::kSearchMembers)
    out.member(member.api_name, search.*member.text);
  if (!search.dialect.empty()) out.member("dialect", search.dialect);
  scheduler.describe(search, viewer, out);
  out.member("created_at", event::ValueView::timestamp(search.created_ns));
  out.member("updated_at", event::ValueView::timestamp(search.updated_ns));
  if (!search.audience.empty()) out.name("bound_to").raw(search.audience);
  const auth::Ownership owner = auth::decode_ownership(search.ownership);
  write_owner(out, search.audience, owner);
  if (owner.is_shared) out.member("shared", true);
  if (viewer.trust(owner) != auth::Trust::kTrusted) out.member("trusted", false);
  return out.finish();
}

}  // namespace lynxdb::server
