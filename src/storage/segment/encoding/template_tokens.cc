#include "storage/segment/encoding/template_tokens.h"

#include <algorithm>

#include "data/event/time/civil.h"
#include "platform/base/ascii.h"
#include "storage/segment/encoding/slot_text.h"

namespace lynxdb::segment {
namespace {

// Shorter ones are more often words, and gain little.
constexpr std::size_t kHexCharsMin = 8;

using base::is_digit;

bool digit_at(std::string_view text, std::size_t at) {
  return at < text.size() && is_digit(text[at]);
}

std::size_t digits_end(std::string_view text, std::size_t at) {
  while (digit_at(text, at)) ++at;
  return at;
}

std::int64_t number_of(std::string_view digits) {
  std::int64_t number = 0;
  for (const char c : digits) number = number * 10 + (c - '0');
  return number;
}

// --- Times ---------------------------------------------------------------------------------------

// Digits where `form` has 0, and the same character elsewhere.
bool has_form(std::string_view text, std::string_view form) {
  if (text.size() < form.size()) return false;
  for (std::size_t i = 0; i < form.size(); ++i) {
    if (form[i] == '0' ? !is_digit(text[i]) : text[i] != form[i]) return false;
  }
  return true;
}

constexpr std::string_view kTimeForm = "0000-00-00T00:00:00";

std::int32_t field(std::string_view text, std::size_t at, std::size_t size) {
  return static_cast<std::int32_t>(number_of(text.substr(at, size)));
}

std::optional<Token> time_at(std::string_view text, std::size_t begin) {
  const std::string_view from = text.substr(begin);
  if (!has_form(from, kTimeForm)) return std::nullopt;
  std::size_t end = kTimeForm.size();
  if (end < from.size() && from[end] == '.') end = digits_end(from, end + 1);
  const std::size_t digits = end > kTimeForm.size() ? end - kTimeForm.size() - 1 : 0;
  const bool point_alone = end > kTimeForm.size() && digits == 0;
  if (point_alone || digits > kTimeDigitsMax || end >= from.size() || from[end] != 'Z') {
    return std::nullopt;
  }
  const auto minute = exact_minute(from.substr(0, kMinuteBytes));
  const auto seconds = exact_seconds(from.substr(kMinuteBytes, end + 1 - kMinuteBytes),
                                     static_cast<unsigned>(digits));
  if (!minute || !seconds) return std::nullopt;
  return Token{.kind = SlotKind::kTime,
               .size = static_cast<std::uint8_t>(digits),
               .begin = begin,
               .end = begin + end + 1,
               .number = *minute + *seconds};
}

// --- Numbers -------------------------------------------------------------------------------------

std::optional<Token> number_at(std::string_view text, std::size_t begin) {
  const std::size_t end = digits_end(text, begin);
  if (end - begin > kNumberDigitsMax) return std::nullopt;
  Token token{.kind = SlotKind::kInteger, .begin = begin, .end = end};
  token.number = number_of(text.substr(begin, end - begin));
  token.zeros_ahead = text[begin] == '0' && end - begin > 1;
  if (token.zeros_ahead) {
    token.kind = SlotKind::kPadded;
    token.size = static_cast<std::uint8_t>(end - begin);
    return token;
  }
  if (end >= text.size() || text[end] != '.' || !digit_at(text, end + 1)) return token;
  const std::size_t fraction_end = digits_end(text, end + 1);
  const std::size_t digits = fraction_end - end - 1;
  const bool versions =
      fraction_end < text.size() && text[fraction_end] == '.' && digit_at(text, fraction_end + 1);
  if (versions || (end - begin) + digits > kNumberDigitsMax) return token;
  token.kind = SlotKind::kDecimal;
  token.size = static_cast<std::uint8_t>(digits);
  for (const char c : text.substr(end + 1, digits)) token.number = token.number * 10 + (c - '0');
  token.end = fraction_end;
  return token;
}

// How often the word turns from letters to digits or back.
std::size_t turns(std::string_view word) {
  std::size_t count = 0;
  for (std::size_t i = 1; i < word.size(); ++i) {
    count += is_digit(word[i]) != is_digit(word[i - 1]) ? 1 : 0;
  }
  return count;
}

}  // namespace

Word word_at(std::string_view text, std::size_t begin) {
  Word word{begin, begin, 0};
  while (word.end < text.size()) {
    const std::uint8_t c = char_class(text[word.end]);
    if (c == 0) break;
    word.classes |= c;
    ++word.end;
  }
  return word;
}

std::optional<Token> hex_token(const Word& word, SlotKind kind) {
  const std::size_t size = word.end - word.begin;
  if (!fit_hex(word.classes, kind) || size < kHexCharsMin || size % 2 != 0 ||
      size / 2 > kHexBytesMax) {
    return std::nullopt;
  }
  return Token{.kind = kind,
               .size = static_cast<std::uint8_t>(size / 2),
               .begin = word.begin,
               .end = word.end};
}

bool begins_uuid(std::string_view text, const Word& word, SlotKind kind) {
  Word group = word;
  for (std::size_t i = 0;; ++i) {
    if (group.end - group.begin != std::size_t{kUuidGroupBytes[i]} * 2 ||
        !fit_hex(group.classes, kind))
      return false;
    if (i + 1 == kUuidGroupBytes.size()) return true;
    if (group.end == text.size() || text[group.end] != '-') return false;
    group = word_at(text, group.end + 1);
  }
}

std::optional<Token> token_in(std::string_view text, const Word& word) {
  const std::size_t size = word.end - word.begin;
  if (word.classes == hex_classes(SlotKind::kHex)) {
    if (auto token = hex_token(word, SlotKind::kHex)) return token;
  }
  if (word.classes == hex_classes(SlotKind::kUpperHex)) {
    if (auto token = hex_token(word, SlotKind::kUpperHex)) return token;
  }
  if ((word.classes & ~kDigitChar) == 0) {
    if (size == 4) {
      if (auto token = time_at(text, word.begin)) return token;
    }
    if (size <= 3) {
      if (auto token = address_at(text, word.begin)) return token;
    }
  }
  const std::string_view letters = text.substr(word.begin, size);
  // Random letters and digits would make a template for each row if only the digits were taken.
  constexpr std::size_t kTurnsMax = 3;
  if (turns(letters) > kTurnsMax) {
    return Token{.kind = SlotKind::kText, .begin = word.begin, .end = word.end};
  }
  const auto digits =
      static_cast<std::size_t>(std::ranges::find_if(letters, is_digit) - letters.begin());
  if (auto token = number_at(text, word.begin + digits)) return token;
  return Token{.kind = SlotKind::kText, .begin = word.begin, .end = word.end};
}

std::optional<Token> address_at(std::string_view text, std::size_t begin) {
  std::uint32_t address = 0;
  std::size_t at = begin;
  for (int part = 0; part < 4; ++part) {
    if (part > 0 && (at == text.size() || text[at++] != '.')) return std::nullopt;
    if (!digit_at(text, at)) return std::nullopt;
    auto value = static_cast<std::uint32_t>(text[at++] - '0');
    // A fourth digit, or one behind a zero, fails as what follows the part.
    for (int more = 0; more < 2 && value != 0 && digit_at(text, at); ++more)
      value = value * 10 + static_cast<std::uint32_t>(text[at++] - '0');
    if (value > 255) return std::nullopt;
    address = address << 8U | value;
  }
  if (at < text.size() && is_word_char(text[at])) return std::nullopt;
  if (at + 1 < text.size() && text[at] == '.' && is_word_char(text[at + 1])) return std::nullopt;
  return Token{.kind = SlotKind::kAddress, .begin = begin, .end = at, .number = address};
}

std::optional<Token> clock_at(std::string_view text, std::size_t begin) {
  constexpr std::string_view kClockForm = "00:00:00";
  constexpr std::size_t kDigitsBehindComma = 3;
  const std::string_view from = text.substr(begin);
  if (!has_form(from, kClockForm) || digit_at(from, kClockForm.size())) return std::nullopt;
  const auto two_digits = [&](std::size_t at) {
    return (from[at] - '0') * 10 + (from[at + 1] - '0');
  };
  if (two_digits(0) > 23 || from[3] > '5' || from[6] > '5') return std::nullopt;
  Token token{.kind = SlotKind::kClock,
              .begin = begin,
              .end = begin + kClockForm.size(),
              .number = (two_digits(0) * 60 + two_digits(3)) * 60 + two_digits(6)};
  const char separator = token.end < text.size() ? text[token.end] : ' ';
  if (separator == '.' || separator == ',') {
    const std::size_t digits = digits_end(text, token.end + 1) - (token.end + 1);
    if (separator == ',' ? digits == kDigitsBehindComma : digits > 0 && digits <= kTimeDigitsMax) {
      if (separator == ',') token.kind = SlotKind::kCommaClock;
      token.size = static_cast<std::uint8_t>(digits);
      for (const char c : text.substr(token.end + 1, digits))
        token.number = token.number * 10 + (c - '0');
      token.end += 1 + digits;
    }
  }
  token.number *= static_cast<std::int64_t>(slot_text::kPowersOfTen[kTimeDigitsMax - token.size]);
  return token;
}

std::optional<std::int64_t> exact_minute(std::string_view text) {
  if (!has_form(text, kTimeForm.substr(0, kMinuteBytes))) return std::nullopt;
  event::CivilTime time;
  time.year = field(text, 0, 4);
  time.month = field(text, 5, 2);
  time.day = field(text, 8, 2);
  time.hour = field(text, 11, 2);
  time.minute = field(text, 14, 2);
  time.second = 59;  // All of the minute must be within what a time can be.
  const auto ns = event::ns_of(time, 0);
  if (!ns) return std::nullopt;
  return *ns - time.second * event::kNsPerSecond;
}

std::optional<std::int64_t> exact_seconds(std::string_view text, unsigned fraction_digits) {
  // A leap second has no time of its own.
  if (!has_form(text, ":00") || text[1] > '5' || text.back() != 'Z') return std::nullopt;
  if (fraction_digits > 0 && text[3] != '.') return std::nullopt;
  std::int64_t units = field(text, 1, 2);
  for (const char c : text.substr(4, fraction_digits)) {
    if (!is_digit(c)) return std::nullopt;
    units = units * 10 + (c - '0');
  }
  return units *
         static_cast<std::int64_t>(slot_text::kPowersOfTen[kTimeDigitsMax - fraction_digits]);
}

}  // namespace lynxdb::segment
