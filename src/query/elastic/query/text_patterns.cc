#include "query/elastic/query/text_patterns.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "platform/base/ascii.h"
#include "query/elastic/query/regex_pieces.h"
#include "query/spl2/printing/name_printer.h"

namespace lynxdb::elastic {
namespace {

// In a line as it is stored, the `n` of `\n` and the `m` of a terminal's colour are no letters.
std::string word_start() {
  return fmt::format(R"((?:\A|{}|\\[nrt]|\\u00[0-3][0-9a-f]|\[[0-9;]+m))", kNoWordCharacter);
}

std::string word_end() { return fmt::format(R"((?:\z|{}))", kNoWordCharacter); }

bool is_wildcard(std::string_view character) {
  return character.front() == kAnyRun || character.front() == kAnyCharacter;
}

std::uint32_t code_point(std::string_view character) {
  const auto lead = static_cast<unsigned char>(character.front());
  if (character.size() == 1) return lead;
  std::uint32_t code = lead & (0xffU >> (character.size() + 1));
  for (const char c : character.substr(1))
    code = code << 6U | (static_cast<unsigned char>(c) & 63U);
  return code;
}

// The character, or an escape of JSON for it.
std::string written_regex(std::string_view character) {
  const std::uint32_t code = code_point(character);
  const std::string plain = literal_regex(character);
  if (code >= 0x10000)
    return fmt::format(R"((?:{}|\\u{:04x}\\u{:04x}))", plain, 0xd7c0 + (code >> 10U),
                       0xdc00 + (code & 0x3ffU));
  if (code == '"' || code == '\\' || code == '/')
    return fmt::format(R"((?:\\?{}|\\u{:04x}))", plain, code);
  const bool may_be_escaped = code < ' ' || code >= 0x80 || character.find_first_of("<>&='+`") == 0;
  return may_be_escaped ? fmt::format(R"((?:{}|\\u{:04x}))", plain, code) : plain;
}

std::string whole_value_regex(std::string_view text) {
  std::string inner;
  for (const std::string_view character : characters_of(text))
    inner += character.front() == kAnyRun         ? ".*"
             : character.front() == kAnyCharacter ? "."
                                                  : literal_regex(character);
  return anchored(inner, Extent::kWholeValue);
}

}  // namespace

std::vector<std::string_view> characters_of(std::string_view text) {
  std::vector<std::string_view> characters;
  while (!text.empty()) {
    const auto lead = static_cast<unsigned char>(text.front());
    const std::size_t size = lead < 0xc0 || lead > 0xf4 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
    characters.push_back(text.substr(0, size));
    text.remove_prefix(characters.back().size());
  }
  return characters;
}

bool is_word_character(std::string_view character) {
  if (character.size() == 2) return code_point(character) >= 0xc0;
  return base::is_alphanumeric(character.front()) || character == "_";
}

std::string literal_regex(std::string_view character) {
  if (character.size() > 1 || is_word_character(character)) return std::string(character);
  return fmt::format(R"(\x{:02x})", code_point(character));
}

std::string anchored(std::string_view inner, Extent extent, bool ignores_case) {
  if (extent == Extent::kWords) return fmt::format("(?i){}({}){}", word_start(), inner, word_end());
  return fmt::format(R"((?s{})\A({})\z)", ignores_case ? "i" : "", inner);
}

std::string text_regex(std::string_view text, Extent extent) {
  if (extent == Extent::kWholeValue) return whole_value_regex(text);
  // Elasticsearch takes `java.io.IOException` for one word, which `java.*Exception` finds.
  const std::string any_run = text.find('.') == std::string_view::npos
                                  ? fmt::format("{}*", kWordCharacter)
                                  : fmt::format(R"((?:{}|\.)*)", kWordCharacter);
  std::string inner;
  bool starts_word = false;
  bool ends_word = false;
  bool is_after_space = false;
  for (const std::string_view character : characters_of(text)) {
    if (base::is_space(character.front())) {
      is_after_space = !inner.empty();
      continue;
    }
    ends_word = is_wildcard(character) || is_word_character(character);
    if (inner.empty()) starts_word = ends_word;
    if (std::exchange(is_after_space, false)) inner += kBetweenWords;
    inner += character.front() == kAnyRun         ? any_run
             : character.front() == kAnyCharacter ? std::string(kWordCharacter)
                                                  : written_regex(character);
  }
  return fmt::format("(?i){}({}){}", starts_word ? word_start() : "", inner,
                     ends_word ? word_end() : "");
}

// Searches know the case of A to Z only, so other letters that have one end a piece.
std::string wider_search(std::string_view text, std::string_view field) {
  constexpr std::uint32_t kFirstWithoutCase = 0x2e80;
  constexpr std::uint32_t kLastWithoutCase = 0x9fff;
  std::vector<std::string> pieces(1);
  for (const std::string_view character : characters_of(text)) {
    const std::uint32_t code = code_point(character);
    const bool is_certain =
        (code > ' ' && code < 0x7f && character.find_first_of("\"\\/<>&='+`") != 0) ||
        (code >= kFirstWithoutCase && code <= kLastWithoutCase);
    if (is_certain)
      pieces.back() += character;
    else if (!pieces.back().empty())
      pieces.emplace_back();
  }
  if (pieces.back().empty()) pieces.pop_back();
  for (std::string& piece : pieces)
    piece = field.empty() ? search_value(piece)
                          : fmt::format("{}={}", field, search_value(kAnyRun + piece + kAnyRun));
  return pieces.empty() ? "" : fmt::format("({})", fmt::join(pieces, " AND "));
}

std::string search_value(std::string_view text) {
  std::string value;
  for (const char c : spl2::in_quotes(text)) {
    if (c == '*') value += '\\';
    value += c == kAnyRun ? '*' : c;
  }
  return value;
}

}  // namespace lynxdb::elastic
