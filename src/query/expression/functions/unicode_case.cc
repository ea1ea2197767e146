#include "query/expression/functions/unicode_case.h"

#include <utf8proc.h>

#include <algorithm>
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
    if (const std::size_t ascii = base::ascii_prefix(text); ascii > 0) {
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

void append_lower(std::string_view text, std::string& out) {
  append_mapped(text, 'A', utf8proc_tolower, out);
}

void append_upper(std::string_view text, std::string& out) {
  append_mapped(text, 'a', simple_upper, out);
}

}  // namespace lynxdb::query
