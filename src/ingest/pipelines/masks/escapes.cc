#include "ingest/pipelines/masks/escapes.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "data/event/parse/json_escapes.h"
#include "ingest/pipelines/masks/characters.h"
#include "platform/base/hex.h"
#include "platform/base/percent_encoding.h"
#include "platform/base/utf8_encoding.h"

namespace lynxdb::pipelines {
namespace {

constexpr std::size_t kColourCodeBytesMax = 64;
constexpr std::string_view kColourParameters = "0123456789;:?";

// Each take_ function reads the escape whose sign begins `text`, appends its meaning to `out` and
// returns its size. If it is not valid, the result is 0 and `out` is unchanged.

std::size_t take_control_sequence(std::string_view text, std::string& /*out*/) {
  if (text.substr(1).starts_with("(B")) return 3;  // Part of what `tput sgr0` writes.
  if (byte_at(text, 1) != '[') return 0;
  const std::size_t last = past_any(text.substr(0, kColourCodeBytesMax), 2, kColourParameters);
  return base::is_alpha(byte_at(text, last)) ? last + 1 : 0;
}

std::size_t take_octal_control(std::string_view text, std::string& out) {
  if (byte_at(text, 1) != '0' || !is_one_of(byte_at(text, 2), "0123") ||
      !is_one_of(byte_at(text, 3), "01234567"))
    return 0;
  out += static_cast<char>(8 * (text[2] - '0') + (text[3] - '0'));
  return 4;
}

std::size_t take_backslash_escape(std::string_view text, std::string& out) {
  if (event::json_escape_length(text.data(), text.data() + text.size()) > 0)
    return event::append_json_escape(text, out);
  if (text.starts_with("\\e[")) {
    out += '\x1b';
    return 2;
  }
  const int byte = byte_at(text, 1) == 'x' ? base::leading_hex<2>(text.substr(2)) : -1;
  if (byte < 0) return take_octal_control(text, out);
  out += static_cast<char>(byte);
  return 4;
}

std::size_t take_percent_escape(std::string_view text, std::string& out) {
  const int byte = base::leading_percent_escape(text);
  if (byte < 0) return 0;
  out += static_cast<char>(byte);
  return 3;
}

std::size_t take_numeric_entity(std::string_view text, std::string& out) {
  constexpr std::size_t kBytesMax = 12;
  const bool is_hex = has_at(text, 2, "x");
  const char* const last = text.data() + std::min(text.size(), kBytesMax);
  std::uint32_t code = 0;
  const char* const end =
      std::from_chars(text.data() + (is_hex ? 3 : 2), last, code, is_hex ? 16 : 10).ptr;
  const bool is_character = code > 0 && code <= 0x10ffff && (code < 0xd800 || code > 0xdfff);
  if (!is_character || end == last || *end != ';') return 0;
  base::append_utf8(code, out);
  return static_cast<std::size_t>(end - text.data()) + 1;
}

std::size_t take_entity(std::string_view text, std::string& out) {
  constexpr std::pair<std::string_view, char> kEntities[] = {
      {"&quot;", '"'}, {"&apos;", '\''}, {"&lt;", '<'}, {"&gt;", '>'}, {"&amp;", '&'}};
  if (byte_at(text, 1) == '#') return take_numeric_entity(text, out);
  for (const auto& [entity, meaning] : kEntities) {
    if (!text.starts_with(entity)) continue;
    std::size_t size = entity.size();
    // A crawler's loop escapes a link again and again, beyond any limit on nesting.
    while (meaning == '&' && text.substr(size).starts_with("amp;")) size += 4;
    out += meaning;
    return size;
  }
  return 0;
}

std::size_t take_escaped_apostrophe(std::string_view text, std::string& out) {
  if (byte_at(text, 1) != '\'') return 0;
  out += '\'';
  return 2;
}

struct EscapeSyntax {
  char sign;
  std::size_t (*take)(std::string_view text, std::string& out);
};

constexpr EscapeSyntax escape_syntax(Escaping kind) {
  if (kind == Escaping::kTerminal) return {'\x1b', take_control_sequence};
  if (kind == Escaping::kPercent) return {'%', take_percent_escape};
  if (kind == Escaping::kEntity) return {'&', take_entity};
  if (kind == Escaping::kApostrophe) return {'\\', take_escaped_apostrophe};
  if (kind == Escaping::kSyslog) return {'#', take_octal_control};
  return {'\\', take_backslash_escape};
}

template <Escaping Kind>
bool has_escape(std::string_view text) {
  constexpr EscapeSyntax kSyntax = escape_syntax(Kind);
  for (std::size_t at = 0; (at = text.find(kSyntax.sign, at)) != kNowhere; ++at)
    if (std::string meaning; kSyntax.take(text.substr(at), meaning) > 0) return true;
  return false;
}

}  // namespace

Escaping outer_escaping(std::string_view text) {
  using enum Escaping;
  if (has_escape<kTerminal>(text)) return kTerminal;
  const bool has_backslash = text.find('\\') != kNowhere;
  if (has_backslash && has_escape<kBackslash>(text)) {
    // In `&quot;a\\&quot;`, the backslashes belong to the string that the entities enclose.
    const bool is_in_markup = text.find("\\\"") == kNowhere && has_escape<kEntity>(text);
    return is_in_markup ? kEntity : kBackslash;
  }
  if (has_escape<kPercent>(text)) return kPercent;
  if (has_escape<kEntity>(text)) return kEntity;
  if (has_backslash && has_escape<kApostrophe>(text)) return kApostrophe;
  return has_escape<kSyslog>(text) ? kSyslog : kNone;
}

std::string decoded(Escaping kind, std::string_view text, std::vector<std::size_t>* origins) {
  const EscapeSyntax syntax = escape_syntax(kind);
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t escape = std::min(text.find(syntax.sign, at), text.size());
    out += text.substr(at, escape - at);
    for (; origins != nullptr && at < escape; ++at) origins->push_back(at);
    if (escape == text.size()) break;
    const std::size_t size = syntax.take(text.substr(escape), out);
    if (size == 0) out += syntax.sign;
    at = escape + std::max<std::size_t>(size, 1);
    if (origins != nullptr) origins->resize(out.size(), escape);
  }
  if (origins != nullptr) origins->push_back(text.size());
  return out;
}

