// Splits a line into `key`, `key=value` and `key="quoted value"`, as Loki does.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "platform/base/utf8.h"
#include "query/logql/stages/field_text.h"

namespace lynxdb::logql::stages {

struct LogfmtPair {
  std::string_view key{};
  RawText value{};
};

class LogfmtReader {
 public:
  explicit LogfmtReader(std::string_view line)
      : at_(line.data()), end_(line.data() + line.size()) {}

  static bool is_separator(char c) { return static_cast<unsigned char>(c) <= ' '; }

  // Moves to the next pair. False at the end of the line.
  bool has_next() {
    while (at_ != end_ && is_separator(*at_)) ++at_;
    return at_ != end_;
  }
  const char* position() const { return at_; }

  // Requires has_next(). Returns what is wrong with the pair, or nothing; either way it is passed.
  std::string_view read(LogfmtPair& pair) {
    std::uint8_t classes = 0;
    pair = {.key = take_word(classes)};
    if (next_is('"')) return skip_pair("a key contains a quote");
    if (pair.key.empty()) return skip_pair("a value has no key");
    if ((classes & kNotAscii) != 0 && !base::is_utf8(pair.key))
      return skip_pair("a key is not valid UTF-8");
    if (!next_is('=')) return {};
    ++at_;
    if (next_is('"')) return read_quoted(pair.value);
    pair.value.text = take_word(classes);
    if (next_is('"') || next_is('=')) return skip_pair("an unquoted value contains '=' or a quote");
    return {};
  }

 private:
  static constexpr std::uint8_t kEndsWord = 1;
  static constexpr std::uint8_t kNotAscii = 2;
  static constexpr auto kClasses = [] {
    std::array<std::uint8_t, 256> table{};
    std::fill_n(table.begin(), ' ' + 1, kEndsWord);
    std::fill(table.begin() + 0x80, table.end(), kNotAscii);
    table['='] = table['"'] = kEndsWord;
    return table;
  }();

  bool next_is(char c) const { return at_ != end_ && *at_ == c; }

  std::string_view take_word(std::uint8_t& classes) {
    const char* const begin = at_;
    const char* p = begin;
    std::uint8_t seen = 0;
    for (; p != end_; ++p) {
      const std::uint8_t of_byte = kClasses[static_cast<unsigned char>(*p)];
      if (of_byte == kEndsWord) break;
      seen |= of_byte;
    }
    classes = seen;
    at_ = p;
    return {begin, p};
  }

  std::string_view skip_pair(std::string_view problem) {
    at_ = std::find_if(at_, end_, is_separator);
    return problem;
  }

  std::string_view read_quoted(RawText& value) {
    if (!take_quoted(++at_, end_, value)) return "a quoted value is not closed";
    if (value.has_escapes && !has_valid_escapes(value.text, true))
      return "a quoted value has an invalid escape";
    return {};
  }

  const char* at_;
  const char* end_;
};

}  // namespace lynxdb::logql::stages
