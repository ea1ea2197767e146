// The values of template slots as text. Each function writes at `out`, may write up to 8 bytes
// beyond what it means to, and gives the end. Those that give null refuse a value which their slot
// cannot have: it comes from damage alone.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>

#include "data/event/time/civil.h"
#include "storage/segment/encoding/template_format.h"

namespace lynxdb::segment::slot_text {

static_assert(std::endian::native == std::endian::little);

// At most this many bytes come of a number or a time.
inline constexpr std::size_t kNumberBytesMax = 48;

inline constexpr auto kPowersOfTen = [] {
  std::array<std::uint64_t, kNumberDigitsMax + 1> powers{1};
  for (std::size_t i = 1; i < powers.size(); ++i) powers[i] = powers[i - 1] * 10;
  return powers;
}();
inline constexpr std::uint64_t kEightDigits = kPowersOfTen[8];

inline std::uint32_t digit_count(std::int64_t value) {
  const std::uint64_t number = (static_cast<std::uint64_t>(value) & INT64_MAX) | 1U;
  const auto most = static_cast<std::uint32_t>(std::bit_width(number) * 1233 >> 12U);
  return most + (number >= kPowersOfTen[most] ? 1 : 0);
}

// Numbers below 10,000, in 32 bits each, as their digits: one in each byte, found side by side.
inline std::uint64_t digits_of_fours(std::uint64_t fours) {
  const std::uint64_t hundreds = (fours * 10'486 >> 20U) & 0x7f'0000'007fU;
  const std::uint64_t twos = hundreds | (fours - hundreds * 100) << 16U;
  const std::uint64_t tens = (twos * 103 >> 10U) & 0x000f'000f'000f'000fU;
  return tens | (twos - tens * 10) << 8U;
}

// The eight of a number below kEightDigits.
inline std::uint64_t digits_of(std::uint64_t number) {
  const std::uint64_t high = number * 109'951'163 >> 40U;  // Over 10,000.
  return digits_of_fours(high | (number - high * 10'000) << 32U);
}

// The last 1 to 8 of these.
inline char* put_digits(std::uint64_t digits, std::size_t count, char* out) {
  const std::uint64_t text = (digits | 0x3030'3030'3030'3030U) >> (64 - 8 * count);
  std::memcpy(out, &text, sizeof text);
  return out + count;
}

// The last `count` digits, 1 or more.
inline char* put_padded(std::uint64_t number, std::size_t count, char* out) {
  if (count <= 8) return put_digits(digits_of(number % kEightDigits), count, out);
  out = put_padded(number / kEightDigits, count - 8, out);
  return put_digits(digits_of(number % kEightDigits), 8, out);
}

// Of a number below 10,000.
inline char* put_tiny_integer(std::uint64_t number, char* out) {
  const auto digits = static_cast<std::uint32_t>(digits_of_fours(number));
  const unsigned zero_bits = static_cast<unsigned>(std::countr_zero(digits | 1U << 24U)) & 24U;
  const std::uint32_t text = (digits | 0x3030'3030U) >> zero_bits;
  std::memcpy(out, &text, sizeof text);
  return out + 4 - zero_bits / 8;
}

inline char* put_short_integer(std::uint64_t number, char* out) {
  const std::uint64_t digits = digits_of(number);
  const auto zeros = static_cast<std::size_t>(std::countr_zero(digits | 1ULL << 56U)) / 8;
  return put_digits(digits, 8 - zeros, out);
}

// Of a number with up to twelve digits, without a branch on whether it has more than eight.
inline char* put_medium_integer(std::uint64_t number, char* out) {
  const std::uint64_t high = number / kEightDigits;
  const std::uint64_t digits = digits_of(number - high * kEightDigits);
  out = put_tiny_integer(high, out) - (high == 0 ? 1 : 0);
  const std::uint64_t stop = high == 0 ? 1ULL << 56U : 1;
  return put_digits(digits, 8 - static_cast<std::size_t>(std::countr_zero(digits | stop)) / 8, out);
}

inline char* put_long_integer(std::uint64_t number, char* out) {
  const std::uint64_t high = number / kEightDigits;
  if (high >= kEightDigits)
    return put_padded(number, 16, put_short_integer(high / kEightDigits, out));
  return put_digits(digits_of(number % kEightDigits), 8, put_short_integer(high, out));
}

__attribute__((always_inline)) inline char* put_integer(std::uint64_t number, char* out) {
  return number < kEightDigits ? put_short_integer(number, out) : put_long_integer(number, out);
}

// With 1 to 7 digits behind the point, of a number below kEightDigits.
inline char* put_short_decimal(std::uint64_t number, std::size_t fraction, char* out) {
  const std::uint64_t digits = digits_of(number);
  const std::uint64_t units = 1ULL << (56 - 8 * fraction);
  const auto zeros = static_cast<std::size_t>(std::countr_zero(digits | units)) / 8;
  out = put_digits(digits, 8 - zeros, out) - fraction;
  *out = '.';
  return put_digits(digits, fraction, out + 1);
}

// The texts of numbers that take at most 7 bytes, each in a word with its size in the last byte.
// Made ahead of their use, they do not hold up what is written behind them.
inline void put_words(std::span<const std::int64_t> numbers, std::size_t fraction,
                      std::uint64_t* words) {
  constexpr std::uint64_t kZeros = 0x3030'3030'3030'3030U;
  const std::uint64_t units = 1ULL << (56 - 8 * fraction);
  const std::uint64_t whole = fraction == 0 ? ~0ULL : (units << 8U) - 1;
  const std::uint64_t point = fraction == 0 ? 0 : units * '.';
  const unsigned room = fraction == 0 ? 0 : 8;  // For the point.
  for (const std::int64_t number : numbers) {
    const std::uint64_t digits = digits_of(static_cast<std::uint64_t>(number));
    const unsigned skipped = (static_cast<unsigned>(std::countr_zero(digits | units)) & 56U) - room;
    const std::uint64_t text = digits | kZeros;
    *words++ = ((text & whole) >> room | point | (text & ~whole)) >> skipped |
               std::uint64_t{8 - skipped / 8} << 56U;
  }
}

// The same of integers below 10,000, which most are.
inline void put_tiny_words(std::span<const std::int64_t> numbers, std::uint64_t* words) {
  static const auto table = [] {
    std::array<std::uint64_t, 10'000> all{};
    for (std::int64_t number = 0; number < std::ssize(all); ++number)
      put_words({&number, 1}, 0, &all[static_cast<std::size_t>(number)]);
    return all;
  }();
  for (const std::int64_t number : numbers) *words++ = table[static_cast<std::size_t>(number)];
}

inline char* put_word(std::uint64_t word, char* out) {
  std::memcpy(out, &word, sizeof word);
  return out + (word >> 56U);
}

inline char* put_decimal(std::uint64_t number, std::size_t fraction, char* out) {
  if (fraction < 8 && number < kEightDigits) return put_short_decimal(number, fraction, out);
  out = put_integer(number / kPowersOfTen[fraction], out);
  *out = '.';
  return put_padded(number, fraction, out + 1);
}

inline char* put_address(std::uint64_t number, char* out) {
  struct Octet {
    std::array<char, 4> text;  // With a point behind it.
    std::uint32_t size;
  };
  static constexpr auto kOctets = [] {
    std::array<Octet, 256> octets{};
    for (unsigned i = 0; i < octets.size(); ++i) {
      Octet& octet = octets[i];
      for (const unsigned power : {100U, 10U, 1U})
        if (i >= power || power == 1)
          octet.text[octet.size++] = static_cast<char>('0' + i / power % 10);
      octet.text[octet.size++] = '.';
    }
    return octets;
  }();
  if (number > UINT32_MAX) return nullptr;
  for (const unsigned shift : {24U, 16U, 8U, 0U}) {
    const Octet& octet = kOctets[(number >> shift) & 0xffU];
    std::memcpy(out, octet.text.data(), octet.text.size());
    out += octet.size;
  }
  return out - 1;
}

// Two digits a byte, and nothing beyond them. Vectorized by the compiler.
inline char* put_hex(const char* bytes, std::size_t size, char ten, char* out) {
  const auto digit = [ten](unsigned char nibble) {
    return static_cast<char>(nibble + (nibble < 10 ? '0' : ten - 10));
  };
  for (std::size_t i = 0; i < size; ++i) {
    const auto byte = static_cast<unsigned char>(bytes[i]);
    out[2 * i] = digit(byte >> 4U);
    out[2 * i + 1] = digit(byte & 15U);
  }
  return out + 2 * size;
}

// `ns` is below kDayNs.
inline char* put_clock(std::uint64_t ns, std::size_t fraction, char separator, char* out) {
  constexpr std::uint64_t kSecond = kPowersOfTen[kTimeDigitsMax];
  const std::uint64_t seconds = ns / kSecond;
  // As the digits of hh0mm0ss, with a colon for each of these zeros.
  const std::uint64_t number = seconds / 3600 * 1'000'000 + seconds / 60 % 60 * 1000 + seconds % 60;
  out = put_digits(digits_of(number) | 0x0000'0a00'000a'0000U, 8, out);
  if (fraction == 0) return out;
  *out = separator;
  put_padded(ns % kSecond, kTimeDigitsMax, out + 1);
  return out + 1 + fraction;
}

// What the values of a relative slot count from: `time` without the digits that the slot lacks, and
// for a clock without its date.
inline std::uint64_t origin_of(const SlotSpec& spec, std::int64_t time) {
  const auto ns = static_cast<std::uint64_t>(time);
  const std::uint64_t cut = ns - ns % kPowersOfTen[kTimeDigitsMax - spec.size];
  return is_clock(spec.kind) ? cut % kDayNs : cut;
}

// Writes times; keeps the text of the last one's minute, which the next one mostly shares.
class TimeWriter {
 public:
  char* put(std::uint64_t ns, std::size_t fraction, char* out) {
    constexpr std::uint64_t kSecond = kPowersOfTen[kTimeDigitsMax];
    if (ns / (60 * kSecond) != minute_) write_minute(ns / (60 * kSecond), ns);
    std::memcpy(out, text_.data(), kMinuteBytes);
    out = put_padded(ns / kSecond % 60, 2, out + kMinuteBytes);
    if (fraction > 0) {
      *out = '.';
      put_padded(ns % kSecond, kTimeDigitsMax, out + 1);
      out += 1 + fraction;
    }
    *out = 'Z';
    return out + 1;
  }

 private:
  static constexpr std::size_t kMinuteBytes = 17;  // 2006-01-02T15:04:

  void write_minute(std::uint64_t minute, std::uint64_t ns) {
    minute_ = minute;
    const event::CivilTime time = event::civil_of(static_cast<std::int64_t>(ns));
    const std::array fields = {time.year, time.month, time.day, time.hour, time.minute};
    char* at = text_.data();
    for (std::size_t i = 0; i < fields.size(); ++i) {
      at = put_padded(static_cast<std::uint64_t>(fields[i]), i == 0 ? 4 : 2, at);
      *at++ = "--T::"[i];
    }
  }

  std::uint64_t minute_ = UINT64_MAX;
  std::array<char, kMinuteBytes + 8> text_{};
};

}  // namespace lynxdb::segment::slot_text
