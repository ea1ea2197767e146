#include "query/elastic/query/text_patterns.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/case_fold.h"
#include "platform/base/utf8.h"
#include "platform/base/utf8_decoding.h"
#include "query/elastic/query/regex_pieces.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/search/escapes.h"

namespace lynxdb::elastic {
namespace {

// In a line as it is stored, the `n` of `\n` and the `m` of a terminal's colour are no letters.
std::string word_start() {
  return fmt::format(R"((?:\A|{}|{}|{}|\[[0-9;]+m))", kNoWordCharacter, spl2::kEscapeBeforeWord,
                     spl2::kColourBeforeWord);
}

std::string word_end() { return fmt::format(R"((?:\z|{}))", kNoWordCharacter); }

bool is_wildcard(std::string_view character) {
  return character.front() == kAnyRun || character.front() == kAnyCharacter;
}

std::uint32_t code_point(std::string_view character) {
  if (character.size() == 1) return static_cast<unsigned char>(character.front());
  return static_cast<std::uint32_t>(base::first_character(character).code);
}

// RE2 folds case, but not that of dotted and dotless i, nor that of a letter that is escaped.
std::string written_regex(std::string_view character, bool folds) {
  if (!base::is_utf8(character)) return literal_regex(character);
  const std::vector<std::string> variants =
      folds ? base::case_variants(character) : std::vector{std::string(character)};
  const bool is_plain = variants.size() == 1 && !spl2::may_be_escaped(character.front());
  return is_plain ? literal_regex(character) : spl2::regex_with_escapes(variants);
}

std::string whole_value_regex(std::string_view text) {
  const bool folds = base::needs_folding(text);
  std::string inner;
  for (const std::string_view character : characters_of(text))
    inner += character.front() == kAnyRun                 ? ".*"
             : character.front() == kAnyCharacter         ? "."
             : folds && base::fold_case(character) == "i" ? "[iİı]"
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
  const bool folds = base::needs_folding(text);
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
                                                  : written_regex(character, folds);
  }
  return fmt::format("(?i){}({}){}", starts_word ? word_start() : "", inner,
                     ends_word ? word_end() : "");
}

// During an upgrade, searches fold only A to Z. So a letter with other variants ends a piece.
std::string wider_search(std::string_view text, std::string_view field) {
  constexpr std::uint32_t kFirstWithoutCase = 0x2e80;
  constexpr std::uint32_t kLastWithoutCase = 0x9fff;
  const bool folds = base::needs_folding(text);
  std::vector<std::string> pieces(1);
  for (const std::string_view character : characters_of(text)) {
    const std::uint32_t code = code_point(character);
    const bool is_certain =
        (code > ' ' && code < 0x7f && character.find_first_of("\"\\/<>&='+`") != 0) ||
        (code >= kFirstWithoutCase && code <= kLastWithoutCase);
    if (is_certain && (!folds || base::case_variants(character).size() == 1))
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
