// Exact sums of some thousand floats in a few groups, with additions of floats alone.
//
// Each value is split into a high part on a coarse grid and the rest, so that neither sum is ever
// rounded (the "error-free extraction" of Rump, Ogita and Oishi).
#pragma once

#include <array>
#include <cstdint>
#include <span>

#include "groups/aggregates/exact_sum.h"

namespace lynxdb::query {

class SplitSums {
 public:
  static constexpr std::size_t kValuesMax = 4096;
  static constexpr std::size_t kGroupsMax = 256;

  // Forgets all sums, and adds values[i] to group groups[i], which is below `size`. False if the
  // values are too large, too small or too far apart.
  bool compute(std::span<const std::uint32_t> groups, const double* values, std::size_t size);

  std::uint64_t count(std::size_t group) const { return counts_[group]; }
  // In units of 2^-64.
  Int128 fixed(std::size_t group) const;

 private:
  struct alignas(16) Parts {
    double high;
    double low;
  };

  std::array<Parts, kGroupsMax> sums_;
  std::array<std::uint32_t, kGroupsMax> counts_;
};

}  // namespace lynxdb::query
