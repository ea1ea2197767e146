// Keys of any size keep their numbers, also when memory runs out.
#include "query/groups/keys/key_table.h"

#include <gtest/gtest.h>

#include <string>

namespace lynxdb::query {
namespace {

KeyTable::Key key_number(std::uint32_t n) {
  return KeyTable::Key::of(std::to_string(n) + std::string(n * 7 % 3000, '.'));
}

TEST(KeyTable, NumbersKeysOfAnySizeUntilItsBudgetIsUsedUp) {
  base::MemoryBudget budget(2U << 20U);
  KeyTable table(budget, 8);
  std::uint32_t count = 0;
  for (; const auto found = table.find_or_insert(key_number(count)); ++count) {
    ASSERT_TRUE(found->inserted);
    ASSERT_EQ(found->index, count);
  }
  EXPECT_GT(count, 30'000U);
  EXPECT_EQ(table.size(), count);
  EXPECT_EQ(table.find(key_number(count)), std::nullopt);
  for (std::uint32_t n = 0; n < count; ++n) {
    ASSERT_EQ(table.find(key_number(n)), n);
    ASSERT_FALSE(table.find_or_insert(key_number(n)).value().inserted);
  }
}

}  // namespace
}  // namespace lynxdb::query
