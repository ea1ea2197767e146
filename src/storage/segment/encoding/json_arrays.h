// A text can't refer to a column of lists, and arrays of every length and content would make a
// template for each row. So an array in a line of JSON can be one value.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace lynxdb::segment {

// The end of the array that begins at `at` as the value of a member: behind `":` or `": `.
inline std::optional<std::size_t> member_array_end(std::string_view text, std::size_t at) {
  if (at >= text.size() || text[at] != '[') return std::nullopt;
  const std::string_view before = text.substr(0, at);
  if (!before.ends_with("\":") && !before.ends_with("\": ")) return std::nullopt;
  std::size_t depth = 0;
  bool in_string = false;
  for (; at < text.size(); ++at) {
    const char c = text[at];
    if (in_string) {
      at += c == '\\' ? 1 : 0;
      in_string = c != '"';
    } else if (c == ']') {
      if (--depth == 0) return at + 1;
    } else {
      depth += c == '[' ? 1 : 0;
      in_string = c == '"';
    }
  }
  // It was cut off. Taking the rest spares each array within it the same search.
  return text.size();
}

}  // namespace lynxdb::segment
