// How values are written: text form, JSON form.
#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <limits>
#include <ostream>

#include "data/event/time/civil.h"
#include "data/event/value.h"
#include "platform/base/byte_block.h"
#include "platform/base/utf8_decoding.h"

namespace lynxdb::event {

void append_int(std::int64_t v, std::string& out) {
  std::array<char, 24> buffer;
  const auto end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), v).ptr;
  out.append(buffer.data(), end);
}

namespace {

constexpr std::size_t kQuickDigitsMax = 6;

enum class LastZeros : std::uint8_t { kKept, kDropped };

// If the float is the nearest one to a decimal with so many digits behind the point, and at most 15
// in all. No other such decimal is, so this is what std::to_chars would find.
bool append_decimal(double v, std::size_t digits, LastZeros zeros, std::string& out) {
  constexpr std::array<double, kQuickDigitsMax + 1> kPowers = {1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6};
  const double scaled = std::fabs(v) * kPowers[digits];
  if (!(scaled < 1e15)) return false;
  auto units = static_cast<std::int64_t>(
      scaled + 0.5);  // NOLINT(bugprone-incorrect-roundings): checked below.
  if (static_cast<double>(units) / kPowers[digits] != std::fabs(v)) return false;
  auto rest = static_cast<std::uint64_t>(units);
  for (; zeros == LastZeros::kDropped && digits > 0 && rest % 10 == 0; rest /= 10) --digits;
  std::array<char, 24> buffer;
  char* at = buffer.end();
  for (std::size_t i = 0; i < digits; ++i, rest /= 10) *--at = static_cast<char>('0' + rest % 10);
  if (digits > 0) *--at = '.';
  do *--at = static_cast<char>('0' + rest % 10);
  while ((rest /= 10) != 0);
  if (std::signbit(v)) *--at = '-';
  out.append(at, static_cast<std::size_t>(buffer.end() - at));
  return true;
}

}  // namespace

void append_float(double v, std::string& out) {
  if (v == 0) {
    out += '0';  // Also for -0.0: equal values have one text.
    return;
  }
  if (append_decimal(v, 3, LastZeros::kDropped, out)) return;
  const double magnitude = std::fabs(v);
  const bool exponent = magnitude >= 1e21 || magnitude < 1e-6;
  std::array<char, 64> buffer;
  const auto result =
      std::to_chars(buffer.data(), buffer.data() + buffer.size(), v,
                    exponent ? std::chars_format::scientific : std::chars_format::fixed);
  out.append(buffer.data(), result.ptr);
}

void append_float(double v, std::uint8_t fraction_digits, std::string& out) {
  if (fraction_digits == 0) return append_float(v, out);
  if (fraction_digits <= kQuickDigitsMax &&
      append_decimal(v, fraction_digits, LastZeros::kKept, out))
    return;
  // Sign, point and the digits of the largest float.
  std::array<char, std::numeric_limits<double>::max_exponent10 + 3 + 255> buffer;
  const auto result = std::to_chars(buffer.data(), buffer.data() + buffer.size(), v,
                                    std::chars_format::fixed, fraction_digits);
  out.append(buffer.data(), result.ptr);
}

namespace {

// The last `width` digits of a number that is not negative.
void put_padded(std::int64_t v, int width, char* out) {
  for (auto rest = static_cast<std::uint32_t>(v); width > 0; rest /= 10)
    out[--width] = static_cast<char>('0' + rest % 10);
}

}  // namespace

void append_timestamp(std::int64_t ns, std::string& out) {
  const CivilTime time = civil_of(ns);
  char text[] = "0000-00-00T00:00:00.000000000Z";
  put_padded(time.year, 4, text);
  put_padded(time.month, 2, text + 5);
  put_padded(time.day, 2, text + 8);
  put_padded(time.hour, 2, text + 11);
  put_padded(time.minute, 2, text + 14);
  put_padded(time.second, 2, text + 17);
  std::size_t size = 19;
  if (time.nanosecond != 0) {
    put_padded(time.nanosecond, 9, text + 20);
    for (size = 29; text[size - 1] == '0';) --size;
  }
  text[size] = 'Z';
  out.append(text, size + 1);
}

