#include "server/es/filter_path.h"

#include <algorithm>
#include <cstdint>

#include "platform/base/wildcard.h"

namespace lynxdb::server {
namespace {

std::string_view take_filter_part(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

// Whether `pattern` matches the path or one of its parents. Bit i of `depths` says that the pattern
// so far matches the first i parts, which keeps repeated `**` linear.
bool filter_covers(std::string_view pattern, std::string_view path) {
  std::uint32_t depths = 1;
  while (!pattern.empty() && depths != 0) {
    const std::string_view wanted = take_filter_part(pattern, '.');
    const bool is_any_depth = wanted == "**";
    std::uint32_t next = is_any_depth ? depths : 0;
    std::string_view rest = path;
    for (std::uint32_t bit = 1; !rest.empty(); bit <<= 1U) {
      const bool matches = base::matches_wildcards(wanted, take_filter_part(rest, '.'));
      if (matches && ((is_any_depth ? next : depths) & bit) != 0) next |= bit << 1U;
    }
    depths = next;
  }
  return depths != 0;
}

}  // namespace

bool filter_keeps(std::string_view filter, std::string_view path) {
  bool has_includes = false;
  bool is_included = false;
  while (!filter.empty()) {
    std::string_view pattern = take_filter_part(filter, ',');
    while (pattern.starts_with(' ')) pattern.remove_prefix(1);
    if (pattern.empty() || pattern == "-") continue;
    if (pattern.starts_with('-')) {
      if (filter_covers(pattern.substr(1), path)) return false;
      continue;
    }
    has_includes = true;
    is_included = is_included || filter_covers(pattern, path);
  }
  return is_included || !has_includes;
}

}  // namespace lynxdb::server
