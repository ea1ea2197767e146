#include "query/elastic/query/sort_keys.h"

#include <fmt/format.h>

namespace lynxdb::elastic {
namespace {

constexpr std::size_t kSortKeysMax = 16;

Result<SortKey> read_sort_key(const Json& member) {
  if (member.is_object()) TRY(member.expect({"order", "missing", "unmapped_type"}));
  const std::string order = TRY(member.is_object() ? member.text("order", "asc") : member.text());
  const std::string missing = TRY(member.text("missing", "_last"));
  if (order != "asc" && order != "desc")
    return invalid(fmt::format("the order of [{}] must be asc or desc", member.name));
  if (missing != "_first" && missing != "_last")
    return invalid(fmt::format("[missing] of [{}] must be _first or _last", member.name));
  return SortKey{TRY(Field::named(member.name)), order == "desc", missing == "_first"};
}

}  // namespace

Result<std::vector<SortKey>> read_sort_keys(const Json& sort) {
  std::vector<SortKey> keys;
  for (const Json& item : sort.items()) {
    if (!item.is_object()) keys.push_back({TRY(Field::named(TRY(item.text())))});
    for (const Json& member : item.children) keys.push_back(TRY(read_sort_key(member)));
    if (keys.size() > kSortKeysMax)
      return invalid(fmt::format("[sort] has more than {} keys", kSortKeysMax));
  }
  return keys;
}

}  // namespace lynxdb::elastic
