// Only events whose lists multiply beyond the limit go to a view's overflow group.
#include "query/groups/keys/explode_lists.h"

#include <gtest/gtest.h>

#include <vector>

namespace lynxdb::query {
namespace {

// The rows that one event makes, with a list of each size as its keys.
std::size_t limited_rows(const std::vector<int>& sizes, int distinct = 10'000,
                         bool keeps_repeats = false) {
  std::vector<event::ColumnPtr> keys;
  for (const int size : sizes) {
    std::vector<event::Value> elements(static_cast<std::size_t>(size));
    for (int i = 0; event::Value & element : elements)
      element = event::Value::integer(i++ % distinct);
    keys.push_back(event::Column::constant(event::Value::list(elements), 1));
  }
  return explode_lists(keys, {.keeps_repeats = keeps_repeats, .overflows = true})
      .columns.front()
      ->size();
}

TEST(ExplodeLists, AnEventBeyondTheLimitCountsOnce) {
  EXPECT_EQ(limited_rows({10, 10, 10}), 1000U);
  EXPECT_EQ(limited_rows({7, 11, 13}), 1U);
  EXPECT_EQ(limited_rows(std::vector(64, 2)), 1U);
}

TEST(ExplodeLists, OneLongListAndRepeatedElementsDoNotMultiply) {
  EXPECT_EQ(limited_rows({1, 5000, 1}), 5000U);
  EXPECT_EQ(limited_rows({50, 50}, 2), 4U);
  EXPECT_EQ(limited_rows({50, 50}, 2, true), 1U);
}

}  // namespace
}  // namespace lynxdb::query
