#include "data/patterns/stand_ins.h"

#include <algorithm>

#include "data/patterns/characters.h"
#include "data/patterns/template.h"

namespace lynxdb::patterns {
namespace {

constexpr Freedom kFreeInteger = kFreeNumber | kFreeSign;

bool is_capital(char c) { return c >= 'A' && c <= 'Z'; }
bool is_printable(char c) { return c > ' ' && c <= '~'; }

// Where the bytes of these classes begin that end at `end`.
std::size_t run_begin(std::string_view text, std::size_t end, Classes wanted) {
  while (is_at(text, end - 1, wanted)) --end;
  return end;
}

// Whether a number after this text and a space could be a day or a year.
bool may_end_in_time(std::string_view text) {
  if (text.empty() || !is_printable(text.back()) || is_capital(text.back())) return true;
  if (!has_any(class_of(text.back()), kLetter)) return has_any(class_of(text.back()), kDigit);
  return text.size() < 3 || is_capital(text[text.size() - 3]);
}

// A single digit is part of its word, as in `ssh2`. Of longer runs only years are told apart.
void append_with_plain_digits(std::string_view value, std::string& key) {
  const std::size_t base = key.size();
  key += value;
  for (std::size_t at = 0; at < value.size(); ++at) {
    const std::size_t digits = run_length(value, at, kDigit);
    if (digits > 1) key.replace(base + at, digits, digits, '1');
    if (digits == 4 && is_among(value.substr(at, 2), {"19", "20"})) key[base + at] = '2';
    at += digits;
  }
}

// One word that is masked as it would be alone, unless a time begins at its end.
bool is_masked_alone(std::string_view value) {
  constexpr std::size_t kTimeWordMax = 7;  // `2026T10`
  if (value.empty() || !std::ranges::all_of(value, is_printable)) return false;
  const bool may_continue_time =
      is_at(value, 0, kPlus | kMinus) || ((is_at(value, 0, kDigit) || is_capital(value[0])) &&
                                          run_length(value, 0, kWord) <= kTimeWordMax);
  return !may_continue_time && !has_any(classes_of(value), kBorder | kBackslash) &&
         value.find(',') == kNowhere;
}

}  // namespace

Freedom freedom_after(std::string_view text, Freedom beyond) {
  if (text.empty()) return beyond;
  const char last = text.back();
  if (last == ' ')
    return may_end_in_time(without_last(text, " ,")) ? kFreeDigits | kFreeWord : kFreeAll;
  if (has_any(class_of(last), kBorder)) return kFreeAll;
  if (last == '=') {
    // Unless the key is part of a link.
    const std::size_t key = run_begin(text, text.size() - 1, kWord | kDot | kMinus);
    if (key == 0 ? (beyond & kFreeWord) != 0 : is_at(text, key - 1, kBorder)) return kFreeAll;
  }
  if (last == '=' || last == ';' || text.ends_with("\":")) return kFreeDigits | kFreeInteger;
  return has_any(class_of(last), kDigit) ? 0 : kFreeDigits;
}

Freedom freedom_before(std::string_view text, Freedom beyond) {
  if (text.empty() || (text == "\n" && beyond == kFreeAll)) return beyond;
  if (text[0] == ' ') {
    const bool may_be_month = text.size() < 2 || !is_printable(text[1]) || is_capital(text[1]);
    return may_be_month ? kFreeDigits | kFreeWord : kFreeAll;
  }
  if (is_at(text, 0, kBorder) || ((text[0] == ',' || text[0] == ';') && is_at(text, 1, kBorder)))
    return kFreeAll;
  // A unit, but not the rest of a hexadecimal number.
  if (text[0] == '%' || (text[0] > 'f' && text[0] < 'x')) return kFreeDigits | kFreeNumber;
  return is_at(text, 0, kDigit) ? 0 : kFreeDigits;
}

void append_value_key(std::string_view value, Freedom freedom, std::string& key) {
  if ((freedom & kFreeWord) != 0 && is_masked_alone(value)) {
    thread_local ValueMasker masker;
    const std::string_view masked = masker.mask(value);
    if (masked.find("<time>") == kNowhere) {
      // `?day=12` may go on with ` Jan 2026`.
      constexpr std::size_t kDayBytesMax = 6;  // `12-Jan`
      const std::size_t day =
          run_begin(value, value.size(), kWord | kDot | kColon | kSlash | kPlus | kMinus);
      key.append("w").append(masked);
      if (value.size() - day > kDayBytesMax) return;
      key.append(" ").append(masker.mask(value.substr(0, day))).append(" ");
      return append_with_plain_digits(value.substr(day), key);
    }
  }
  key += 't';
  if ((freedom & kFreeDigits) != 0) return append_with_plain_digits(value, key);
  key += value;
}

// No branches, so that it is vectorised.
std::string_view shape_of_digits(std::string_view message, std::string& buffer) {
  const std::size_t size = message.size();
  buffer.resize(std::max(buffer.size(), 2 * size + 2));
  auto* __restrict const in = reinterpret_cast<unsigned char*>(buffer.data() + size);
  char* __restrict const out = buffer.data();
  in[0] = in[size + 1] = ' ';
  std::ranges::copy(message, in + 1);
  for (std::size_t i = 0; i < size; ++i) {
    const unsigned char c = in[i + 1];
    const unsigned char next = in[i + 2];
    const auto is = [](bool fact) { return static_cast<std::uint8_t>(fact); };
    const std::uint8_t century =
        (is(c == '1') & is(next == '9')) | (is(c == '2') & is(next == '0'));
    const std::uint8_t matters =
        (is(in[i] <= ' ') & century) | (is(c == '0') & is((next | 0x20U) == 'x'));
    const auto digit = static_cast<char>('1' - matters);
    out[i] = static_cast<unsigned char>(c - '0') < 10 ? digit : static_cast<char>(c);
  }
  return {out, size};
}

unsigned digits_in(std::string_view text) {
  unsigned digits = 0;
  for (const char c : text)
    digits |= class_of(c) == kDigit ? 1U << static_cast<unsigned>(c - '0') : 0;
  return digits;
}

std::u16string places_of_digits(std::string_view message, unsigned digits) {
  std::u16string places;
  for (std::size_t at = 0; digits != 0 && at < message.size(); ++at)
    if ((digits_in(message.substr(at, 1)) & digits) != 0 && !is_at(message, at - 1, kDigit) &&
        !is_at(message, at + 1, kDigit))
      places += static_cast<char16_t>(at);
  return places;
}

bool may_stand_in(std::string_view message) {
  if (without_last(message, "\n").find('\n') != kNowhere) return false;
  return !message.starts_with('{') ||
         (message.find("\\u") == kNowhere && message.find("\\n") == kNowhere);
}

}  // namespace lynxdb::patterns
