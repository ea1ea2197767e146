// The values of `earliest=` and `latest=`.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace lynxdb::spl2 {

// `written` as a time expression (event/time/time_expression.h):
// 01/16/2026:08:00:00 is 2026-01-16T08:00:00Z, and a time of day is that of today, in `zone` or
// UTC. Nullopt for what is no time.
std::optional<std::string> time_bound(std::string_view written, const std::string& zone);

inline bool names_zone(std::string_view time) {
  return time.find(" in ") != std::string_view::npos;
}

// Rewrites what only earliest= and latest= accept: `-d` for `-1d`, and real-time windows (`rt-5m`).
std::string with_splunk_time_forms(std::string_view written);

}  // namespace lynxdb::spl2
