#include "groups/aggregates/split_sums.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace lynxdb::query {
namespace {

// With magnitudes below 2^top, high parts are multiples of 2^(top - 40) and their sum is at most
// 2^(top + 12). The sum of the rests is at most 2^(top - 28), so it is exact while no value has a
// bit below 2^(top - 81).
constexpr int kSumBits = 12;
constexpr int kSpreadMax = 28;
static_assert(SplitSums::kValuesMax == 1U << kSumBits);
// All bits lie at or above 2^-64, and the sum fits 128 bits.
constexpr int kBottomMin = -12;
constexpr int kTopMax = 48;
constexpr int kExponentBias = 1023;

}  // namespace

bool SplitSums::compute(std::span<const std::uint32_t> groups, const double* values,
                        std::size_t size) {
  // Of the highest 16 bits of each magnitude, which compare as the numbers do.
  std::int16_t largest = 0;
  std::int16_t smallest = INT16_MAX;
  for (const double value : std::span(values, groups.size())) {
    const auto bits =
        static_cast<std::int16_t>(std::bit_cast<std::uint64_t>(value) >> 48U & 0x7fffU);
    largest = std::max(largest, bits);
    smallest = std::min(smallest, value == 0 ? std::int16_t{INT16_MAX} : bits);
  }
  const int top = (largest >> 4) - kExponentBias + 1;
  const int bottom = (smallest >> 4) - kExponentBias;
  if (bottom >= top || bottom < kBottomMin || top > kTopMax || top - bottom > kSpreadMax)
    return false;

  std::fill_n(sums_.begin(), size, Parts{});
  std::fill_n(counts_.begin(), size, 0U);
  const double shifter = std::ldexp(1.5, top + kSumBits);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const std::uint32_t group = groups[i];
    const double value = values[i];
    const double high = (value + shifter) - shifter;
    sums_[group].high += high;
    sums_[group].low += value - high;
    ++counts_[group];
  }
  return true;
}

Int128 SplitSums::fixed(std::size_t group) const {
  return static_cast<Int128>(sums_[group].high * 0x1p64) +
         static_cast<Int128>(sums_[group].low * 0x1p64);
}

}  // namespace lynxdb::query
