#include "query/groups/keys/dense_codes.h"

#include <gtest/gtest.h>

namespace lynxdb::query {
namespace {

DenseCodes with_every(std::uint32_t step, std::uint32_t count) {
  DenseCodes codes;
  for (std::uint32_t i = 0; i < count; ++i) {
    codes.expect(std::uint64_t{i} * step);
    codes.keep(std::uint64_t{i} * step, i);
  }
  return codes;
}

TEST(DenseCodes, GrowsWithNumbersThatFillIt) {
  const DenseCodes codes = with_every(2, 50'000);
  EXPECT_EQ(codes.at(2 * 49'999), 49'999U);
  EXPECT_EQ(codes.at(2 * 49'999 - 1), kNoCode);
  EXPECT_EQ(codes.at(~std::uint64_t{0}), kNoCode);
}

TEST(DenseCodes, StaysSmallForNumbersThatLieFarApart) {
  EXPECT_LT(with_every(64, 10'000).memory_bytes(), 17U << 10U);
  EXPECT_LT(with_every(1, 2'000'000).memory_bytes(), 5U << 20U);
}

TEST(DenseCodes, KeepsTheFirstCodeOfANumber) {
  DenseCodes codes = with_every(1, 10);
  EXPECT_TRUE(codes.keep(3, 3));
  EXPECT_FALSE(codes.keep(3, 4));
  EXPECT_EQ(codes.at(3), 3U);
}

}  // namespace
}  // namespace lynxdb::query
