// Classes of ASCII characters, whatever the locale. Bytes beyond ASCII are in none.
#pragma once

namespace lynxdb::base {

constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }
constexpr bool is_alpha(char c) { return (c | 0x20) >= 'a' && (c | 0x20) <= 'z'; }
constexpr bool is_upper(char c) { return c >= 'A' && c <= 'Z'; }
constexpr bool is_alphanumeric(char c) { return is_digit(c) || is_alpha(c); }
constexpr char to_lower(char c) { return is_alpha(c) ? static_cast<char>(c | 0x20) : c; }
constexpr char to_upper(char c) { return is_alpha(c) ? static_cast<char>(c & ~0x20) : c; }
constexpr bool is_space(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }

}  // namespace lynxdb::base
