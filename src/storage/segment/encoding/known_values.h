// Takes a value of a kind that is known beforehand out of a text, as template_parser.h would.
// Inline, because template_matcher.cc does little else.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "platform/base/ascii.h"
#include "platform/base/byte_block.h"
#include "platform/base/text_words.h"
#include "storage/segment/encoding/template_rules.h"
#include "storage/segment/encoding/template_tokens.h"

namespace lynxdb::segment {

// The functions set `end` and `number` of a token whose `size` and `begin` are given. They are
// false when no such value stands there.
class KnownValues {
 public:
  // Also false when the parser, with `rule`, would take the characters as another kind.
  LYNXDB_INLINE bool take(std::string_view text, const TokenRule* rule, Token& token) {
    switch (token.kind) {
      case SlotKind::kInteger: {
        if (!take_integer(text, token) || begins_clock(text, token)) return false;
        const std::size_t size = token.end - token.begin;
        return rule == nullptr || (rule->padded != size && std::size_t{rule->hex} * 2 != size);
      }
      case SlotKind::kPadded:
        return take_padded(text, token) && !begins_clock(text, token) &&
               (text[token.begin] == '0' || (rule != nullptr && rule->padded == token.size));
      case SlotKind::kDecimal:
        return take_decimal(text, token);
      case SlotKind::kHex:
        return take_hex<SlotKind::kHex>(text, rule, token);
      case SlotKind::kUpperHex:
        return take_hex<SlotKind::kUpperHex>(text, rule, token);
      case SlotKind::kAddress:
        return take_found(address_at(text, token.begin), token);
      case SlotKind::kTime:
        return take_time(text, token);
      case SlotKind::kClock:
      case SlotKind::kCommaClock: {
        const std::optional<Token> clock = clock_at(text, token.begin);
        return clock && clock->kind == token.kind && clock->size == token.size &&
               take_found(clock, token);
      }
      case SlotKind::kText:
        return take_word(text, rule, token);
      default:
        return false;
    }
  }

  LYNXDB_INLINE static bool take_integer(std::string_view text, Token& token) {
    if (!take_whole(text, token)) return false;
    if (!may_go_on(text, token.end)) return true;
    const auto found = token_in(text, word_at(text, token.begin));
    return found && found->kind == SlotKind::kInteger && found->end == token.end;
  }

  LYNXDB_INLINE static bool take_decimal(std::string_view text, Token& token) {
    if (!take_whole(text, token) || token.end == text.size() || text[token.end] != '.')
      return false;
    if (token.end - token.begin + token.size > kNumberDigitsMax) return false;
    const std::size_t fraction = ++token.end;
    take_digits(text, token);
    return token.end > fraction && token.end - fraction == token.size &&
           !may_go_on(text, token.end);
  }

  LYNXDB_INLINE bool take_time(std::string_view text, Token& token) {
    const std::string_view time = text.substr(token.begin, time_bytes(token.size));
    if (time.size() != time_bytes(token.size)) return false;
    const std::string_view minute = time.substr(0, kMinuteBytes);
    if (!base::same_text(minute, minute_)) {
      const auto ns = exact_minute(minute);
      if (!ns) return false;
      minute_ = minute;
      minute_ns_ = *ns;
    }
    const auto ns = exact_seconds(time.substr(kMinuteBytes), token.size);
    token.end = token.begin + time.size();
    token.number = minute_ns_ + ns.value_or(0);
    return ns.has_value();
  }

 private:
  LYNXDB_INLINE static bool begins_clock(std::string_view text, const Token& digits) {
    return digits.end < text.size() && text[digits.end] == ':' && digits.end - digits.begin == 2 &&
           clock_at(text, digits.begin);
  }

  // Those at token.end go behind those of token.number, which may wrap around.
  LYNXDB_INLINE static void take_digits(std::string_view text, Token& token) {
    auto number = static_cast<std::uint64_t>(token.number);
    std::size_t at = token.end;
    for (; at < text.size(); ++at) {
      const unsigned digit = static_cast<unsigned char>(text[at]) - unsigned{'0'};
      if (digit > 9) break;
      number = number * 10 + digit;
    }
    token.end = at;
    token.number = static_cast<std::int64_t>(number);
  }

  LYNXDB_INLINE static bool take_number(std::string_view text, Token& token) {
    token.end = token.begin;
    token.number = 0;
    take_digits(text, token);
    return token.end > token.begin && token.end - token.begin <= kNumberDigitsMax;
  }

  // A number without zeros ahead.
  LYNXDB_INLINE static bool take_whole(std::string_view text, Token& token) {
    return take_number(text, token) && (text[token.begin] != '0' || token.end == token.begin + 1);
  }

  LYNXDB_INLINE static bool take_padded(std::string_view text, Token& token) {
    return take_number(text, token) && token.end - token.begin == token.size;
  }

  // Whether digits that end here may be the beginning of an address, a decimal or a time.
  LYNXDB_INLINE static bool may_go_on(std::string_view text, std::size_t end) {
    return end + 1 < text.size() && (text[end] == '.' || text[end] == '-') &&
           base::is_digit(text[end + 1]);
  }

  template <SlotKind kKind>
  LYNXDB_INLINE static bool take_hex(std::string_view text, const TokenRule* rule, Token& token) {
    if (!take_hex_digits<kKind>(text, token)) return false;
    if (rule != nullptr && (rule->uuid || (rule->hex == token.size && rule->hex_kind == kKind)))
      return true;
    return word_at(text, token.begin).classes == hex_classes(kKind);
  }

  template <SlotKind kKind>
  LYNXDB_INLINE static bool take_hex_digits(std::string_view text, Token& token) {
    const std::size_t size = std::size_t{token.size} * 2;
    if (text.size() - token.begin < size) return false;
    token.end = token.begin + size;
    if (token.end < text.size() && is_word_char(text[token.end])) return false;
    constexpr std::size_t kBlock = base::kShortBlockBytes;
    if (token.end < kBlock) {
      const Word word = word_at(text, token.begin);
      return word.end == token.end && fit_hex(word.classes, kKind);
    }
    // The last block ends with the token, and may begin before it.
    std::uint32_t others = base::short_not_hex(&text[token.end - kBlock], hex_ten(kKind));
    if (size < kBlock) others >>= kBlock - size;
    for (std::size_t at = token.begin; at + kBlock < token.end; at += kBlock)
      others |= base::short_not_hex(&text[at], hex_ten(kKind));
    return others == 0;
  }

  static bool take_word(std::string_view text, const TokenRule* rule, Token& token) {
    const Word word = word_at(text, token.begin);
    token.end = word.end;
    if (word.end == word.begin) return false;
    if (rule != nullptr && rule->text) return true;
    if ((word.classes & kDigitChar) == 0) return false;
    const auto found = token_in(text, word);
    return found && found->kind == SlotKind::kText && found->end == token.end;
  }

  LYNXDB_INLINE static bool take_found(const std::optional<Token>& found, Token& token) {
    if (found) token = *found;
    return found.has_value();
  }

  // Of the last time, borrowed from its text: the next is mostly of the same.
  std::string_view minute_;
  std::int64_t minute_ns_ = 0;
};

}  // namespace lynxdb::segment
