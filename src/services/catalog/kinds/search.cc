#include "services/catalog/kinds/search.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "data/event/time/time_expression.h"
#include "platform/base/clock.h"
#include "platform/base/utf8.h"
#include "services/catalog/kinds/macros.h"
#include "services/dashboards/dashboard.h"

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

// The query's meaning depends on stored macros and searches, so only a server parses it.
Result<> check_search_document(const Node& document, Warnings& /*warnings*/) {
  const metadata::SavedSearch search = TRY(read_search(document));
  if (search.query.find_first_not_of(" \t\r\n") == std::string::npos)
    return document.error("'query' is missing", "add `query: TEXT`");
  const Result<> checked = check_search(search, base::real_clock().wall_ns());
  return checked ? checked : document.error(checked.error().message);
}

}  // namespace

const Kind kSearchKind = {.name = "savedsearch",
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

Result<metadata::SavedSearch> read_search(const Node& document, metadata::SavedSearch search) {
  TRY(document.allow_keys({"savedsearch", "query", "from", "to", "display", "dialect"}));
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

std::string search_document(const metadata::SavedSearch& search) {
  std::string text;
  for (const SearchMember& member : kSearchMembers)
    if (const std::string& value = search.*member.text; !value.empty())
      text += dashboards::yaml_member("", member.key, value);
  if (!search.dialect.empty()) text += dashboards::yaml_member("", "dialect", search.dialect);
  return text;
}

}  // namespace lynxdb::catalog
