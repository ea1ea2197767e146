// Makes arbitrary bytes fit into a message. Limits are in bytes, which also keeps text within
// limits that a service counts in characters or UTF-16 units.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace lynxdb::notify {

inline constexpr std::string_view kZeroWidthSpace = "\xe2\x80\x8b";

// Valid UTF-8 of at most `bytes_max` (3 or more), which ends in an ellipsis if it was cut.
std::string clipped(std::string_view text, std::size_t bytes_max);
// The same, with spaces for control characters other than line feeds and tabs.
std::string readable(std::string_view text, std::size_t bytes_max);
// The same, with spaces for those too, and for Unicode's line breaks.
std::string one_line(std::string_view text, std::size_t bytes_max);

// 16 hexadecimal digits that never change between versions.
std::string stable_hash(std::string_view bytes);

std::string time_text(std::int64_t ns);  // RFC 3339, UTC.
std::string value_text(double value);

}  // namespace lynxdb::notify
