#include "ingest/pipelines/masks/escapes.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>

#include "platform/base/percent_encoding.h"

namespace lynxdb::pipelines {
namespace {

// Of `\uXXXX` at the start of `text`.
std::optional<std::uint32_t> escaped_unit(std::string_view text) {
  if (text.size() < 6 || !text.starts_with("\\u")) return std::nullopt;
  std::uint32_t unit = 0;
  const auto [end, error] = std::from_chars(text.data() + 2, text.data() + 6, unit, 16);
  return error == std::errc() && end == text.data() + 6 ? std::optional(unit) : std::nullopt;
}

void append_code_point(std::uint32_t code, std::string& out) {
  const unsigned trailing = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  constexpr std::uint32_t kLeads[] = {0, 0xc0, 0xe0, 0xf0};
  out += static_cast<char>(kLeads[trailing] | code >> (6 * trailing));
  for (unsigned left = trailing; left > 0; --left)
    out += static_cast<char>(0x80U | ((code >> (6 * (left - 1))) & 0x3fU));
}

// `text` begins with a backslash. Returns how many of its bytes were used.
std::size_t append_unescaped(std::string_view text, std::string& out) {
  constexpr std::string_view kLetters = "\"\\/bfnrt";
  constexpr std::string_view kMeanings = "\"\\/\b\f\n\r\t";
  if (const std::optional<std::uint32_t> unit = escaped_unit(text)) {
    const std::uint32_t low = escaped_unit(text.substr(6)).value_or(0);
    const bool is_pair = *unit >> 10U == 0x36 && low >> 10U == 0x37;
    const bool is_half = *unit >> 11U == 0x1b;
    append_code_point(is_pair   ? 0x10000 + ((*unit & 0x3ffU) << 10U) + (low & 0x3ffU)
                      : is_half ? 0xfffd
                                : *unit,
                      out);
    return is_pair ? 12 : 6;
  }
  const std::size_t letter = text.size() < 2 ? std::string_view::npos : kLetters.find(text[1]);
  out += letter == std::string_view::npos ? '\\' : kMeanings[letter];
  return letter == std::string_view::npos ? 1 : 2;
}

std::size_t append_percent_decoded(std::string_view text, std::string& out) {
  const int byte = base::leading_percent_escape(text);
  out += byte < 0 ? '%' : static_cast<char>(byte);
  return byte < 0 ? 1 : 3;
}

template <typename Append>
std::string without_escapes(std::string_view text, char sign, const Append& append,
                            std::vector<std::size_t>* origins) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t escape = std::min(text.find(sign, at), text.size());
    out += text.substr(at, escape - at);
    for (; origins != nullptr && at < escape; ++at) origins->push_back(at);
    if (escape == text.size()) break;
    at = escape + append(text.substr(escape), out);
    if (origins != nullptr) origins->resize(out.size(), escape);
  }
  if (origins != nullptr) origins->push_back(text.size());
  return out;
}

}  // namespace

std::string unescaped(std::string_view text, std::vector<std::size_t>* origins) {
  return without_escapes(text, '\\', append_unescaped, origins);
}

bool has_percent_escape(std::string_view text) {
  for (std::size_t at = 0; (at = text.find('%', at)) != std::string_view::npos; ++at)
    if (base::leading_percent_escape(text.substr(at)) >= 0) return true;
  return false;
}

std::string percent_decoded(std::string_view text, std::vector<std::size_t>* origins) {
  return without_escapes(text, '%', append_percent_decoded, origins);
}

}  // namespace lynxdb::pipelines
