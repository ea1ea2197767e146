// Patterns in which `*` stands for any text, also an empty one. Every other byte stands for itself:
// case counts, and there is no `?` and no escape.
#pragma once

#include <cstddef>
#include <string_view>

namespace lynxdb::base {

// Whether all of `text` matches. Calls `on_run(std::string_view)` with the text of each `*` in
// turn, earlier ones as short as possible; it may do so before a mismatch is found. Never
// backtracks.
template <typename OnRun>
constexpr bool matches_wildcards(std::string_view pattern, std::string_view text, OnRun on_run) {
  std::size_t star = pattern.find('*');
  if (star == std::string_view::npos) return text == pattern;
  if (!text.starts_with(pattern.substr(0, star))) return false;
  text.remove_prefix(star);
  pattern.remove_prefix(star + 1);
  while ((star = pattern.find('*')) != std::string_view::npos) {
    const std::size_t found = text.find(pattern.substr(0, star));
    if (found == std::string_view::npos) return false;
    on_run(text.substr(0, found));
    text.remove_prefix(found + star);
    pattern.remove_prefix(star + 1);
  }
  if (!text.ends_with(pattern)) return false;
  on_run(text.substr(0, text.size() - pattern.size()));
  return true;
}

constexpr bool matches_wildcards(std::string_view pattern, std::string_view text) {
  return matches_wildcards(pattern, text, [](std::string_view) {});
}

}  // namespace lynxdb::base
