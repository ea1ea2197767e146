// Sums of split floats are those of ExactSum, or are refused.
#include "groups/aggregates/split_sums.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>
#include <vector>

namespace lynxdb::query {
namespace {

// Every bit of each value is used. The first group has the largest and the smallest, all positive.
std::vector<double> values_between(int bottom, int top, std::mt19937_64& random) {
  std::vector<double> values;
  for (std::size_t i = 0; i < SplitSums::kValuesMax; ++i) {
    const double mantissa = 1 + static_cast<double>(random() >> 12U | 1U) * 0x1p-52;
    values.push_back(std::ldexp(mantissa, i % 500 == 0 ? bottom : top - 1));
  }
  values[7] = -values[7];
  values[9] = 0;
  return values;
}

TEST(SplitSums, AreExactWhereverTheyAreNotRefused) {
  std::mt19937_64 random(1);
  std::vector<std::uint32_t> groups(SplitSums::kValuesMax);
  groups[7] = groups[8] = groups[9] = 2;
  std::size_t computed = 0;
  for (const int bottom : {-40, -13, -12, 0, 19, 20, 47, 48}) {
    for (const int spread : {1, 2, 27, 28, 29, 45}) {
      const std::vector<double> values = values_between(bottom, bottom + spread, random);
      SplitSums sums;
      if (!sums.compute(groups, values.data(), 3)) continue;
      ++computed;
      std::array<ExactSum, 3> exact;
      for (std::size_t i = 0; i < values.size(); ++i) exact[groups[i]].add(values[i]);
      for (std::size_t g = 0; g < exact.size(); ++g) {
        exact[g].merge(ExactSum({.fixed = -sums.fixed(g), .floats = true}));
        EXPECT_EQ(exact[g].to_double(), 0) << bottom << " + " << spread;
      }
      EXPECT_EQ(sums.count(1), 0U);
      EXPECT_EQ(sums.count(2), 3U);
    }
  }
  EXPECT_EQ(computed, 17U);
}

}  // namespace
}  // namespace lynxdb::query
