#include "platform/base/bit_count.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <random>
#include <vector>

namespace lynxdb::base {
namespace {

TEST(CountSetBits, AgreesWithALoopOverBits) {
  std::mt19937_64 random(1);
  std::vector<std::uint64_t> words;
  std::size_t expected = 0;
  while (words.size() < 40) {
    EXPECT_EQ(count_set_bits(words), expected);
    words.push_back(words.size() % 7 == 0 ? UINT64_MAX : random());
    for (unsigned bit = 0; bit < 64; ++bit) expected += words.back() >> bit & 1U;
  }
}

}  // namespace
}  // namespace lynxdb::base
