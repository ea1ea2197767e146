// Lists give every combination of their elements, within the query's memory and a view's limits.
#include "query/groups/keys/explode_lists.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>
#include "query/execution/expression_memory.h"
#include "query/execution/spill.h"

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

event::Value numbers_below(std::size_t size) {
  std::vector<event::Value> numbers(size);
  for (int i = 0; event::Value & number : numbers) number = event::Value::integer(i++);
  return event::Value::list(numbers);
}

std::string combinations_text(const ExplodedKeys& keys) {
  std::string text;
  for (std::size_t i = 0; i < keys.rows.size(); ++i) {
    text += std::to_string(keys.rows[i]) + ":";
    for (const event::ColumnPtr& key : keys.columns) text += event::text(key->view(i));
    text += keys.repeats[i] ? "+ " : " ";
  }
  return text;
}

TEST(ExplodeLists, AnOverflowKeepsItsFirstKeyAndLeavesOtherEventsAlone) {
  const auto key =
      event::Column::mixed({numbers_below(2), numbers_below(40), event::Value::integer(5)});
  EXPECT_EQ(combinations_text(
                explode_lists({event::Column::ints({7, 8, 9}), key, key}, {.overflows = true})),
            "0:700 0:701+ 0:710 0:711+ 1:8(overflow)(overflow) 2:955 ");
}

TEST(ExplodeLists, CopiedTextsCountAsKeysAndAsCarriedColumns) {
  const auto list = event::Column::mixed({numbers_below(1000), numbers_below(2)});
  const auto text = event::Column::mixed(
      {event::Value::string(std::string(100'000, 'x')), event::Value::integer(1)});
  SpillSpace spill("", 0);
  Execution execution(1U << 20U, spill);
  ExpressionMemory made(execution);
  EXPECT_EQ(explode_lists({list}).rows.size(), 1002U);
  EXPECT_EQ(explode_lists({list, text}, {.overflows = true}).rows.size(), 3U);
  EXPECT_TRUE(made.check("stats").has_value());
  EXPECT_TRUE(explode_lists({list, text}).rows.empty());
  EXPECT_TRUE(explode_lists({list}, {.carried = {&text, 1}}).rows.empty());
  EXPECT_TRUE(explode_lists(std::vector(200, list)).rows.empty());
  EXPECT_EQ(made.check("stats").error().code, ErrorCode::kOutOfBudget);
}

TEST(ExplodeLists, PiecesHoldWholeEvents) {
  const std::vector keys(2, event::Column::constant(numbers_below(10), 50));
  EXPECT_EQ(explodable_end(keys, {}, 7, 1), 8U);
  EXPECT_EQ(explodable_end(keys, {}, 7, 1U << 30U), 50U);
}

}  // namespace
}  // namespace lynxdb::query
