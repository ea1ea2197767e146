#include "spl2/regex_rewrites.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

namespace lynxdb::spl2 {
namespace {

struct RegexGroupPlace {
  std::size_t open = 0;
  std::size_t close = 0;  // 0 if it is never closed.
};

// In the order of their opening parentheses.
std::vector<RegexGroupPlace> regex_group_places(std::string_view regex) {
  std::vector<RegexGroupPlace> groups;
  std::vector<std::size_t> open;
  for (std::size_t i = 0; i < regex.size(); ++i) {
    if (regex[i] == '\\') {
      ++i;
    } else if (regex[i] == '[') {
      i += regex.substr(i).starts_with("[^") ? 2U : 1U;
      if (i < regex.size() && regex[i] == ']') ++i;
      while (i < regex.size() && regex[i] != ']') i += regex[i] == '\\' ? 2U : 1U;
    } else if (regex[i] == '(') {
      open.push_back(groups.size());
      groups.push_back({i, 0});
    } else if (regex[i] == ')' && !open.empty()) {
      groups[open.back()].close = i;
      open.pop_back();
    }
  }
  return groups;
}

// The length of `(`, `(?<name>` or `(?P<name>`; 0 for a group that does not capture.
std::size_t capture_opening_length(std::string_view group) {
  if (!group.starts_with("(?")) return 1;
  if (group.starts_with("(?<=") || group.starts_with("(?<!")) return 0;
  const bool is_named = group.starts_with("(?<") || group.starts_with("(?P<");
  return is_named ? group.find('>') + 1 : 0;
}

}  // namespace

std::string with_first_group_named(std::string_view regex, std::string_view name) {
  std::string result;
  std::size_t copied = 0;
  for (const RegexGroupPlace& group : regex_group_places(regex)) {
    const std::size_t length = capture_opening_length(regex.substr(group.open));
    if (length == 0 || group.open < copied) continue;
    result += regex.substr(copied, group.open - copied);
    result += copied == 0 ? fmt::format("(?P<{}>", name) : "(?:";
    copied = group.open + length;
  }
  if (copied == 0) return fmt::format("(?P<{}>{})", name, regex);
  return result + std::string(regex.substr(copied));
}

std::string without_outer_lookaround(std::string_view regex) {
  std::string result(regex);
  const std::vector<RegexGroupPlace> groups = regex_group_places(regex);
  const auto last = std::ranges::find(groups, regex.size() - 1, &RegexGroupPlace::close);
  if (last != groups.end() && regex.substr(last->open).starts_with("(?="))
    result[last->open + 2] = ':';
  const std::size_t start = regex.starts_with("(?i)") ? 4 : 0;
  if (regex.substr(start).starts_with("(?<=")) result.replace(start, 4, "(?:");
  return result;
}

}  // namespace lynxdb::spl2
