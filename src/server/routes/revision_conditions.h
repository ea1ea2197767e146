// If-Match and If-None-Match, for stored things that have a revision.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <string_view>

#include "server/http/message.h"

namespace lynxdb::server {

// Whether a header such as `"3", "4"` has the revision. Proxies that compress add `W/`.
inline bool lists_revision(std::string_view tags, std::uint64_t revision) {
  if (tags == "*") return revision != 0;
  return tags == std::to_string(revision) ||
         tags.find(fmt::format("\"{}\"", revision)) != std::string_view::npos;
}

inline bool has_revision_conditions(const Request& request) {
  return request.headers.find("If-Match") || request.headers.find("If-None-Match");
}

// Revision 0: nothing is stored.
inline bool meets_revision_conditions(const Request& request, std::uint64_t revision) {
  const auto match = request.headers.find("If-Match");
  const auto none_match = request.headers.find("If-None-Match");
  return (!match || lists_revision(*match, revision)) &&
         (!none_match || !lists_revision(*none_match, revision));
}

}  // namespace lynxdb::server
