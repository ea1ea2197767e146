#include "storage/segment/keys/text_patterns.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "platform/base/byte_block.h"

namespace lynxdb::segment::keys {
namespace {

enum ByteClass : std::uint8_t { kAlnum, kDigit, kHex, kJoiner, kDot, kColon, kRare, kByteClasses };
constexpr std::size_t kPatterns = 4;

template <typename T>
void grow_to(std::vector<T>& buffer, std::size_t size) {
  if (buffer.size() < size) buffer.resize(size + size / 8);
}

template <typename Block>
LYNXDB_INLINE void classify_bytes(char* text, char* symbols, std::size_t words,
                                  std::uint64_t* classes) {
  for (std::size_t at = 0; at < 64 * words; at += sizeof(Block)) {
    Block bytes;
    Block next;
    std::memcpy(&bytes, text + at, sizeof bytes);
    std::memcpy(&next, text + at + 1, sizeof next);
    next |= 0x20;
    const auto put = [&](ByteClass of, std::uint32_t bits) {
      std::memcpy(reinterpret_cast<char*>(classes + of * words) + at / 8, &bits, sizeof(Block) / 8);
    };
    const Block from_a = (bytes | 0x20) - 'a';
    const auto letters = from_a < 26;
    const auto digits = bytes - '0' < 10;
    put(kAlnum, base::mask_of(letters | digits));
    put(kDigit, base::mask_of(digits));
    put(kHex, base::mask_of((from_a < 6) | digits));
    put(kJoiner, base::mask_of(((bytes | 2) == '/') | (bytes == '_') | (bytes == '+')));
    static_assert(('-' | 2) == '/');
    put(kDot, base::mask_of(bytes == '.'));
    put(kColon, base::mask_of(bytes == ':'));
    put(kRare, base::mask_of((bytes == '@') | ((bytes == '\\') & ((next == 'u') | (next == 'x')))));
    const Block symbol = (reinterpret_cast<Block>(letters | (bytes >= 0x80)) & bytes & 31) |
                         reinterpret_cast<Block>(digits | (bytes == 0));
    std::memcpy(symbols + at, &symbol, sizeof symbol);
    bytes |= reinterpret_cast<Block>(letters) & 0x20;
    std::memcpy(text + at, &bytes, sizeof bytes);
  }
}

// A bit for each of 64 bytes, and for those behind them. `x >> n` is x, n bytes further on.
struct Lookahead {
  std::uint64_t here;
  std::uint64_t next;

