#include "platform/base/chunked_array.h"

#include <gtest/gtest.h>

#include <string>

namespace lynxdb::base {
namespace {

TEST(ChunkedArray, KeepsItsElementsWhileItGrows) {
  ChunkedArray<std::string> array;
  EXPECT_EQ(array.flat(), nullptr);
  constexpr std::size_t kCount = 3 * ChunkedArray<std::string>::kChunk + 5;
  for (std::size_t i = 0; i < kCount; ++i) array.push_back(std::to_string(i));
  ASSERT_EQ(array.size(), kCount);
  EXPECT_GE(array.capacity(), kCount);
  for (std::size_t i = 0; i < kCount; ++i) ASSERT_EQ(array[i], std::to_string(i));
}

TEST(ChunkedArray, AddsElementsAsTheyAreMade) {
  ChunkedArray<int> array;
  for (const std::size_t size : {1U, 3U, 100U, 20'000U, 100'000U}) {
    const std::size_t before = array.size();
    array.resize(size);
    ASSERT_EQ(array.size(), size);
    for (std::size_t i = before; i < size; ++i) {
      ASSERT_EQ(array[i], 0);
      array[i] = 7;
    }
  }
  array.resize(2);
  EXPECT_EQ(array.size(), 100'000U);
}

TEST(ChunkedArray, LiesSideBySideWhileItIsShort) {
  ChunkedArray<int> array;
  array.resize(ChunkedArray<int>::kChunk);
  EXPECT_EQ(array.flat() + 9, &array[9]);
  array.push_back(1);
  EXPECT_EQ(array.flat(), nullptr);
}

TEST(ChunkedArray, LeavesNothingBehindWhenMoved) {
  ChunkedArray<int> array;
  array.push_back(1);
  array = ChunkedArray<int>();
  EXPECT_EQ(array.size(), 0U);
  array.push_back(2);
  EXPECT_EQ(array[0], 2);
}

}  // namespace
}  // namespace lynxdb::base
