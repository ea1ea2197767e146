#include "server/es/filter_path.h"

#include <algorithm>
#include <cstdint>

#include "platform/base/text.h"
#include "platform/base/wildcard.h"

namespace lynxdb::server {
namespace {

// Whether `pattern` matches the path or one of its parents. Bit i of `depths` says that the pattern
// so far matches the first i parts, which keeps repeated `**` linear.
bool filter_covers(std::string_view pattern, std::string_view path) {
  std::uint32_t depths = 1;
  while (!pattern.empty() && depths != 0) {
    const std::string_view wanted = base::take_until(pattern, '.');
    const bool is_any_depth = wanted == "**";
    std::uint32_t next = is_any_depth ? depths : 0;
    std::string_view rest = path;
    for (std::uint32_t bit = 1; !rest.empty(); bit <<= 1U) {
      const bool matches = base::matches_wildcards(wanted, base::take_until(rest, '.'));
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
    std::string_view pattern = base::take_until(filter, ',');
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
