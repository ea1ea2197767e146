#include "data/event/parse/security_header.h"

#include <charconv>

#include "platform/base/ascii.h"

namespace lynxdb::event {
namespace {

// The position after `count` unescaped bars, or npos.
std::size_t skip_header_bars(std::string_view text, std::size_t at, int count) {
  for (; at < text.size(); ++at) {
    if (text[at] == '\\') {
      ++at;
    } else if (text[at] == '|' && --count == 0) {
      return at + 1;
    }
  }
  return std::string_view::npos;
}

// `^`, `x5E`, `0x5E` or `\t`; NUL for anything else.
char leef_separator(std::string_view field) {
  if (field.size() == 1) return field.front();
  if (field == "\\t") return '\t';
  if (field.starts_with('0')) field.remove_prefix(1);
  if (!field.starts_with('x') && !field.starts_with('X')) return '\0';
  unsigned code = 0;
  const char* const end = field.data() + field.size();
  const bool is_hex = std::from_chars(field.data() + 1, end, code, 16).ptr == end;
  return is_hex && code < 0x80 ? static_cast<char>(code) : '\0';
}

void read_leef_separator(std::string_view text, SecurityHeader& header) {
  const std::string_view rest = text.substr(header.end);
  if (const std::size_t bar = rest.find('|', 1); bar != std::string_view::npos) {
    header.separator = leef_separator(rest.substr(0, bar));
    if (header.separator != '\0') header.end += bar + 1;
  }
  if (header.separator == '\0') header.separator = '\t';
  // Relays often turn tabs into spaces, and spaces also occur in values.
  if (header.separator == ' ' ||
      (header.separator == '\t' && text.find('\t', header.end) == std::string_view::npos))
    header.separator = '\0';
}

}  // namespace

std::optional<SecurityHeader> find_security_header(std::string_view text) {
  constexpr std::size_t kPrefixBytesMax = 96;
  const std::size_t name = text.substr(0, kPrefixBytesMax).find("EF:");
  if (name == std::string_view::npos || name + 4 >= text.size()) return std::nullopt;
  const bool is_leef = text.substr(0, name).ends_with("LE");
  if (!is_leef && !text.substr(0, name).ends_with('C')) return std::nullopt;
  const std::size_t begin = name - (is_leef ? 2 : 1);
  if (begin > 0 && !base::is_space(text[begin - 1])) return std::nullopt;
  // Syslog daemons take `CEF:` for a tag and add a space.
  const std::size_t version = name + (text[name + 3] == ' ' ? 4 : 3);
  const std::size_t bar = text.find_first_not_of("0123456789.", version);
  if (!base::is_digit(text[version]) || bar == std::string_view::npos || text[bar] != '|')
    return std::nullopt;
  SecurityHeader header{.begin = begin, .end = skip_header_bars(text, bar, is_leef ? 5 : 7)};
  if (header.end == std::string_view::npos) return SecurityHeader{};
  if (is_leef) read_leef_separator(text, header);
  return header;
}

}  // namespace lynxdb::event
