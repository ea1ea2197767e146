#include "platform/base/bit_count.h"

#include <bit>

#include "platform/base/byte_block.h"

namespace lynxdb::base {
namespace {

LYNXDB_INLINE std::size_t set_bits_plain(std::span<const std::uint64_t> words) {
  std::size_t count = 0;
  for (const std::uint64_t word : words) count += static_cast<std::size_t>(std::popcount(word));
  return count;
}

LYNXDB_TARGET_AVX2 std::size_t set_bits_avx2(std::span<const std::uint64_t> words) {
  return set_bits_plain(words);
}

}  // namespace

std::size_t count_set_bits(std::span<const std::uint64_t> words) {
  return has_avx2() ? set_bits_avx2(words) : set_bits_plain(words);
}

}  // namespace lynxdb::base
