// 16 or 32 bytes of text at a time, in the compiler's vectors instead of intrinsics.
//
// Every CPU has vectors of 16 bytes. A loop that computes with a ByteBlock is compiled twice:
// plainly, and inside a function with LYNXDB_TARGET_AVX2, which `has_avx2` chooses at run time.
// Everything here must be inlined into its caller to take over the caller's target; hence the
// attribute, which loops built on it need too.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>

#define LYNXDB_INLINE __attribute__((always_inline)) inline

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

// Bit i is the high bit of byte i, so it is set where a comparison of bytes holds.
template <typename Vector>
LYNXDB_INLINE std::uint32_t mask_of(const Vector& bytes) {
  if constexpr (sizeof bytes == kBlockBytes) {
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

// These read exactly 16 bytes at `p`; bit i of the answer stands for byte p[i].

// Bytes for which (byte | fold) is `wanted`.
LYNXDB_INLINE std::uint32_t short_equal_folded(const char* p, unsigned char fold,
                                               unsigned char wanted) {
  return mask_of((short_block(p) | fold) == wanted);
}

// Bytes that end or interrupt a JSON string: quote, backslash, control characters.
LYNXDB_INLINE std::uint32_t short_special_in_json(const char* p) {
  const ShortBlock block = short_block(p);
  return mask_of((block == '"') | (block == '\\') | (block <= 0x1f));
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

// These read exactly 32 bytes. They work in halves, because without AVX2 GCC would compare a
// ByteBlock byte by byte.

LYNXDB_INLINE std::uint32_t bytes_equal_folded(const char* p, unsigned char fold,
                                               unsigned char wanted) {
  return short_equal_folded(p, fold, wanted) | short_equal_folded(p + 16, fold, wanted) << 16U;
}

LYNXDB_INLINE std::uint32_t bytes_equal(const char* p, char wanted) {
  return bytes_equal_folded(p, 0, static_cast<unsigned char>(wanted));
}

LYNXDB_INLINE std::uint32_t bytes_special_in_json(const char* p) {
  return short_special_in_json(p) | short_special_in_json(p + 16) << 16U;
}

LYNXDB_INLINE std::uint32_t bytes_not_digits(const char* p) {
  return ~(mask_of(short_block(p) - '0' <= 9) | mask_of(short_block(p + 16) - '0' <= 9) << 16U);
}

// Bytes up to and including the space: whitespace and control characters.
LYNXDB_INLINE std::uint32_t bytes_blank(const char* p) {
  return mask_of(short_block(p) <= ' ') | mask_of(short_block(p + 16) <= ' ') << 16U;
}

LYNXDB_INLINE std::uint32_t bytes_not_ascii(const char* p) {
  return short_not_ascii(p) | short_not_ascii(p + 16) << 16U;
}

LYNXDB_INLINE std::uint32_t bytes_different(const char* p, const char* q) {
  return short_different(p, q) | short_different(p + 16, q + 16) << 16U;
}

}  // namespace lynxdb::base
