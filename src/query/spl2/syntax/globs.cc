#include "query/spl2/syntax/globs.h"

namespace lynxdb::spl2 {

std::optional<std::vector<std::string>> match_glob(std::string_view pattern,
                                                   std::string_view name) {
  if (name.starts_with('_') && !pattern.starts_with('_')) return std::nullopt;
  std::vector<std::string> segments;
  std::size_t star = pattern.find('*');
  if (star == std::string_view::npos)
    return pattern == name ? std::optional(segments) : std::nullopt;
  if (!name.starts_with(pattern.substr(0, star))) return std::nullopt;
  name.remove_prefix(star);
  pattern.remove_prefix(star + 1);
  while ((star = pattern.find('*')) != std::string_view::npos) {
    const std::size_t found = name.find(pattern.substr(0, star));
    if (found == std::string_view::npos) return std::nullopt;
    segments.emplace_back(name.substr(0, found));
    name.remove_prefix(found + star);
    pattern.remove_prefix(star + 1);
  }
  if (!name.ends_with(pattern)) return std::nullopt;
  segments.emplace_back(name.substr(0, name.size() - pattern.size()));
  return segments;
}

std::string fill_glob(std::string_view pattern, const std::vector<std::string>& segments) {
  std::string name;
  std::size_t next = 0;
  for (const char c : pattern) {
    if (c != '*')
      name += c;
    else if (next < segments.size())
      name += segments[next++];
  }
  return name;
}

}  // namespace lynxdb::spl2
