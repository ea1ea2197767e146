// Index settings are keyed by a name (`web`) or a prefix pattern (`web-*`). Two prefixes are either
// nested or disjoint, so the most specific match is unique and rule sets can be merged exactly.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "platform/base/index_name.h"

namespace lynxdb::retention {

template <typename T>
using ByIndex = std::map<std::string, T, std::less<>>;

constexpr bool is_index_pattern(std::string_view text) {
  if (text == "*") return true;
  if (text.ends_with('*')) text.remove_suffix(1);
  return base::is_index_name(text);
}

// `index` may be a pattern too. A bare `*` leaves out internal indexes such as `_audit`.
constexpr bool matches(std::string_view pattern, std::string_view index) {
  if (pattern == "*") return !index.starts_with('_');
  if (!pattern.ends_with('*')) return pattern == index;
  return index.starts_with(pattern.substr(0, pattern.size() - 1));
}

template <typename T>
T best_match(const ByIndex<T>& values, std::string_view index, T otherwise) {
  // Keys with a common prefix are adjacent, led by the prefix as a name and then as a pattern,
  // because '*' sorts before every character of a name.
  for (std::string_view prefix = index;;) {
    const auto first = values.lower_bound(prefix);
    auto entry = first;
    if (entry != values.end() && entry->first == prefix && prefix != index) ++entry;
    if (entry != values.end() && matches(entry->first, index)) return entry->second;
    if (first == values.begin()) return otherwise;
    // Any shorter pattern that matches is also a prefix of the preceding key.
    const std::string& before = std::prev(first)->first;
    prefix = {prefix.begin(), std::ranges::mismatch(prefix, before).in1};
  }
}

}  // namespace lynxdb::retention
