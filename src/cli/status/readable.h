// Status documents for people: tolerant access to their JSON, and readable units.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/json.h"

namespace lynxdb::cli::status {

using base::Json;

// Of a string, with control characters escaped.
std::string printable(const Json& string);
std::optional<std::int64_t> time_ns_of(const Json& string);

std::string readable_bytes(double bytes);      // "1.5 GB"
std::string readable_count(double count);      // "12,345", "12.3M"
std::string readable_seconds(double seconds);  // "45s", "3h 20m"
std::string readable_percent(double percent);  // "25%"

// Of a quota in /usage that is not in the state `ok`.
std::string quota_warning(const Json& quota);

std::string joined(const std::vector<std::string>& parts, std::string_view separator);
// Lines of at most `width` columns, broken at spaces where possible.
std::vector<std::string> wrapped(std::string_view text, std::size_t width);
// At most `width` columns, ending in an ellipsis if it was cut.
std::string clipped(std::string_view text, std::size_t width);

}  // namespace lynxdb::cli::status
