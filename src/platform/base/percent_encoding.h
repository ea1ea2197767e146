// Percent-encoding of URLs (RFC 3986). All functions accept any bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "platform/base/ascii.h"
#include "platform/base/hex.h"

namespace lynxdb::base {

constexpr bool is_unreserved_in_url(char c) {
  return is_alphanumeric(c) || c == '-' || c == '.' || c == '_' || c == '~';
}

// Writes every byte as %XX, in upper case, except the unreserved characters and those in `kept`.
inline std::string percent_encode(std::string_view text, std::string_view kept = {}) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (is_unreserved_in_url(c) || kept.find(c) != std::string_view::npos)
      encoded += c;
    else
      encoded += {'%', kDigits[byte >> 4U], kDigits[byte & 15U]};
  }
  return encoded;
}

// The byte that a %XX at the start of `text` stands for, or -1.
constexpr int leading_percent_escape(std::string_view text) {
  return text.starts_with('%') ? leading_hex<2>(text.substr(1)) : -1;
}

// Whether every `%` is followed by two hex digits.
constexpr bool has_valid_percent_escapes(std::string_view text) {
  for (std::size_t at = 0; (at = text.find('%', at)) != std::string_view::npos; ++at)
    if (leading_percent_escape(text.substr(at)) < 0) return false;
  return true;
}

// Forms and query strings write a space as `+`; paths do not.
enum class PlusSign : std::uint8_t { kLiteral, kSpace };

// A `%` without two hex digits stays as it is.
inline std::string percent_decode(std::string_view text, PlusSign plus = PlusSign::kLiteral) {
  std::string decoded;
  decoded.reserve(text.size());
  while (!text.empty()) {
    const int byte = leading_percent_escape(text);
    if (byte >= 0)
      decoded += static_cast<char>(byte);
    else
      decoded += plus == PlusSign::kSpace && text.front() == '+' ? ' ' : text.front();
    text.remove_prefix(byte >= 0 ? 3 : 1);
  }
  return decoded;
}

}  // namespace lynxdb::base