namespace {

void append_control(unsigned char c, std::string& out) {
  constexpr std::string_view kHex = "0123456789abcdef";
  constexpr std::string_view kNamed = "\n\r\t\b\f";
  constexpr std::string_view kLetters = "nrtbf";
  out += '\\';
  if (const auto* const named = std::ranges::find(kNamed, static_cast<char>(c));
      named != kNamed.end()) {
    out += kLetters[static_cast<std::size_t>(named - kNamed.begin())];
    return;
  }
  out += "u00";
  out += kHex[c >> 4U];
  out += kHex[c & 15U];
}

// Of the run from `at` on that JSON writes as it is.
inline std::size_t end_of_plain_ascii(std::string_view text, std::size_t at) {
  if (at < text.size() && static_cast<unsigned char>(text[at]) >= 0x80) return at;
  for (; at + base::kShortBlockBytes <= text.size(); at += base::kShortBlockBytes)
    if (const std::uint32_t others = base::short_special_or_not_ascii(&text[at]); others != 0)
      return at + static_cast<std::size_t>(std::countr_zero(others));
  for (; at < text.size(); ++at)
    if (const auto c = static_cast<unsigned char>(text[at]);
        c < 0x20 || c >= 0x80 || c == '"' || c == '\\')
      break;
  return at;
}

}  // namespace

void append_json_string(std::string_view text, std::string& out) {
  out += '"';
  const auto* p = reinterpret_cast<const unsigned char*>(text.data());
  std::size_t plain = 0;  // Start of the run that is copied as it stands.
  const auto flush = [&](std::size_t end) { out.append(text.data() + plain, end - plain); };
  for (std::size_t i = 0; (i = end_of_plain_ascii(text, i)) < text.size();) {
    const unsigned char c = p[i];
    if (c >= 0x80) {
      const std::size_t length = base::first_character(text.substr(i)).bytes;
      if (length > 0) {
        i += length;
        continue;
      }
    }
    flush(i);
    if (c == '"' || c == '\\') {
      out += '\\';
      out += static_cast<char>(c);
    } else if (c < 0x20) {
      append_control(c, out);
    } else {
      out += "\xef\xbf\xbd";  // U+FFFD
    }
    plain = ++i;
  }
  flush(text.size());
  out += '"';
}

void append_text(ValueView value, std::string& out) {
  switch (value.type()) {
    case Type::kNull:
      return;
    case Type::kBool:
      out += value.as_bool() ? "true" : "false";
      return;
    case Type::kInt:
      return append_int(value.as_int(), out);
    case Type::kFloat:
      return append_float(value.as_float(), value.fraction_digits(), out);
    case Type::kTimestamp:
      return append_timestamp(value.as_int(), out);
    case Type::kString:
      out += value.as_string();
      return;
    case Type::kList:
      // A list of one behaves as its element.
      if (value.list_size() == 1) return append_text(value.list_at(0), out);
      return append_json(value, out);
  }
}

std::string text(ValueView value) {
  std::string out;
  append_text(value, out);
  return out;
}

void append_json(ValueView value, std::string& out) {
  switch (value.type()) {
    case Type::kNull:
      out += "null";
      return;
    case Type::kString:
      append_json_string(value.as_string(), out);
      return;
    case Type::kTimestamp:
      out += '"';
      append_timestamp(value.as_int(), out);
      out += '"';
      return;
    case Type::kList:
      out += '[';
      for (std::size_t i = 0; i < value.list_size(); ++i) {
        if (i > 0) out += ',';
        append_json(value.list_at(i), out);
      }
      out += ']';
      return;
    default:
      append_text(value, out);
  }
}

std::string json_form(ValueView value) {
  std::string out;
  append_json(value, out);
  return out;
}

void PrintTo(const Value& value, std::ostream* out) {
  *out << to_string(value.type()) << ' ' << json_form(value);
}

}  // namespace lynxdb::event
