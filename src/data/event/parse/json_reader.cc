#include "data/event/parse/json_reader.h"

#include <algorithm>
#include <array>
#include <bit>
#include <bitset>
#include <charconv>
#include <cstring>

#include "data/event/parse/json_escapes.h"
#include "platform/base/ascii.h"
#include "platform/base/byte_block.h"

namespace lynxdb::event {
namespace {

using base::is_digit;

// The first quote, backslash or control character. Strings are short, so that the plain loop of
// sixteen bytes beats a call through run-time dispatch.
LYNXDB_INLINE const char* find_special(const char* p, const char* end) {
  for (; end - p >= static_cast<std::ptrdiff_t>(base::kShortBlockBytes);
       p += base::kShortBlockBytes) {
    if (const std::uint32_t special = base::short_special_in_json(p); special != 0) {
      return p + std::countr_zero(special);
    }
  }
  while (p != end && *p != '"' && *p != '\\' && static_cast<unsigned char>(*p) >= 0x20) ++p;
  return p;
}

constexpr std::array<double, 23> kPowersOfTen = {1e0,  1e1,  1e2,  1e3,  1e4,  1e5,  1e6,  1e7,
                                                 1e8,  1e9,  1e10, 1e11, 1e12, 1e13, 1e14, 1e15,
                                                 1e16, 1e17, 1e18, 1e19, 1e20, 1e21, 1e22};

// Moves `at` past the closing quote of the string whose text starts at `begin`. Not inlined, so
// that strings without escapes do not pay for saving its registers.
[[gnu::noinline]] bool finish_escaped_string(const char*& at, const char* begin, const char* end,
                                             JsonString& out) {
  while (at != end && *at == '\\') {
    const std::size_t length = json_escape_length(at, end);
    if (length == 0) return false;
    out.has_escapes = true;
    at = find_special(at + length, end);
  }
  if (at == end || *at != '"') return false;
  out.raw = {begin, static_cast<std::size_t>(at - begin)};
  ++at;
  return true;
}

}  // namespace

bool JsonReader::read_string(JsonString& out) {
  if (!take('"')) return false;
  const char* begin = at_;
  out.has_escapes = false;
  at_ = find_special(begin, end_);
  if (at_ == end_ || *at_ != '"') return finish_escaped_string(at_, begin, end_, out);
  out.raw = {begin, static_cast<std::size_t>(at_ - begin)};
  ++at_;
  return true;
}

bool JsonReader::read_name(JsonString& out) {
  skip_spaces();
  if (!read_string(out)) return false;
  skip_spaces();
  if (!take(':')) return false;
  skip_spaces();
  return true;
}

bool JsonReader::read_word(std::string_view word) {
  if (static_cast<std::size_t>(end_ - at_) < word.size()) return false;
  if (std::memcmp(at_, word.data(), word.size()) != 0) return false;
  at_ += word.size();
  return true;
}

bool JsonReader::read_plain(ValueView& out) {
  switch (peek()) {
    case 't':
      out = ValueView::boolean(true);
      return read_word("true");
    case 'f':
      out = ValueView::boolean(false);
      return read_word("false");
    case 'n':
      out = {};
      return read_word("null");
    default:
      return read_number(out);
  }
}

bool JsonReader::read_number(ValueView& out) {
  const char* begin = at_;
  const bool negative = take('-');
  const char* digits = at_;
  std::uint64_t mantissa = 0;  // Wraps beyond 19 digits, where it is not used.
  while (at_ != end_ && is_digit(*at_))
    mantissa = mantissa * 10 + static_cast<unsigned>(*at_++ - '0');
  const auto whole_digits = at_ - digits;
  if (whole_digits == 0 || (whole_digits > 1 && *digits == '0')) return false;

  std::ptrdiff_t fraction_digits = 0;
  if (take('.')) {
    const char* fraction = at_;
    while (at_ != end_ && is_digit(*at_))
      mantissa = mantissa * 10 + static_cast<unsigned>(*at_++ - '0');
    fraction_digits = at_ - fraction;
    if (fraction_digits == 0) return false;
  }
  bool has_exponent = false;
  bool exponent_is_negative = false;
  if (at_ != end_ && (*at_ | 0x20) == 'e') {
    has_exponent = true;
    ++at_;
    exponent_is_negative = peek() == '-';
    if (peek() == '+' || peek() == '-') ++at_;
    const char* exponent = at_;
    while (at_ != end_ && is_digit(*at_)) ++at_;
    if (at_ == exponent) return false;
  }

  if (fraction_digits == 0 && !has_exponent && whole_digits <= 19) {
    const std::uint64_t limit = std::uint64_t{1} << 63U;
    if (mantissa < limit || (negative && mantissa == limit)) {
      out = ValueView::integer(static_cast<std::int64_t>(negative ? 0 - mantissa : mantissa));
      return true;
    }
  }
  if (fraction_digits == 0 && !has_exponent) {
    out = ValueView::string({begin, static_cast<std::size_t>(at_ - begin)});
    return true;
  }
  // Programs write 5.0 for a float that is 5. Other zeros at the end are of people and formats.
  const bool keeps_zeros = fraction_digits > 1 && !has_exponent && at_[-1] == '0';
  // A mantissa of 15 digits and the power of ten are exact, so that their quotient is rounded once.
  if (!has_exponent && whole_digits + fraction_digits <= 15) {
    const double value =
        static_cast<double>(mantissa) / kPowersOfTen[static_cast<std::size_t>(fraction_digits)];
    out = ValueView::floating(negative ? -value : value,
                              keeps_zeros ? static_cast<std::uint8_t>(fraction_digits) : 0);
    return true;
  }
  double value = 0;
  const auto result = std::from_chars(begin, at_, value);
  if (result.ec == std::errc()) {
    out = ValueView::floating(value);
    if (keeps_zeros) out = as_written(out, {begin, static_cast<std::size_t>(at_ - begin)});
  } else {
    // Too small for a float reads as zero; too large keeps its text.
    const bool too_small = exponent_is_negative || (!has_exponent && *digits == '0');
    out = too_small ? ValueView::floating(0) : ValueView::string({begin, at_});
  }
  return true;
}

bool JsonReader::skip_scalar() {
  if (peek() == '"') {
    JsonString ignored;
    return read_string(ignored);
  }
  ValueView ignored;
  return read_plain(ignored);
}

bool JsonReader::skip_value() {
  std::bitset<kDepthMax> is_object;  // Of the containers that are open.
  std::size_t depth = 0;
  JsonString name;
  for (;;) {
    const char c = peek();
    if (c == '{' || c == '[') {
      if (depth == kDepthMax) return false;
      ++at_;
      is_object[depth++] = c == '{';
      skip_spaces();
      const bool is_empty = peek() == (c == '{' ? '}' : ']');
      if (!is_empty) {
        if (c == '{' && !read_name(name)) return false;
        continue;
      }
    } else if (!skip_scalar()) {
      return false;
    }
    // A value ended, or an empty container is about to.
    for (;;) {
      if (depth == 0) return true;
      skip_spaces();
      if (take(is_object[depth - 1] ? '}' : ']')) {
        --depth;
        continue;
      }
      if (!take(',')) return false;
      skip_spaces();
      if (is_object[depth - 1] && !read_name(name)) return false;
      break;
    }
  }
}

std::string_view unescaped_copy(std::string_view raw, Arena& arena) {
  char* const begin = arena.allocate(raw.size());  // Escapes never get longer.
  char* out = begin;
  const char* p = raw.data();
  const char* const end = p + raw.size();
  while (p != end) {
    if (*p == '\\') {
      take_json_escape(p, end, [&out](char byte) { *out++ = byte; });
    } else if (static_cast<std::size_t>(end - p) >= base::kShortBlockBytes) {
      // The runs between escapes are short, so a whole block is copied, and a part of it kept.
      std::memcpy(out, p, base::kShortBlockBytes);
      const int plain =
          std::countr_zero((base::short_special_in_json(p) & ~1U) | 1U << base::kShortBlockBytes);
      p += plain;
      out += plain;
    } else {
      *out++ = *p++;
    }
  }
  return {begin, static_cast<std::size_t>(out - begin)};
}

namespace {

// Calls `keep(begin, end)` for each run of bytes that is not space between tokens.
template <typename Keep>
void for_each_run(std::string_view text, Keep keep) {
  const char* p = text.data();
  const char* const end = p + text.size();
  const char* run = p;
  while (p != end) {
    if (*p == '"') {
      for (p = find_special(p + 1, end); p != end && *p != '"'; p = find_special(p + 1, end)) {
        if (*p == '\\' && p + 1 != end) ++p;
      }
      if (p != end) ++p;
    } else if (*p == ' ' || *p == '\n' || *p == '\r' || *p == '\t') {
      keep(run, p);
      run = ++p;
    } else {
      ++p;
    }
  }
  keep(run, end);
}

}  // namespace

std::string_view compacted(std::string_view text, Arena& arena) {
  std::size_t kept = 0;
  for_each_run(text,
               [&](const char* b, const char* e) { kept += static_cast<std::size_t>(e - b); });
  if (kept == text.size()) return text;
  char* const begin = arena.allocate(kept);
  char* out = begin;
  for_each_run(text, [&](const char* b, const char* e) {
    std::memcpy(out, b, static_cast<std::size_t>(e - b));
    out += e - b;
  });
  return {begin, kept};
}

namespace {

// Bytes of the well-formed character at `p`, or 0; `bad` is then how many bytes to replace as one.
std::size_t utf8_length(const unsigned char* p, std::size_t left, std::size_t& bad) {
  bad = 1;
  if (p[0] < 0x80) return 1;
  const std::size_t length = p[0] >= 0xf0 ? 4 : p[0] >= 0xe0 ? 3 : 2;
  if (p[0] < 0xc2 || p[0] > 0xf4) return 0;
  for (std::size_t i = 1; i < length; ++i) {
    if (i >= left) return 0;
    unsigned low = 0x80;
    unsigned high = 0xbf;
    if (i == 1 && p[0] == 0xe0) low = 0xa0;   // Overlong.
    if (i == 1 && p[0] == 0xed) high = 0x9f;  // Surrogates.
    if (i == 1 && p[0] == 0xf0) low = 0x90;
    if (i == 1 && p[0] == 0xf4) high = 0x8f;  // Beyond U+10FFFF.
    if (p[i] < low || p[i] > high) return 0;
    bad = i + 1;
  }
  return length;
}

}  // namespace

std::string with_valid_utf8(std::string_view text) {
  std::string out;
  out.reserve(text.size() + 16);
  for (std::size_t i = 0; i < text.size();) {
    std::size_t bad = 0;
    const auto* p = reinterpret_cast<const unsigned char*>(text.data() + i);
    const std::size_t length = utf8_length(p, text.size() - i, bad);
    if (length == 0) {
      out += "\xef\xbf\xbd";
      i += bad;
    } else {
      out.append(text, i, length);
      i += length;
    }
  }
  return out;
}

}  // namespace lynxdb::event
