#include "query/engine/transforms/mask_kernels.h"

#include <algorithm>
#include <array>
#include <vector>

#include "platform/base/byte_block.h"

namespace lynxdb::query {
namespace {

// The answers for 64 rows are bytes first: that loop is one for vectors.
template <typename Passes>
LYNXDB_INLINE void keep_rows_inlined(RowMask& mask, const Passes passes) {
  const std::size_t whole_words = mask.rows() / 64;
  std::array<char, 64> answers;
  for (std::size_t i = 0; i < whole_words; ++i) {
    if (mask.word(i) == 0) continue;
    for (std::size_t j = 0; j < answers.size(); ++j) answers[j] = passes(i * 64 + j) ? 1 : 0;
    mask.and_word(i, base::bytes_equal(answers.data(), 1) |
                         std::uint64_t{base::bytes_equal(answers.data() + 32, 1)} << 32U);
  }
  for (std::size_t row = whole_words * 64; row < mask.rows(); ++row)
    if (!passes(row)) mask.clear(row);
}

template <typename Passes>
LYNXDB_TARGET_AVX2 void keep_rows_avx2(RowMask& mask, const Passes passes) {
  keep_rows_inlined(mask, passes);
}

template <typename Passes>
void keep_rows(RowMask& mask, const Passes passes) {
  if (base::has_avx2()) return keep_rows_avx2(mask, passes);
  keep_rows_inlined(mask, passes);
}

}  // namespace

void keep_bits(std::span<const std::uint8_t> bytes, std::uint8_t bits, RowMask& mask) {
  keep_rows(mask, [from = bytes.data(), bits](std::size_t row) { return (from[row] & bits) != 0; });
}

void keep_within(std::span<const std::int64_t> values, IntRange range, RowMask& mask) {
  if (range.low > range.high) return mask.keep_stretch(0, 0);
  const auto low = static_cast<std::uint64_t>(range.low);
  const std::uint64_t width = static_cast<std::uint64_t>(range.high) - low;
  keep_rows(mask, [from = values.data(), low, width](std::size_t row) {
    return static_cast<std::uint64_t>(from[row]) - low <= width;
  });
}

void keep_within(std::span<const double> values, double low, double high, RowMask& mask) {
  keep_rows(mask, [from = values.data(), low, high](std::size_t row) {
    const double value = from[row];
    return value >= low && value <= high;
  });
}

void keep_codes(std::span<const std::uint32_t> codes, std::span<const std::uint8_t> passing,
                RowMask& mask) {
  const auto passes = [](std::uint8_t answer) { return answer != 0; };
  const auto first = std::ranges::find_if(passing, passes);
  if (first == passing.end()) return mask.keep_stretch(0, 0);
  const auto behind = std::find_if_not(first, passing.end(), passes);
  // Stored dictionaries are sorted, so one value, or a prefix, is a stretch of codes.
  if (std::none_of(behind, passing.end(), passes)) {
    const auto low = static_cast<std::uint32_t>(first - passing.begin());
    const auto count = static_cast<std::uint32_t>(behind - first);
    return keep_rows(mask, [from = codes.data(), low, count](std::size_t row) {
      return from[row] - low < count;
    });
  }
  const auto last = static_cast<std::uint32_t>(passing.size() - 1);
  keep_rows(mask, [from = codes.data(), table = passing.data(), last](std::size_t row) {
    return table[std::min(from[row], last)] != 0;
  });
}

void keep_likely(std::span<const std::int64_t> values, std::span<const std::int64_t> wanted,
                 RowMask& mask) {
  constexpr std::size_t kSlots = 8192;
  const auto slot_of = [](std::int64_t value) {
    const auto bits = static_cast<std::uint64_t>(value);
    return static_cast<std::size_t>((bits ^ bits >> 22U) % kSlots);
  };
  std::vector<std::uint8_t> slots(kSlots);
  for (const std::int64_t value : wanted) slots[slot_of(value)] = 1;
  keep_rows(mask, [from = values.data(), table = slots.data(), slot_of](std::size_t row) {
    return table[slot_of(from[row])] != 0;
  });
}

}  // namespace lynxdb::query
