// Exact sums of some thousand floats in a few groups, with additions of floats alone.
//
// Each value is split into parts on a coarse grid and a fine one, and the rest, so that none of
// their sums is ever rounded (the "error-free extraction" of Rump, Ogita and Oishi).
#pragma once

#include <array>
#include <cstdint>
#include <span>

namespace lynxdb::query {

class SplitSums {
 public:
  static constexpr std::size_t kValuesMax = 4096;
  static constexpr std::size_t kGroupsMax = 256;
  static constexpr std::size_t kParts = 3;
  using Sums = std::array<double, kParts + 1>;  // Of a group: the parts, then the count.

  // Forgets all sums, and adds values[i] to group groups[i], which is below `size`. False if the
  // values are too large, too small or too far apart.
  bool compute(std::span<const std::uint32_t> groups, const double* values, std::size_t size);

  std::uint64_t count(std::size_t group) const {
    return static_cast<std::uint64_t>(sums_[group][kParts]);
  }
  // They add up to the sum.
  std::span<const double, kParts> parts(std::size_t group) const {
    return std::span(sums_[group]).first<kParts>();
  }

 private:
  alignas(32) std::array<Sums, kGroupsMax> sums_;
};

}  // namespace lynxdb::query