std::string with_quotes_encoded(Escaping kind, std::string_view text) {
  std::string encoded;
  for (const char c : text) {
    const bool is_special = c == '"' || c == '\\';
    if (is_special && kind == Escaping::kBackslash)
      encoded += {'\\', c};
    else if (is_special && kind == Escaping::kPercent)
      encoded += c == '"' ? "%22" : "%5C";
    else if (c == '"' && kind == Escaping::kEntity)
      encoded += "&quot;";
    else
      encoded += c;
  }
  return encoded;
}

bool is_escaped_quote(std::string_view text, std::size_t at) {
  std::string meaning;
  if (byte_at(text, at) == '&') take_entity(text.substr(at), meaning);
  if (byte_at(text, at) == '\\' && take_escaped_apostrophe(text.substr(at), meaning) == 0)
    take_backslash_escape(text.substr(at), meaning);
  return is_quote(byte_at(meaning, 0));
}

bool follows_colour_code(std::string_view text, std::size_t at) {
  // `K` erases the rest of the line; grep and GCC write it after each colour.
  if (const char last = byte_at(text, at - 1); last != 'm' && last != 'K') return false;
  std::size_t first = at - 1;
  while (at - first < kColourCodeBytesMax && is_one_of(byte_at(text, first - 1), kColourParameters))
    --first;
  return byte_at(text, first - 1) == '[' && (first < at - 1 || byte_at(text, first - 2) == '\x1b');
}

}  // namespace lynxdb::pipelines
