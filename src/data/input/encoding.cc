#include "data/input/encoding.h"

#include <simdjson.h>

#include <algorithm>
#include <array>

#include "platform/base/utf8.h"
#include "platform/base/utf8_encoding.h"

namespace lynxdb::input {
namespace {

constexpr std::uint32_t kReplacement = 0xfffd;

// Bytes 0x80 to 0x9f of Windows-1252; 0: there is no such character. Those above are as in Unicode.
constexpr std::array<std::uint16_t, 32> kWindows1252 = {
    0x20ac, 0,      0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021, 0x02c6, 0x2030, 0x0160,
    0x2039, 0x0152, 0,      0x017d, 0,      0,      0x2018, 0x2019, 0x201c, 0x201d, 0x2022,
    0x2013, 0x2014, 0x02dc, 0x2122, 0x0161, 0x203a, 0x0153, 0,      0x017e, 0x0178};

// Bytes of the character beyond ASCII at `at`, 0 when it is none.
std::size_t utf8_character(std::string_view text, std::size_t at) {
  for (const std::size_t bytes : {2U, 3U, 4U})
    if (text.size() - at >= bytes && base::is_utf8(text.substr(at, bytes))) return bytes;
  return 0;
}

bool is_windows_1252(std::string_view line) {
  for (std::size_t i = 0; i < line.size(); ++i) {
    const auto byte = static_cast<unsigned char>(line[i]);
    if (byte < 0x80) continue;
    if (byte < 0xa0 && kWindows1252[byte - 0x80U] == 0) return false;
    if (byte >= 0xc2 && utf8_character(line, i) > 0) return false;
  }
  return true;
}

bool is_ascii(std::string_view text) {
  unsigned char seen = 0;
  for (const char c : text) seen |= static_cast<unsigned char>(c);
  return seen < 0x80;
}

bool is_valid(std::string_view text) { return simdjson::validate_utf8(text.data(), text.size()); }

}  // namespace

Encoding guess_encoding(std::string_view start) {
  if (start.starts_with("\xff\xfe")) return Encoding::kUtf16Le;
  if (start.starts_with("\xfe\xff")) return Encoding::kUtf16Be;
  start = start.substr(0, std::min<std::size_t>(start.size(), 1024) & ~std::size_t{1});
  std::array<std::size_t, 2> zeros{};
  for (std::size_t i = 0; i < start.size(); ++i) zeros[i % 2] += start[i] == '\0' ? 1 : 0;
  // Even a line in Cyrillic has digits and spaces; no other text has its zeros at every second
  // place.
  const std::size_t enough = std::max<std::size_t>(start.size() / 10, 2);
  if (zeros[1] >= enough && zeros[0] <= zeros[1] / 8) return Encoding::kUtf16Le;
  if (zeros[0] >= enough && zeros[1] <= zeros[0] / 8) return Encoding::kUtf16Be;
  return Encoding::kUtf8;
}

std::size_t Utf16Converter::take_records(std::string_view text, bool is_end, std::string& out) {
  const auto unit_at = [&](std::size_t at) {
    const auto first = static_cast<unsigned char>(text[at]);
    const auto second = static_cast<unsigned char>(text[at + 1]);
    return static_cast<std::uint32_t>(is_big_endian_ ? first << 8U | second : second << 8U | first);
  };
  std::size_t at = 0;
  while (text.size() - at >= 2) {
    std::uint32_t code = unit_at(at);
    const bool opens_pair = code >= 0xd800 && code < 0xdc00;
    if (opens_pair && text.size() - at < 4 && !is_end) return at;
    at += 2;
    if (code == 0xfeff && !has_begun_) code = 0;
    if (opens_pair && text.size() - at >= 2 && unit_at(at) >= 0xdc00 && unit_at(at) < 0xe000) {
      code = 0x10000 + ((code - 0xd800) << 10U) + (unit_at(at) - 0xdc00);
      at += 2;
    } else if (code >= 0xd800 && code < 0xe000) {
      code = kReplacement;
    }
    if (code != 0 || has_begun_) base::append_utf8(code, out);
    has_begun_ = true;
  }
  // Half a character at the end is what a writer that died left.
  return is_end ? text.size() : at;
}

void LineEndConverter::take(std::string_view piece, std::string& out) {
  const std::size_t before = out.size();
  out += piece;
  std::replace(out.begin() + static_cast<std::ptrdiff_t>(before), out.end(), '\r', '\n');
}

std::optional<std::string> lines_in_utf8(std::string_view lines) {
  if (is_valid(lines)) return std::nullopt;
  std::string out;
  bool is_changed = false;
  while (!lines.empty()) {
    const std::size_t line_end = std::min(lines.find('\n'), lines.size() - 1) + 1;
    const std::string_view line = lines.substr(0, line_end);
    lines.remove_prefix(line_end);
    if (is_valid(line) || !is_windows_1252(line)) {
      out += line;
      continue;
    }
    is_changed = true;
    for (const char c : line) {
      const auto byte = static_cast<unsigned char>(c);
      base::append_utf8(byte >= 0x80 && byte < 0xa0 ? kWindows1252[byte - 0x80U] : byte, out);
    }
  }
  if (!is_changed) return std::nullopt;
  return out;
}

std::size_t Windows1252Converter::take_records(std::string_view text, bool is_end,
                                               std::string& out) {
  const std::size_t last = text.rfind('\n');
  std::size_t whole = last == std::string_view::npos ? 0 : last + 1;
  if (is_end) whole = text.size();
  if (whole == 0) {
    // A line may be a document of any size: what is ASCII need not wait for its end.
    if (text.size() < kRecordBytesMax && !is_ascii(text)) return 0;
    whole = text.size();
  }
  std::string_view lines = text.substr(0, whole);
  if (!has_begun_ && lines.starts_with(base::kByteOrderMark))
    lines.remove_prefix(base::kByteOrderMark.size());
  has_begun_ = has_begun_ || whole > 0;
  const std::optional<std::string> converted = lines_in_utf8(lines);
  out += converted ? std::string_view(*converted) : lines;
  return whole;
}

}  // namespace lynxdb::input
