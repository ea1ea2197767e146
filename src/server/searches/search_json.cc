#include "server/searches/search_json.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "data/event/time/time_expression.h"
#include "server/query/query_request.h"

namespace lynxdb::server {
namespace {

using metadata::SavedSearch;

struct SearchMember {
  std::string_view name;
  std::string SavedSearch::* text;
  std::size_t bytes_max;
};

constexpr SearchMember kSearchMembers[] = {{"name", &SavedSearch::name, 128},
                                           {"q", &SavedSearch::query, 16U << 10U},
                                           {"from", &SavedSearch::from, 128},
                                           {"to", &SavedSearch::to, 128},
                                           {"view", &SavedSearch::view, 4U << 10U}};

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

// It stands in the place of an id in addresses.
Result<> check_search_name(std::string_view name) {
  if (name.find_first_not_of(". ") == std::string_view::npos)
    return Error{ErrorCode::kInvalidArgument, "name is missing",
                 R"(send {"name": "errors", "q": "level=error"})"};
  if (name.starts_with("sq_"))
    return Error{ErrorCode::kInvalidArgument, "a name must not begin with sq_, as ids do"};
  if (std::ranges::any_of(name, [](unsigned char c) { return c < ' ' || c == 0x7f; }))
    return Error{ErrorCode::kInvalidArgument, "a name is one line without control characters"};
  return {};
}

}  // namespace

Result<SavedSearch> read_search_request(std::string_view body, SavedSearch search,
                                        std::int64_t now_ns) {
  // Those after `dialect` are ignored, so that a search can be sent back as it came.
  constexpr auto kTaken = std::to_array<std::string_view>(
      {"name", "q", "from", "to", "view", "dialect", "id", "created_at", "updated_at", "bound_to",
       "team", "author", "shared", "trusted"});
  const auto members = TRY(event::read_json_object(body, event::RepeatedMember::kRefused));
  TRY(event::check_known(members, kTaken));
  for (const SearchMember& wanted : kSearchMembers) {
    const auto sent = std::ranges::find(members, wanted.name, &event::JsonMember::name);
    if (sent != members.end())
      search.*wanted.text = TRY(search_text(*sent, wanted.bytes_max));
    else if (wanted.name != "name")
      search.*wanted.text = "";
  }
  search.dialect.clear();
  if (const auto sent = std::ranges::find(members, "dialect", &event::JsonMember::name);
      sent != members.end()) {
    const spl2::Dialect dialect =
        TRY(read_dialect(TRY(search_text(*sent, kSearchMembers[0].bytes_max))));
    if (dialect != spl2::Dialect::kLynx) search.dialect = spl2::dialect_name(dialect);
  }
  TRY(check_search_name(search.name));
  if (search.query.find_first_not_of(" \t\r\n") == std::string::npos)
    return Error{ErrorCode::kInvalidArgument, "q is missing", "the query * finds all events"};
  for (const auto& [name, time] : {std::pair("from", &search.from), {"to", &search.to}}) {
    if (time->empty()) continue;
    if (auto read = event::parse_time_expression(*time, now_ns); !read)
      return std::move(read).error().in(name);
  }
  return search;
}

std::string search_json(const SavedSearch& search, const auth::Access& viewer) {
  std::string text;
  event::JsonWriter out(text);
  out.begin_object().member("id", search.id);
  for (const SearchMember& member : kSearchMembers) out.member(member.name, search.*member.text);
  if (!search.dialect.empty()) out.member("dialect", search.dialect);
  out.member("created_at", event::ValueView::timestamp(search.created_ns));
  out.member("updated_at", event::ValueView::timestamp(search.updated_ns));
  if (!search.audience.empty()) out.name("bound_to").raw(search.audience);
  const auth::Ownership owner = auth::decode_ownership(search.ownership);
  write_owner(out, search.audience, owner);
  if (owner.is_shared) out.member("shared", true);
  if (viewer.trust(owner) != auth::Trust::kTrusted) out.member("trusted", false);
  out.end_object();
  return text;
}

}  // namespace lynxdb::server
