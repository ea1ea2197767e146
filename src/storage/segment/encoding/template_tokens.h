// Finds the parts of a text that look like values: numbers, addresses, times, hexadecimal ids.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "storage/segment/encoding/template_format.h"

namespace lynxdb::segment {

// Bits of a character's class.
inline constexpr std::uint8_t kDigitChar = 1;
inline constexpr std::uint8_t kHexChar = 2;       // a-f
inline constexpr std::uint8_t kOtherChar = 4;     // All other letters, '_' and bytes from 0x80.
inline constexpr std::uint8_t kUpperHexChar = 8;  // A-F

inline constexpr std::array<std::uint8_t, 256> kCharClasses = [] {
  std::array<std::uint8_t, 256> classes{};
  for (std::size_t c = 0; c < 256; ++c) {
    const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    if (c >= '0' && c <= '9') {
      classes[c] = kDigitChar;
    } else if (c >= 'a' && c <= 'f') {
      classes[c] = kHexChar;
    } else if (c >= 'A' && c <= 'F') {
      classes[c] = kUpperHexChar;
    } else if (letter || c == '_' || c >= 0x80) {
      classes[c] = kOtherChar;
    }
  }
  return classes;
}();

inline std::uint8_t char_class(char c) { return kCharClasses[static_cast<unsigned char>(c)]; }
inline bool is_word_char(char c) { return char_class(c) != 0; }

struct Token {
  SlotKind kind = SlotKind::kText;
  std::uint8_t size = 0;
  std::size_t begin = 0;
  std::size_t end = 0;
  std::int64_t number = 0;   // Of all kinds but hex and text.
  bool zeros_ahead = false;  // A kPadded one that is no kInteger.
};

// A run of word characters.
struct Word {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::uint8_t classes = 0;  // Of all its characters together.
};

// Those that a hexadecimal slot of this kind can hold.
constexpr std::uint8_t hex_classes(SlotKind kind) {
  return kDigitChar | (kind == SlotKind::kUpperHex ? kUpperHexChar : kHexChar);
}
constexpr bool fit_hex(std::uint8_t classes, SlotKind kind) {
  return (classes & ~hex_classes(kind)) == 0;
}

Word word_at(std::string_view text, std::size_t begin);

// The first token in `word`, which has digits; it may reach beyond it (an address, a decimal).
// Nullopt when nothing of it is worth taking out.
std::optional<Token> token_in(std::string_view text, const Word& word);

// `word` as one token of hexadecimal digits, whatever they are; nullopt when it is none.
std::optional<Token> hex_token(const Word& word, SlotKind kind);

// A UUID is five groups of so many bytes in hexadecimal digits, with a minus between them.
inline constexpr std::array<std::uint8_t, 5> kUuidGroupBytes = {4, 2, 2, 2, 6};
// Whether one begins with `word` whose groups all fit slots of `kind`.
bool begins_uuid(std::string_view text, const Word& word, SlotKind kind);

// The IPv4 address that begins at `begin`, if one does.
std::optional<Token> address_at(std::string_view text, std::size_t begin);

// The time of day that begins at `begin`, if one does: 15:04:05, 15:04:05.000000 or 15:04:05,000.
std::optional<Token> clock_at(std::string_view text, std::size_t begin);

// A time of the form that kTime renders is a minute, 2006-01-02T15:04, and its seconds, :05.000Z.
inline constexpr std::size_t kMinuteBytes = 16;
constexpr std::size_t time_bytes(unsigned fraction_digits) {
  return kMinuteBytes + 4 + (fraction_digits == 0 ? 0 : fraction_digits + 1);
}
// The nanoseconds of `text`, which has the size of such a part; nullopt when it is none.
std::optional<std::int64_t> exact_minute(std::string_view text);
std::optional<std::int64_t> exact_seconds(std::string_view text, unsigned fraction_digits);

}  // namespace lynxdb::segment
