// Rows are gathered in their order, and few at a time where their fields have little in common.
#include "storage/store/row_order.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "storage/store/testing.h"

namespace lynxdb::storage {
namespace {

using testing::events;

// Batches of `rows` events, each with `fields` fields of its own.
std::vector<event::EventBatch> unlike_batches(std::size_t count, std::size_t rows,
                                              std::size_t fields) {
  std::vector<event::EventBatch> batches;
  for (std::size_t i = 0; i < count; ++i) {
    std::vector<std::string> ids;
    for (std::size_t row = 0; row < rows; ++row)
      ids.push_back(std::to_string(i) + "." + std::to_string(row));
    event::EventBatch batch = events(ids);
    const auto column = event::Column::ints(std::vector<std::int64_t>(rows, 1));
    for (std::size_t field = 0; field < fields; ++field)
      batch.set("f" + std::to_string(i) + "." + std::to_string(field), column);
    batches.push_back(std::move(batch));
  }
  return batches;
}

// What is gathered of all rows, those of each batch together or in turns.
std::vector<event::EventBatch> gather_all(const std::vector<event::EventBatch>& batches,
                                          bool in_turns) {
  std::vector<const event::EventBatch*> pointers;
  std::vector<RowRef> rows;
  const auto count = static_cast<std::uint32_t>(batches.size());
  const auto each = static_cast<std::uint32_t>(batches.front().rows());
  for (const event::EventBatch& batch : batches) pointers.push_back(&batch);
  for (std::uint32_t i = 0; i < count * each; ++i)
    rows.push_back(in_turns ? RowRef{0, i % count, i / count} : RowRef{0, i / each, i % each});
  std::vector<event::EventBatch> gathered;
  std::vector<std::string> ids;
  for (std::span<const RowRef> rest = rows; !rest.empty();) {
    gathered.push_back(gather(pointers, rest));
    testing::add_ids(gathered.back(), ids);
    rest = rest.subspan(gathered.back().rows());
  }
  std::vector<std::string> expected;
  for (const RowRef& row : rows)
    expected.push_back(std::to_string(row.batch) + "." + std::to_string(row.row));
  EXPECT_EQ(ids, expected);
  return gathered;
}

TEST(Gather, JoinsRowsOfTheSameFields) {
  EXPECT_EQ(gather_all(unlike_batches(10, 500, 0), true).size(), 1U);
  EXPECT_EQ(gather_all(unlike_batches(10, 1000, 0), false).size(), 2U);
}

// Of one type with nulls among it, or of all types.
event::ColumnPtr column_of_type(std::size_t rows, unsigned type, std::mt19937& random) {
  using event::Value;
  if (type == 7) return event::Column::constant(Value::string("label"), rows);
  event::ColumnBuilder column;
  for (std::size_t row = 0; row < rows; ++row) {
    const auto number = static_cast<std::int64_t>(random() % 100);
    const Value values[] = {
        Value::boolean(number % 2 == 0),
        Value::integer(number),
        Value::floating(static_cast<double>(number) / 2, number % 9 == 0 ? 2 : 0),
        Value::timestamp(number),
        Value::string(std::to_string(number)),
        Value::list({Value::integer(number)})};
    column.append(number < 20 ? Value() : values[type == 6 ? random() % 6 : type]);
  }
  return column.finish();
}

TEST(Gather, GivesEachRowTheValuesThatItHad) {
  constexpr std::uint32_t kRows = 70;
  std::mt19937 random(1);
  std::vector<event::EventBatch> batches(3, event::EventBatch(kRows));
  std::vector<RowRef> rows;
  for (std::uint32_t i = 0; i < batches.size(); ++i) {
    for (unsigned type = 0; type < 8; ++type) {
      const std::string name = std::to_string(type);
      batches[i].set("all" + name, column_of_type(kRows, type, random));
      if (i != 1) batches[i].set("some" + name, column_of_type(kRows, type, random));
      batches[i].set("changing" + name, column_of_type(kRows, (type + i) % 8, random));
    }
    batches[i].set("texts", column_of_type(kRows, i == 0 ? 7 : 4, random));
    for (std::uint32_t row = 0; row < kRows; ++row) rows.push_back({0, i, row});
  }
  std::ranges::shuffle(rows, random);
  const std::vector<const event::EventBatch*> pointers = {&batches[0], &batches[1], &batches[2]};
  const event::EventBatch gathered = gather(pointers, rows);
  ASSERT_EQ(gathered.field_count(), batches[0].field_count());
  const auto shown = [](const event::EventBatch& batch, const std::string& name, std::size_t row) {
    const event::ColumnPtr* column = batch.find(name);
    const event::ValueView value = column == nullptr ? event::ValueView() : (*column)->view(row);
    return std::pair(value.type(), event::text(value));
  };
  for (const event::Field& field : gathered.fields())
    for (std::size_t i = 0; i < rows.size(); ++i)
      ASSERT_EQ(shown(gathered, field.name, i),
                shown(batches[rows[i].batch], field.name, rows[i].row))
          << field.name;
}

TEST(Gather, FindsRareValuesOfSomeRowsAndLeavesOutEmptyFields) {
  constexpr std::uint32_t kRows = 400;
  std::mt19937 random(2);
  for (int round = 0; round < 30; ++round) {
    std::vector<event::EventBatch> batches(3, event::EventBatch(kRows));
    std::vector<RowRef> rows;
    for (std::uint32_t i = 0; i < batches.size(); ++i) {
      for (unsigned field = 0; field < 24; ++field) {
        std::vector<std::uint32_t> present(kRows, event::kNoRow);
        for (auto count = random() % 12; count > 0; --count)
          present[random() % kRows] = static_cast<std::uint32_t>(count);
        const unsigned type = (field + (field < 16 ? 0 : i)) % 8;
        batches[i].set(std::to_string(field), take(column_of_type(12, type, random), present));
      }
      for (auto row = static_cast<std::uint32_t>(random() % 200); row < kRows; ++row)
        if (random() % 8 == 0) rows.push_back({0, i, row});
    }
    std::ranges::shuffle(rows, random);
    const event::EventBatch gathered =
        gather(std::vector<const event::EventBatch*>{&batches[0], &batches[1], &batches[2]}, rows);
    for (const event::Field& field : batches[0].fields()) {
      const event::ColumnPtr* column = gathered.find(field.name);
      std::size_t values = 0;
      for (std::size_t i = 0; i < rows.size(); ++i) {
        const event::Value had = (*batches[rows[i].batch].find(field.name))->value(rows[i].row);
        const event::Value has = column == nullptr ? event::Value() : (*column)->value(i);
        ASSERT_EQ(std::pair(has.type(), event::text(has)), std::pair(had.type(), event::text(had)));
        values += had.is_null() ? 0 : 1;
      }
      ASSERT_EQ(column != nullptr, values > 0);
      if (column != nullptr) ASSERT_EQ((*column)->null_count(), rows.size() - values);
    }
  }
}

TEST(Gather, BoundsRowsTimesFields) {
  const std::vector<event::EventBatch> batches = unlike_batches(8, 100, 1000);
  for (const bool in_turns : {false, true}) {
    const std::vector<event::EventBatch> gathered = gather_all(batches, in_turns);
    EXPECT_LT(gathered.size(), 16U);
    for (const event::EventBatch& batch : gathered)
      EXPECT_LE(batch.rows() * batch.field_count(), kGatherCellsMax);
  }
}

}  // namespace
}  // namespace lynxdb::storage
