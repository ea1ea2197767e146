// Exact sums of many floats in a few groups, and of their squares.
//
// The mantissas of floats with one exponent are ints, so each exponent of each group has a bin that
// adds them as ints. A bin goes into the group's exact sums once, not each value.
#pragma once

#include <bit>
#include <cstdint>
#include <vector>

#include "query/groups/aggregates/exact_sum.h"

namespace lynxdb::query {

class BinnedSquares {
 public:
  static constexpr std::size_t kValuesMax = 1U << 14U;
  // From 2^-12 on: the last bit of such a float is that of ExactSum's fixed point, or a higher one.
  static constexpr std::size_t kExponents = 56;

  explicit BinnedSquares(std::size_t groups) : bins_(groups * kExponents) {}

  // False, with nothing done, if the value is too small or too large.
  bool add(std::size_t group, double value) {
    const auto bits = std::bit_cast<std::uint64_t>(value);
    const std::uint64_t exponent = (bits >> 52U & 0x7ffU) - kFirstExponent;
    if (exponent >= kExponents) return false;
    const std::uint64_t mantissa = (bits & 0xfffffffffffffULL) | 0x10000000000000ULL;
    const std::int64_t sign = static_cast<std::int64_t>(bits) >> 63U;
    Bin& bin = bins_[group * kExponents + exponent];
    bin.sum += (static_cast<std::int64_t>(mantissa) ^ sign) - sign;
    bin.squares += static_cast<UInt128>(mantissa) * mantissa;
    return true;
  }

  void add_to(std::size_t group, ExactSum& sum, ExactSum& squares) const {
    for (unsigned exponent = 0; exponent < kExponents; ++exponent) {
      const Bin& bin = bins_[group * kExponents + exponent];
      if (bin.squares == 0) continue;
      sum.merge(ExactSum({.fixed = bin.sum * (Int128{1} << exponent), .floats = true}));
      squares.add_scaled(bin.squares, 2 * (static_cast<int>(exponent) - 64));
    }
  }

 private:
  static constexpr std::uint64_t kFirstExponent = 1023 - 12;

  struct Bin {
    Int128 sum = 0;
    UInt128 squares = 0;
  };

  std::vector<Bin> bins_;
};

}  // namespace lynxdb::query
