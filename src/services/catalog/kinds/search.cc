#include "services/catalog/kinds/search.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "data/event/time/time_expression.h"
#include "platform/base/clock.h"
#include "platform/base/random_id.h"
#include "platform/base/utf8.h"
#include "services/catalog/kinds/macros.h"
#include "services/catalog/search_schedule.h"

namespace lynxdb::catalog {
namespace {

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

Result<metadata::SavedSearch> read_search_members(const Node& document,
                                                  metadata::SavedSearch search) {
  TRY(document.allow_keys(
      {"savedsearch", "query", "from", "to", "display", "dialect", "schedule", "tz", "notify"}));
  for (const SearchMember& member : kSearchMembers) {
    std::string& text = search.*member.text;
    text.clear();
    const Node* const node = document.find(member.key);
    if (node == nullptr || node->type == Node::Type::kNull) continue;
    text = TRY(node->scalar());
    if (text.size() > member.bytes_max || !base::is_utf8(text))
      return node->error(
          fmt::format("'{}' must be UTF-8 of at most {} bytes", member.key, member.bytes_max));
  }
  const spl2::Dialect dialect = TRY(read_dialect_key(document.find("dialect")));
  search.dialect = dialect == spl2::Dialect::kLynx ? "" : spl2::dialect_name(dialect);
  return search;
}

// The query's meaning depends on stored macros and searches, so only a server parses it.
Result<> check_search_document(const Node& document, Warnings& /*warnings*/) {
  const metadata::SavedSearch search = TRY(read_search_members(document, {}));
  if (search.query.find_first_not_of(" \t\r\n") == std::string::npos)
    return document.error("'query' is missing", "add `query: TEXT`");
  const Node* const schedule = document.find("schedule");
  TRY((schedule != nullptr ? *schedule : document)
          .located(check_schedule(TRY(read_schedule(document)))));
  const Result<> checked = check_search(search, base::real_clock().wall_ns());
  return checked ? checked : document.error(checked.error().message);
}

}  // namespace

const Kind kSearchKind = {.name = metadata::kSavedSearchKind,
                          .read = auth::Permission::kQuery,
                          .write = auth::Permission::kEdit,
                          .check = check_search_document,
                          .is_shareable = true,
                          .allows_slashes = true};

Result<> check_search(const metadata::SavedSearch& search, std::int64_t now_ns) {
  TRY(check_search_name(search.name));
  if (search.query.find_first_not_of(" \t\r\n") == std::string::npos)
    return Error{ErrorCode::kInvalidArgument, "q is missing", "the query * finds all events"};
  for (const auto& [name, time] : {std::pair("from", &search.from), {"to", &search.to}}) {
    if (time->empty()) continue;
    if (auto read = event::parse_time_expression(*time, now_ns); !read)
      return std::move(read).error().in(name);
  }
  return {};
}

Result<metadata::SavedSearch> read_search(const metadata::Record& record) {
  const auto read = [&]() -> Result<metadata::SavedSearch> {
    // Escapes can make a generated document longer than a written one may be.
    const Node document = TRY(parse_document(record.body, 1, metadata::kRecordBodyBytesMax));
    return read_search_members(document,
                               TRY(metadata::decode_search_attributes(record.attributes)));
  };
  Result<metadata::SavedSearch> search = read();
  if (!search)
    return Error{
        ErrorCode::kCorruption,
        fmt::format("the saved search '{}' is unreadable: {}", record.name, search.error().message),
        "remove it with `lynxdb definitions delete savedsearch NAME`"};
  search->audience = record.audience;
  search->ownership = record.ownership;
  return search;
}

std::string search_id(const metadata::Record& record) {
  const auto search = metadata::decode_search_attributes(record.attributes);
  return search ? search->id : "";
}

Result<std::string> stamp_search(const metadata::Record* before, std::int64_t now_ns) {
  constexpr std::int64_t kMillisecondNs = 1'000'000;
  constexpr std::size_t kIdDigits = 16;
  const std::int64_t saved_ns = now_ns / kMillisecondNs * kMillisecondNs;
  metadata::SavedSearch search{.id = "sq_" + base::random_id().substr(0, kIdDigits),
                               .created_ns = saved_ns};
  if (before != nullptr) search = TRY(metadata::decode_search_attributes(before->attributes));
  search.updated_ns = saved_ns;
  return encode_search_attributes(search);
}

}  // namespace lynxdb::catalog
