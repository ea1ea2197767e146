// Columns keep values and types through building, taking, joining and compacting.
#include "data/event/column.h"

#include <random>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "data/event/event_batch.h"

namespace lynxdb::event {
namespace {

using ::testing::ElementsAre;

ColumnPtr column_of(const std::vector<Value>& values) {
  ColumnBuilder builder;
  for (const Value& value : values) builder.append(value);
  return builder.finish();
}

std::vector<Value> values_of(const ColumnPtr& column) {
  std::vector<Value> values;
  for (std::size_t row = 0; row < column->size(); ++row) values.push_back(column->value(row));
  return values;
}

const Value kNull;

TEST(NullBitmap, AgreesWithItsRowsOneByOneAtEveryBorderOfAWord) {
  for (const std::size_t begin : {0U, 1U, 63U, 64U, 130U}) {
    for (const std::size_t end : {0U, 1U, 64U, 65U, 128U, 200U}) {
      NullBitmap nulls;
      nulls.set_range(begin, end);
      EXPECT_EQ(nulls.any(), begin < end);
      for (const std::size_t rows : {0U, 3U, 64U, 131U, 700U}) {
        std::vector<std::size_t> expected;
        std::string expected_bytes((rows + 7) / 8, '\0');
        for (std::size_t row = 0; row < rows; ++row) {
          if (row < begin || row >= end)
            expected.push_back(row);
          else
            expected_bytes[row / 8] = static_cast<char>(expected_bytes[row / 8] | 1 << (row % 8));
        }
        std::string bytes;
        nulls.append_bytes(rows, bytes);
        EXPECT_EQ(bytes, expected_bytes);
        for (const NullBitmap& bitmap : {nulls, NullBitmap::of_bytes(bytes)}) {
          std::vector<std::size_t> present;
          bitmap.for_each_present(rows, [&](std::size_t row) { present.push_back(row); });
          EXPECT_EQ(present, expected);
        }
        EXPECT_EQ(NullBitmap::of_bytes(bytes).any(), expected.size() < rows);
      }
    }
  }
}

TEST(NullBitmap, SlicesAndFlagsAgreeWithItsRowsOneByOne) {
  NullBitmap nulls;
  for (std::size_t row = 0; row < 190; ++row)
    if (row * row % 7 < 2 && (row < 60 || row > 130)) nulls.set(row);
  for (const std::size_t first : {0U, 1U, 61U, 64U, 127U, 189U, 400U}) {
    for (const std::size_t count : {0U, 1U, 63U, 64U, 65U, 300U}) {
      std::vector<std::uint8_t> flags;
      std::vector<std::size_t> expected;
      for (std::size_t i = 0; i < count; ++i) {
        flags.push_back(nulls.test(first + i) ? 1 : 0);
        if (flags.back() == 0) expected.push_back(i);
      }
      std::vector<std::size_t> present;
      nulls.for_each_present(first, count, [&](std::size_t i) { present.push_back(i); });
      EXPECT_EQ(present, expected);
      for (const NullBitmap& part : {nulls.slice(first, count), NullBitmap::of_flags(flags)}) {
        EXPECT_EQ(part.flags(count), flags);
        EXPECT_EQ(part.count(), count - expected.size());
        EXPECT_EQ(part.any(), expected.size() < count);
      }
    }
  }
}

TEST(Column, FlagsTheNullsOfEveryKind) {
  using Flags = std::vector<std::uint8_t>;
  EXPECT_EQ(Column::nulls(2)->null_flags(), (Flags{1, 1}));
  EXPECT_EQ(column_of({kNull, Value::integer(1)})->null_flags(), (Flags{1, 0}));
  EXPECT_EQ(column_of({Value::string("x"), kNull, Value::integer(1)})->null_flags(),
            (Flags{0, 1, 0}));
}

TEST(ColumnBuilder, KeepsOneTypeTypedAndLeadingNullsNull) {
  const std::vector<Value> values = {kNull, Value::integer(1), kNull, Value::integer(2)};
  const ColumnPtr column = column_of(values);
  EXPECT_EQ(column->kind(), Kind::kInt);
  EXPECT_EQ(column->null_count(), 2U);
  EXPECT_EQ(values_of(column), values);
}

TEST(ColumnBuilder, ToleratesAFieldThatChangesItsType) {
  const std::vector<Value> values = {Value::integer(1), kNull, Value::string("x"),
                                     Value::boolean(true),
                                     Value::list({Value::integer(1), Value::string("b")})};
  const ColumnPtr column = column_of(values);
  EXPECT_EQ(column->kind(), Kind::kMixed);
  EXPECT_EQ(values_of(column), values);
}

TEST(ColumnBuilder, MakesAListColumnWhenAllAreLists) {
  const std::vector<Value> values = {Value::list({Value::integer(1), Value::integer(2)}), kNull,
                                     Value::list({Value::integer(3)})};
  const ColumnPtr column = column_of(values);
  EXPECT_EQ(column->kind(), Kind::kList);
  EXPECT_EQ(values_of(column), values);
}

TEST(ColumnBuilder, KeepsTheFractionDigitsOfFloats) {
  const std::vector<Value> values = {kNull, Value::floating(3.1), Value::floating(3.1, 2), kNull,
                                     Value::floating(5)};
  const ColumnPtr column = column_of(values);
  EXPECT_EQ(column->kind(), Kind::kFloat);
  EXPECT_EQ(values_of(column), values);
  EXPECT_THAT(column->fraction_digits(), ElementsAre(0, 0, 2, 0, 0));
  EXPECT_THAT(values_of(take(column, std::vector<std::uint32_t>{2, kNoRow, 1})),
              ElementsAre(values[2], kNull, values[1]));
  EXPECT_TRUE(slice(column, 3, 2)->fraction_digits().empty());
  const std::vector<ColumnPtr> parts = {Column::floats({1, 2}), Column::nulls(1), column,
                                        Column::floats({3})};
  EXPECT_THAT(concat(parts)->fraction_digits(), ElementsAre(0, 0, 0, 0, 0, 2, 0, 0, 0));
  EXPECT_EQ(Column::constant(values[2], 2)->value(1), values[2]);
}

TEST(ColumnBuilder, NeedsNoFractionDigitsWhereNoFloatHasAny) {
  EXPECT_TRUE(column_of({Value::floating(3.1), Value::floating(5)})->fraction_digits().empty());
  NullBitmap second;
  second.set(1);
  EXPECT_TRUE(Column::floats({1, 2}, second, {0, 1})->fraction_digits().empty());
}

TEST(FractionDigits, AreFoundInAnyColumn) {
  const Value written = Value::floating(3.1, 2);
  const Value plain = Value::floating(3.1);
  for (const std::vector<Value>& values :
       std::vector<std::vector<Value>>{{written, kNull, plain},
                                       {written, Value::string("3.10")},
                                       {Value::list({written, written}), kNull},
                                       {Value::integer(1), Value::list({written, plain})}}) {
    const ColumnPtr column = column_of(values);
    EXPECT_TRUE(has_fraction_digits(*column));
  }
  EXPECT_FALSE(has_fraction_digits(*column_of({plain, kNull})));
}

TEST(ColumnBuilder, IsEmptyAfterFinish) {
  ColumnBuilder builder;
  builder.append_string("a");
  EXPECT_EQ(builder.finish()->size(), 1U);
  builder.append_int(5);
  EXPECT_THAT(values_of(builder.finish()), ElementsAre(Value::integer(5)));
}

Value random_value(std::mt19937& random, int kinds) {
  switch (random() % kinds) {
    case 0:
      return {};
    case 1:
      return Value::integer(static_cast<int>(random()));
    case 2:
      return Value::string("s" + std::to_string(random() % 100));
    case 3:
      return Value::floating(static_cast<double>(random()) / 7);
    case 4:
      return Value::boolean(random() % 2 == 0);
    case 5:
      return Value::timestamp(static_cast<std::int64_t>(random()));
    default:
      return Value::list({Value::integer(1), Value::string("x")});
  }
}

// Every operation against the same operation on plain vectors of values.
TEST(Column, OperationsAgreeWithVectorsOfValues) {
  std::mt19937 random(7);
  for (int round = 0; round < 300; ++round) {
    const int kinds = 1 + static_cast<int>(random() % 7);
    std::vector<ColumnPtr> columns;
    std::vector<Value> joined;
    for (int part = 0; part < 3; ++part) {
      std::vector<Value> values(random() % 70);
      for (Value& value : values) value = random_value(random, kinds);
      if (random() % 4 == 0) values.assign(values.size(), Value::string("same"));
      const bool constant = !values.empty() && random() % 4 == 0;
      if (constant) values.assign(values.size(), values.front());
      columns.push_back(constant ? Column::constant(values.front(), values.size())
                                 : column_of(values));
      EXPECT_EQ(values_of(columns.back()), values);
      EXPECT_EQ(values_of(compact(columns.back())), values);
      EXPECT_EQ(values_of(flatten(columns.back())), values);
      joined.insert(joined.end(), values.begin(), values.end());
    }
    const ColumnPtr all = concat(columns);
    EXPECT_EQ(values_of(all), joined);

    std::vector<std::uint32_t> rows;
    std::vector<Value> expected;
    for (std::size_t i = 0; i < joined.size(); ++i) {
      const bool none = random() % 8 == 0;
      rows.push_back(none ? kNoRow : static_cast<std::uint32_t>(random() % joined.size()));
      expected.push_back(none ? Value() : joined[rows.back()]);
    }
    EXPECT_EQ(values_of(take(all, rows)), expected);
  }
}

TEST(Column, ConcatKeepsNullsAtEveryDistanceFromAWordBorder) {
  std::mt19937 random(1);
  for (int round = 0; round < 200; ++round) {
    std::vector<ColumnPtr> parts;
    std::vector<std::uint8_t> expected;
    for (int part = 0; part < 4; ++part) {
      ColumnBuilder builder;
      const auto nulls_in_four = random() % 5;
      for (auto rows = random() % 140; rows > 0; --rows) {
        expected.push_back(random() % 4 < nulls_in_four ? 1 : 0);
        builder.append(expected.back() != 0 ? ValueView() : ValueView::integer(1));
      }
      parts.push_back(builder.finish());
    }
    const ColumnPtr joined = concat(parts);
    ASSERT_EQ(joined->null_flags(), expected);
    ASSERT_EQ(joined->null_count(), static_cast<std::size_t>(std::ranges::count(expected, 1)));
  }
}

TEST(Column, CompactOutlivesTheBytesItCameFrom) {
  auto chunk = std::make_shared<std::string>("hello world");
  const std::weak_ptr<std::string> watch = chunk;
  ColumnPtr column = Column::strings({std::string_view(*chunk).substr(0, 5)}, {chunk});
  chunk.reset();
  EXPECT_FALSE(watch.expired());
  column = compact(column);
  EXPECT_TRUE(watch.expired());
  EXPECT_THAT(values_of(column), ElementsAre(Value::string("hello")));
}

TEST(EventBatch, PrintsBuiltInFieldsFirstUnlessOrdered) {
  EventBatch batch(1);
  for (const char* name : {"zebra", "host", "alpha", "_raw", "_time"})
    batch.set(name, Column::nulls(1));
  const auto names = [&] {
    std::vector<std::string> result;
    for (const std::size_t i : print_order(batch)) result.push_back(batch.fields()[i].name);
    return result;
  };
  EXPECT_THAT(names(), ElementsAre("_time", "_raw", "host", "alpha", "zebra"));
  batch.set_ordered(true);
  EXPECT_THAT(names(), ElementsAre("zebra", "host", "alpha", "_raw", "_time"));
}

TEST(EventBatch, JoinsBatchesWithDifferentFields) {
  EventBatch a(1);
  a.set("x", column_of({Value::integer(1)}));
  EventBatch b(2);
  b.set("y", column_of({Value::string("p"), Value::string("q")}), true);
  const std::vector<EventBatch> parts = {a, b};
  const EventBatch joined = concat(parts);
  EXPECT_EQ(joined.rows(), 3U);
  EXPECT_THAT(values_of(*joined.find("x")), ElementsAre(Value::integer(1), kNull, kNull));
  EXPECT_THAT(values_of(*joined.find("y")),
              ElementsAre(kNull, Value::string("p"), Value::string("q")));
  EXPECT_TRUE(joined.fields()[1].named);
}

}  // namespace
}  // namespace lynxdb::event