  LYNXDB_INLINE Lookahead operator>>(unsigned n) const {
    return {here >> n | next << (64 - n), next >> n};
  }
  LYNXDB_INLINE Lookahead operator&(Lookahead x) const { return {here & x.here, next & x.next}; }
  LYNXDB_INLINE Lookahead operator|(Lookahead x) const { return {here | x.here, next | x.next}; }
  // From runs of n bytes to runs of 2n.
  LYNXDB_INLINE Lookahead twice(unsigned n) const { return *this & *this >> n; }
};

// Sets the bit of the byte before each match.
LYNXDB_INLINE void match_patterns(const std::uint64_t* classes, std::size_t words,
                                  std::uint64_t* patterns) {
  for (std::size_t word = 0; word + 1 < words; ++word) {
    const auto get = [&](ByteClass of) {
      return Lookahead{classes[of * words + word], classes[of * words + word + 1]};
    };
    const Lookahead alnum = get(kAlnum);
    const Lookahead digit = get(kDigit);
    const Lookahead hex = get(kHex);
    const Lookahead joiner = get(kJoiner);
    const Lookahead dot = get(kDot);
    const Lookahead colon = get(kColon);
    const Lookahead rare = get(kRare);
    const auto put = [&](Pattern of, std::uint64_t bits) {
      patterns[static_cast<std::size_t>(of) * words + word] = bits;
    };
    const Lookahead eight = alnum.twice(1).twice(2).twice(4) >> 1;
    const Lookahead octet = colon & hex.twice(1) >> 1;
    const Lookahead ipv6 = (hex | colon).twice(1).twice(2) >> 1 & octet >> 5 & hex >> 8;
    const Lookahead mac = octet.twice(3).twice(6);
    // A joiner and seven digits replace the eight bytes behind it, so longer ids pay nothing.
    const Lookahead seven_digits = digit.twice(1).twice(2).twice(3) >> 1;
    const std::uint64_t anchors = (joiner.here & ~seven_digits.here) | (joiner >> 9).here;
    put(Pattern::kAnchored, (eight.here & anchors) | ((joiner & seven_digits) >> 1 | ipv6).here);
    put(Pattern::kLongToken, ~alnum.here & eight.twice(8).here);
    put(Pattern::kLongNumber, ~digit.here & seven_digits.twice(3).here);
    const Lookahead dotted = digit.twice(2) & dot >> 1;
    const Lookahead ipv4 = dotted & (dotted >> 2 | dotted >> 3 | dotted >> 4);
    put(Pattern::kOther, (ipv4 | (rare | mac) >> 1).here);
  }
}

template <typename Block>
LYNXDB_INLINE void find_patterns(char* text, char* symbols, std::size_t words,
                                 std::uint64_t* __restrict classes,
                                 std::uint64_t* __restrict patterns) {
  classify_bytes<Block>(text, symbols, words, classes);
  match_patterns(classes, words, patterns);
}

LYNXDB_TARGET_AVX2 void find_patterns_avx2(char* text, char* symbols, std::size_t words,
                                           std::uint64_t* classes, std::uint64_t* patterns) {
  find_patterns<base::ByteBlock>(text, symbols, words, classes, patterns);
}

// Where bits are set cannot be foreseen, so the usual cases take no branch.
LYNXDB_INLINE std::span<const std::uint32_t> list_places(std::span<const std::uint64_t> bitmap,
                                                         std::vector<std::uint32_t>& busy,
                                                         std::vector<std::uint32_t>& places) {
  std::uint64_t any = 0;
  for (const std::uint64_t bits : bitmap) any |= bits;
  if (any == 0) return {};
  grow_to(busy, bitmap.size());
  std::uint32_t* busy_end = busy.data();
  for (std::size_t word = 0; word < bitmap.size(); ++word) {
    *busy_end = static_cast<std::uint32_t>(word);
    busy_end += bitmap[word] != 0 ? 1 : 0;
  }
  grow_to(places, 64 * static_cast<std::size_t>(busy_end - busy.data()) + 2);
  std::uint32_t* end = places.data();
  for (const std::uint32_t word : std::span(busy.data(), busy_end)) {
    std::uint64_t bits = bitmap[word];
    std::uint32_t* out = end;
    end += std::popcount(bits);
    do {
      for (int i = 0; i < 3; ++i, bits &= bits - 1) *out++ = 64 * word + 1 + std::countr_zero(bits);
    } while (bits != 0);
  }
  return {places.data(), end};
}

LYNXDB_TARGET_AVX2 std::span<const std::uint32_t> list_places_avx2(
    std::span<const std::uint64_t> bitmap, std::vector<std::uint32_t>& busy,
    std::vector<std::uint32_t>& places) {
  return list_places(bitmap, busy, places);
}

}  // namespace

std::size_t TextPatterns::append(std::string_view text) {
  const std::size_t place = size_;
  size_ += text.size() + 1;
  grow_to(text_, size_);
  text.copy(&text_[place], text.size());
  text_[size_ - 1] = 0;
  return place;
}

void TextPatterns::find() {
  const std::size_t bytes = 64 * words() + 1;
  grow_to(text_, bytes);
  std::memset(&text_[size_], 0, bytes - size_);
  grow_to(symbols_, bytes);
  grow_to(classes_, kByteClasses * words());
  grow_to(patterns_, kPatterns * words());
  if (base::has_avx2())
    find_patterns_avx2(text_.data(), symbols_.data(), words(), classes_.data(), patterns_.data());
  else
    find_patterns<base::ShortBlock>(text_.data(), symbols_.data(), words(), classes_.data(),
                                    patterns_.data());
}

std::span<const std::uint32_t> TextPatterns::places(Pattern pattern) {
  const std::span<const std::uint64_t> bitmap(
      &patterns_[static_cast<std::size_t>(pattern) * words()], words() - 1);
  if (base::has_avx2()) return list_places_avx2(bitmap, busy_words_, places_);
  return list_places(bitmap, busy_words_, places_);
}

}  // namespace lynxdb::segment::keys
