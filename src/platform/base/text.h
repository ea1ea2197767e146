// Trimming, splitting, escaping and case folding of ASCII text, whatever the locale. Other bytes
// are left alone. Views point into the argument.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "platform/base/ascii.h"

namespace lynxdb::base {

// White space as JSON and HTTP have it: is_space() without form feed and vertical tab.
inline constexpr std::string_view kBlanksAndNewlines = " \t\r\n";

// These remove the characters of is_space().
constexpr std::string_view trim_start(std::string_view text) {
  while (!text.empty() && is_space(text.front())) text.remove_prefix(1);
  return text;
}
constexpr std::string_view trim_end(std::string_view text) {
  while (!text.empty() && is_space(text.back())) text.remove_suffix(1);
  return text;
}
constexpr std::string_view trim(std::string_view text) { return trim_end(trim_start(text)); }

// These remove the given characters.
constexpr std::string_view trim_start(std::string_view text, std::string_view characters) {
  const std::size_t first = text.find_first_not_of(characters);
  text.remove_prefix(first == std::string_view::npos ? text.size() : first);
  return text;
}
constexpr std::string_view trim_end(std::string_view text, std::string_view characters) {
  return {text.data(), text.find_last_not_of(characters) + 1};  // npos + 1 is 0.
}
constexpr std::string_view trim(std::string_view text, std::string_view characters) {
  return trim_end(trim_start(text, characters), characters);
}

// Removes and returns what precedes the first `separator`, or all of `text` if it has none. The
// separator is removed too.
constexpr std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(part.size() < text.size() ? part.size() + 1 : part.size());
  return part;
}

// Whether `word` is one of `choices`, such as `on|off`.
constexpr bool is_choice(std::string_view choices, std::string_view word) {
  while (!choices.empty())
    if (take_until(choices, '|') == word) return true;
  return false;
}

// Removes and returns a line, which loses a final carriage return.
constexpr std::string_view take_line(std::string_view& text) {
  const std::string_view line = take_until(text, '\n');
  return line.ends_with('\r') ? line.substr(0, line.size() - 1) : line;
}

constexpr std::string_view without_line_end(std::string_view line) {
  if (line.ends_with('\n')) line.remove_suffix(1);
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line;
}

// Of dotted names: `a.b.c` lies below `a` and `a.b`.
constexpr bool lies_below(std::string_view name, std::string_view parent) {
  return name.size() > parent.size() && name[parent.size()] == '.' && name.starts_with(parent);
}

// Whether `part` is a view into `text`.
inline bool lies_within(std::string_view part, std::string_view text) {
  const std::less_equal<> not_after;
  return not_after(text.data(), part.data()) &&
         not_after(part.data() + part.size(), text.data() + text.size());
}

// Removes `prefix` if `text` starts with it.
constexpr bool take_prefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

inline std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = to_lower(c);
  return lower;
}

// With a backslash before each character that is in `special`.
inline std::string backslashed(std::string_view text, std::string_view special) {
  std::string escaped;
  for (const char c : text) {
    if (special.contains(c)) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

constexpr bool equal_ignoring_case(std::string_view a, std::string_view b) {
  if (a.size() != b.size()) return false;
  for (std::size_t i = 0; i < a.size(); ++i)
    if (to_lower(a[i]) != to_lower(b[i])) return false;
  return true;
}

}  // namespace lynxdb::base
