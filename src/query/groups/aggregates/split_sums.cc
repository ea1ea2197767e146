#include "query/groups/aggregates/split_sums.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <optional>

#include "platform/base/byte_block.h"

namespace lynxdb::query {
namespace {

// With magnitudes below 2^top, high parts are multiples of 2^(top - 40) and their sum is at most
// 2^(top + 12). Middle parts are the same with top - 40 for top. The sum of the rests is at most
// 2^(top - 68), so it is exact while no value has a bit below 2^(top - 121).
constexpr int kSumBits = 12;
constexpr int kPartBits = 40;
constexpr int kSpreadMax = 68;
static_assert(SplitSums::kValuesMax == 1U << kSumBits);
// Far from where floats overflow or lose bits.
constexpr int kExponentMax = 900;
constexpr int kExponentBias = 1023;

class Splitter {
 public:
  explicit Splitter(int top)
      : coarse_(std::ldexp(1.5, top + kSumBits)), fine_(std::ldexp(coarse_, -kPartBits)) {}

  // Of a float, or of each in a vector.
  template <typename T>
  LYNXDB_INLINE void add(const T& value, T& highs, T& middles, T& rests) const {
    const T high = (value + coarse_) - coarse_;
    const T middle = ((value - high) + fine_) - fine_;
    highs += high;
    middles += middle;
    rests += (value - high) - middle;
  }

 private:
  const double coarse_;
  const double fine_;
};

// The `top` of these values; nullopt if their sums would not be exact.
LYNXDB_INLINE std::optional<int> top_of(std::span<const double> values) {
  // Of the highest 32 bits of each magnitude, which compare as the numbers do.
  std::uint32_t largest = 0;
  std::uint32_t below_smallest = INT32_MAX - 1;  // Zeros wrap around, and so do not count.
  for (const double value : values) {
    const auto whole = std::bit_cast<std::uint64_t>(value);
    const std::uint32_t bits = (static_cast<std::uint32_t>(whole >> 32U) & INT32_MAX) |
                               std::min(static_cast<std::uint32_t>(whole), 1U);
    largest = std::max(largest, bits);
    below_smallest = std::min(below_smallest, bits - 1);
  }
  const int top = static_cast<int>(largest >> 20U) - kExponentBias + 1;
  const int bottom = static_cast<int>((below_smallest + 1) >> 20U) - kExponentBias;
  if (bottom >= top || bottom < -kExponentMax || top > kExponentMax || top - bottom > kSpreadMax)
    return std::nullopt;
  return top;
}

LYNXDB_INLINE bool split_sums_plain(std::span<const std::uint32_t> groups, const double* values,
                                    std::span<SplitSums::Sums> sums) {
  const std::optional<int> top = top_of({values, groups.size()});
  if (!top) return false;
  std::ranges::fill(sums, SplitSums::Sums{});
  const Splitter splitter(*top);
  std::size_t i = 0;
  if (sums.size() == 1) {
    using Four = double __attribute__((vector_size(32)));
    Four lanes[SplitSums::kParts] = {};
    for (Four four; i + 4 <= groups.size(); i += 4) {
      std::memcpy(&four, values + i, sizeof four);
      splitter.add(four, lanes[0], lanes[1], lanes[2]);
    }
    for (std::size_t part = 0; part < SplitSums::kParts; ++part)
      sums[0][part] = lanes[part][0] + lanes[part][1] + lanes[part][2] + lanes[part][3];
    sums[0].back() = static_cast<double>(i);
  }
  for (; i < groups.size(); ++i) {
    auto& [highs, middles, rests, count] = sums[groups[i]];
    const double value = values[i];
    splitter.add(value, highs, middles, rests);
    ++count;
  }
  return true;
}

LYNXDB_TARGET_AVX2 bool split_sums_avx2(std::span<const std::uint32_t> groups, const double* values,
                                        std::span<SplitSums::Sums> sums) {
  return split_sums_plain(groups, values, sums);
}

}  // namespace

bool SplitSums::compute(std::span<const std::uint32_t> groups, const double* values,
                        std::size_t size) {
  const std::span<Sums> sums = std::span(sums_).first(size);
  return base::has_avx2() ? split_sums_avx2(groups, values, sums)
                          : split_sums_plain(groups, values, sums);
}

}  // namespace lynxdb::query
