#include "query/expression/functions/unicode_case.h"

#include <utf8proc.h>

#include <algorithm>
#include <bit>
#include <cstring>

#include "platform/base/byte_block.h"
#include "platform/base/utf8_decoding.h"
#include "platform/base/utf8_encoding.h"

namespace lynxdb::query {
namespace {

// utf8proc maps sharp s to its rarely used capital, which Unicode's own mapping does not.
utf8proc_int32_t simple_upper(utf8proc_int32_t c) {
  constexpr utf8proc_int32_t kSharpS = 0xdf;
  return c == kSharpS ? c : utf8proc_toupper(c);
}

// How many bytes come before the first that is not ASCII.
std::size_t ascii_prefix(std::string_view text) {
  constexpr std::size_t kBlock = base::kShortBlockBytes;
  const auto high_bits = [&](std::size_t at) { return base::short_not_ascii(text.data() + at); };
  std::size_t at = 0;
  if (text.size() < kBlock) {
    while (at < text.size() && (text[at] & 0x80) == 0) ++at;
    return at;
  }
  while (at + 4 * kBlock < text.size() &&
         (high_bits(at) | high_bits(at + kBlock) | high_bits(at + 2 * kBlock) |
          high_bits(at + 3 * kBlock)) == 0)
    at += 4 * kBlock;
  while (at + kBlock < text.size() && high_bits(at) == 0) at += kBlock;
  at = std::min(at, text.size() - kBlock);
  return at + static_cast<std::size_t>(std::countr_zero(high_bits(at) | 1U << kBlock));
}

// Flips the case of the 26 letters from `first` on.
void copy_flipped(std::string_view text, char first, char* out) {
  constexpr std::size_t kBlock = base::kShortBlockBytes;
  const auto from = static_cast<unsigned char>(first);
  const auto flip_block = [&](std::size_t at) {
    base::ShortBlock bytes;
    std::memcpy(&bytes, text.data() + at, kBlock);
    bytes ^= reinterpret_cast<base::ShortBlock>(bytes - from < 26) & 0x20;
    std::memcpy(out + at, &bytes, kBlock);
  };
  if (text.size() < kBlock) {
    for (const char c : text)
      *out++ = static_cast<char>(static_cast<unsigned char>(c - first) < 26 ? c ^ 0x20 : c);
    return;
  }
  for (std::size_t at = 0; at + kBlock < text.size(); at += kBlock) flip_block(at);
  flip_block(text.size() - kBlock);
}

void append_mapped(std::string_view text, char first, utf8proc_int32_t (*map)(utf8proc_int32_t),
                   std::string& out) {
  while (!text.empty()) {
    if (const std::size_t ascii = ascii_prefix(text); ascii > 0) {
      out += text.substr(0, ascii);
      copy_flipped(text.substr(0, ascii), first, out.data() + out.size() - ascii);
      text.remove_prefix(ascii);
      continue;
    }
    const auto [character, bytes] = base::first_character(text);
    if (bytes == 0)
      out += text.front();
    else
      base::append_utf8(static_cast<std::uint32_t>(map(character)), out);
    text.remove_prefix(std::max<std::size_t>(bytes, 1));
  }
}

}  // namespace

bool is_ascii(std::string_view text) { return ascii_prefix(text) == text.size(); }

void append_lower(std::string_view text, std::string& out) {
  append_mapped(text, 'A', utf8proc_tolower, out);
}

void append_upper(std::string_view text, std::string& out) {
  append_mapped(text, 'a', simple_upper, out);
}

}  // namespace lynxdb::query
