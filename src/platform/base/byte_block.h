// 16 or 32 bytes of text at a time, in the compiler's vectors instead of intrinsics.
//
// Every CPU has vectors of 16 bytes. A loop that computes with a ByteBlock is compiled twice:
// plainly, and inside a function with LYNXDB_TARGET_AVX2, which `has_avx2` chooses at run time.
// Everything here must be inlined into its caller to take over the caller's target; hence the
// attribute, which loops built on it need too.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <type_traits>

#define LYNXDB_INLINE __attribute__((always_inline)) inline
#define LYNXDB_INLINE_LAMBDA __attribute__((always_inline))

#if defined(__x86_64__)
#define LYNXDB_TARGET_AVX2 __attribute__((target("avx2,bmi,bmi2,lzcnt,popcnt")))
#else
#define LYNXDB_TARGET_AVX2
#endif

namespace lynxdb::base {

// Whether functions marked LYNXDB_TARGET_AVX2 may be called on this machine. Cheap after the first
// call.
inline bool has_avx2() {
#if defined(__x86_64__)
  static const bool has = __builtin_cpu_supports("avx2") && __builtin_cpu_supports("bmi") &&
                          __builtin_cpu_supports("bmi2") && __builtin_cpu_supports("lzcnt") &&
                          __builtin_cpu_supports("popcnt");
  return has;
#else
  return false;
#endif
}

inline constexpr std::size_t kBlockBytes = 32;
inline constexpr std::size_t kShortBlockBytes = 16;

using ByteBlock = unsigned char __attribute__((vector_size(kBlockBytes)));
using ShortBlock = unsigned char __attribute__((vector_size(kShortBlockBytes)));

#if defined(__x86_64__)
// Not forced inline: only a caller with the same target can take it in.
template <typename Vector>
LYNXDB_TARGET_AVX2 inline std::uint32_t avx2_mask_of(const Vector& bytes) {
  using Chars = char __attribute__((vector_size(kBlockBytes)));
  return static_cast<std::uint32_t>(__builtin_ia32_pmovmskb256(reinterpret_cast<Chars>(bytes)));
}
#endif

// Bit i is the high bit of byte i, so it is set where a comparison of bytes holds. `Avx2` says that
// the caller is a LYNXDB_TARGET_AVX2 function, which saves a few instructions.
template <bool Avx2 = false, typename Vector>
LYNXDB_INLINE std::uint32_t mask_of(const Vector& bytes) {
  if constexpr (sizeof bytes == kBlockBytes) {
#if defined(__x86_64__)
    if constexpr (Avx2) return avx2_mask_of(bytes);
#endif
    std::array<ShortBlock, 2> halves;
    std::memcpy(halves.data(), &bytes, sizeof halves);
    return mask_of(halves[0]) | mask_of(halves[1]) << 16U;
  } else {
#if defined(__x86_64__)
    using Chars = char __attribute__((vector_size(kShortBlockBytes)));
    return static_cast<std::uint32_t>(__builtin_ia32_pmovmskb128(reinterpret_cast<Chars>(bytes)));
#else
    // The product has the eight high bits of a word in its top byte.
    const auto words = std::bit_cast<std::array<std::uint64_t, 2>>(bytes);
    const auto gather = [](std::uint64_t word) {
      return static_cast<std::uint32_t>((word & 0x8080808080808080U) * 0x2040810204081U >> 56U);
    };
    return gather(words[0]) | gather(words[1]) << 8U;
#endif
  }
}

LYNXDB_INLINE ShortBlock short_block(const char* p) {
  ShortBlock block;
  std::memcpy(&block, p, sizeof block);
  return block;
}

// Bytes that end or interrupt a JSON string: quote, backslash, control characters.
template <bool Avx2 = false, typename Vector>
LYNXDB_INLINE std::uint32_t special_in_json(const Vector& block) {
  return mask_of<Avx2>((block == '"') | (block == '\\') | (block <= 0x1f));
}

// These read exactly 16 bytes at `p`; bit i of the answer stands for byte p[i].

// Bytes for which (byte | fold) is `wanted`.
LYNXDB_INLINE std::uint32_t short_equal_folded(const char* p, unsigned char fold,
                                               unsigned char wanted) {
  return mask_of((short_block(p) | fold) == wanted);
}

LYNXDB_INLINE std::uint32_t short_special_in_json(const char* p) {
  return special_in_json(short_block(p));
}

// Bytes that are no hexadecimal digits. `ten` is 'a' or 'A'.
LYNXDB_INLINE std::uint32_t short_not_hex(const char* p, char ten) {
  const ShortBlock block = short_block(p);
  return mask_of((block - '0' <= 9) | (block - static_cast<unsigned char>(ten) <= 5)) ^ 0xffffU;
}

// Bytes that differ from those at `q`.
LYNXDB_INLINE std::uint32_t short_different(const char* p, const char* q) {
  return mask_of(short_block(p) == short_block(q)) ^ 0xffffU;
}

LYNXDB_INLINE std::uint32_t short_not_ascii(const char* p) { return mask_of(short_block(p)); }

LYNXDB_INLINE std::uint32_t short_special_or_not_ascii(const char* p) {
  return short_special_in_json(p) | short_not_ascii(p);
}

// How many bytes come before the first that is not ASCII.
inline std::size_t ascii_prefix(std::string_view text) {
  constexpr std::size_t kBlock = kShortBlockBytes;
  const auto high_bits = [&](std::size_t at) { return short_not_ascii(text.data() + at); };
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

inline bool is_ascii(std::string_view text) { return ascii_prefix(text) == text.size(); }

// These read exactly 32 bytes. Without AVX2 they work in halves, because GCC would compare a
// ByteBlock byte by byte.
template <bool Avx2>
using NativeBlock = std::conditional_t<Avx2, ByteBlock, ShortBlock>;

// Joins the masks that `test(block, offset)` gives for the native blocks of the 32 bytes at `p`.
template <bool Avx2, typename Test>
LYNXDB_INLINE std::uint32_t block_mask(const char* p, const Test& test) {
  std::uint32_t mask = 0;
  for (std::size_t at = 0; at < kBlockBytes; at += sizeof(NativeBlock<Avx2>)) {
    NativeBlock<Avx2> block;
    std::memcpy(&block, p + at, sizeof block);
    mask |= test(block, at) << at;
  }
  return mask;
}

template <bool Avx2 = false>
LYNXDB_INLINE std::uint32_t bytes_equal_folded(const char* p, unsigned char fold,
                                               unsigned char wanted) {
  return block_mask<Avx2>(p, [=](const auto& block, std::size_t) LYNXDB_INLINE_LAMBDA {
    return mask_of<Avx2>((block | fold) == wanted);
  });
}

template <bool Avx2 = false>
LYNXDB_INLINE std::uint32_t bytes_equal(const char* p, char wanted) {
  return bytes_equal_folded<Avx2>(p, 0, static_cast<unsigned char>(wanted));
}

template <bool Avx2 = false>
LYNXDB_INLINE std::uint32_t bytes_special_in_json(const char* p) {
  return block_mask<Avx2>(p, [](const auto& block, std::size_t)
                                 LYNXDB_INLINE_LAMBDA { return special_in_json<Avx2>(block); });
}

template <bool Avx2 = false>
LYNXDB_INLINE std::uint32_t bytes_not_digits(const char* p) {
  return ~block_mask<Avx2>(p, [](const auto& block, std::size_t)
                                  LYNXDB_INLINE_LAMBDA { return mask_of<Avx2>(block - '0' <= 9); });
}

// Bytes up to and including the space: whitespace and control characters.
template <bool Avx2 = false>
LYNXDB_INLINE std::uint32_t bytes_blank(const char* p) {
  return block_mask<Avx2>(p, [](const auto& block, std::size_t)
                                 LYNXDB_INLINE_LAMBDA { return mask_of<Avx2>(block <= ' '); });
}

template <bool Avx2 = false>
LYNXDB_INLINE std::uint32_t bytes_different(const char* p, const char* q) {
  return ~block_mask<Avx2>(p, [q](const auto& block, std::size_t at) LYNXDB_INLINE_LAMBDA {
    NativeBlock<Avx2> other;
    std::memcpy(&other, q + at, sizeof other);
    return mask_of<Avx2>(block == other);
  });
}

LYNXDB_INLINE std::uint32_t bytes_not_ascii(const char* p) {
  return short_not_ascii(p) | short_not_ascii(p + 16) << 16U;
}

}  // namespace lynxdb::base
