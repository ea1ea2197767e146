#include "query/spl2/syntax/globs.h"

#include "platform/base/wildcard.h"

namespace lynxdb::spl2 {

std::optional<std::vector<std::string>> match_glob(std::string_view pattern,
                                                   std::string_view name) {
  if (name.starts_with('_') && !pattern.starts_with('_')) return std::nullopt;
  std::vector<std::string> segments;
  const auto keep = [&](std::string_view run) { segments.emplace_back(run); };
  if (!base::matches_wildcards(pattern, name, keep)) return std::nullopt;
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
