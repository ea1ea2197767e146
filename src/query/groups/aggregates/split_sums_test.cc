// Sums of split floats are those of ExactSum, or are refused.
#include "query/groups/aggregates/split_sums.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>
#include <vector>

#include "query/groups/aggregates/exact_sum.h"

namespace lynxdb::query {
namespace {

// Every bit of each value is used. The first group has the largest and the smallest, all positive.
std::vector<double> values_between(int bottom, int top, std::mt19937_64& random) {
  std::vector<double> values;
  for (std::size_t i = 0; i < SplitSums::kValuesMax; ++i) {
    const double mantissa = 1 + static_cast<double>(random() >> 12U | 1U) * 0x1p-52;
    values.push_back(std::ldexp(mantissa, i % 500 == 0 ? bottom
                                          : i % 3 == 0 ? std::max(bottom, top - 41)
                                                       : top - 1));
  }
  values[7] = -values[7];
  values[9] = 0;
  return values;
}

// False if they are refused.
bool expect_exact(std::span<const double> values, std::span<const std::uint32_t> groups,
                  std::size_t size) {
  SplitSums sums;
  if (!sums.compute(groups, values.data(), size)) return false;
  std::vector<ExactSum> exact(size);
  for (std::size_t i = 0; i < groups.size(); ++i) exact[groups[i]].add(values[i]);
  for (std::uint32_t g = 0; g < size; ++g) {
    for (const double part : sums.parts(g)) exact[g].add(-part);
    EXPECT_EQ(exact[g].to_double(), 0);
    EXPECT_EQ(sums.count(g), static_cast<std::uint64_t>(std::ranges::count(groups, g)));
  }
  return true;
}

TEST(SplitSums, AreExactWhereverTheyAreNotRefused) {
  std::mt19937_64 random(1);
  const std::vector<std::uint32_t> only(SplitSums::kValuesMax - 1);
  std::vector<std::uint32_t> groups(SplitSums::kValuesMax);
  groups[7] = groups[8] = groups[9] = 2;
  for (const int bottom : {-1000, -900, -40, -13, 0, 48, 832, 950}) {
    for (const int spread : {1, 2, 29, 41, 67, 68, 69}) {
      SCOPED_TRACE(std::to_string(bottom) + " + " + std::to_string(spread));
      const std::vector<double> values = values_between(bottom, bottom + spread, random);
      const bool fits = std::abs(bottom) <= 900 && spread <= 68;
      EXPECT_EQ(expect_exact(values, groups, 3), fits);
      EXPECT_EQ(expect_exact(values, only, 1), fits);
    }
  }
}

}  // namespace
}  // namespace lynxdb::query
