// Packed fields come back with the values and types that they had, in memory that follows them.
#include "data/event/packed_fields.h"

#include <gtest/gtest.h>

#include <map>
#include <random>

namespace lynxdb::event {
namespace {

using PlainRows = std::vector<std::map<std::string, std::string>>;

void append_plain_rows(const EventBatch& batch, PlainRows& rows) {
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    auto& fields = rows.emplace_back();
    for (const Field& field : batch.fields())
      if (const ValueView value = field.column->view(row); !value.is_null())
        fields[field.name] = std::to_string(static_cast<int>(value.type())) + text(value);
  }
}

Value value_of_kind(std::size_t kind, std::int64_t n) {
  const std::vector<Value> values = {Value::string(std::to_string(n)),
                                     Value::integer(n),
                                     Value::floating(0.5, 3),
                                     Value::boolean(n % 2 == 0),
                                     Value::timestamp(n),
                                     Value::string(""),
                                     Value::list({Value::integer(n), Value::string("b")})};
  return values[kind % values.size()];
}

// Field f of part p is in one row of `f + p + 1`. Every eighth changes its type from row to row.
EventBatch random_part(std::size_t part, std::mt19937& random) {
  constexpr std::size_t kRows = 700;
  EventBatch batch(kRows);
  for (std::size_t field = 0; field < 60; ++field) {
    ColumnBuilder column;
    for (std::size_t row = 0; row < kRows; ++row) {
      const std::size_t kind = field % 8 == 7 ? random() : field % 8;
      column.append(random() % (field + part + 1) == 0
                        ? value_of_kind(kind, static_cast<std::int64_t>(random() % 1000))
                        : Value());
    }
    batch.set("f" + std::to_string(field), column.finish());
  }
  return batch;
}

TEST(PackedFields, ComeBackAsTheyWereEvenIfOnlySomeRowsHadThemPacked) {
  std::mt19937 random(1);
  PlainRows expected;
  std::vector<EventBatch> parts;
  for (std::size_t part = 0; part < 4; ++part) {
    EventBatch batch = random_part(part, random);
    append_plain_rows(batch, expected);
    parts.push_back(pack_fields(std::move(batch), [&](std::string_view name) {
      return name.ends_with(std::to_string(part));
    }));
  }
  const EventBatch all = concat_packing(parts, [](std::string_view name) { return name == "f59"; });
  EXPECT_LT(all.field_count(), 12U);
  EXPECT_NE(all.find("f59"), nullptr);
  for (const std::size_t bytes_max : {1U, 50'000U, 1U << 30U}) {
    PlainRows rows;
    for (FieldUnpacker unpacker(all, bytes_max); !unpacker.empty();)
      append_plain_rows(unpacker.take(), rows);
    EXPECT_EQ(rows, expected) << bytes_max;
  }
}

TEST(PackedFields, TakeLittleMemoryWhenEachRowHasItsOwnField) {
  constexpr std::size_t kRows = 5000;
  FieldPacker packer(kRows);
  for (std::size_t row = 0; row < kRows; ++row)
    packer.add(row, "u" + std::to_string(row), ValueView::integer(1));
  EventBatch batch(kRows);
  batch.set(kPackedFields, packer.finish());
  EXPECT_LT(batch.memory_bytes(), kRows * 40);
  std::size_t rows = 0;
  std::size_t bytes = 0;
  for (FieldUnpacker unpacker(batch, 1U << 30U); !unpacker.empty();) {
    const EventBatch piece = unpacker.take();
    EXPECT_EQ(piece.field_count(), piece.rows());
    EXPECT_EQ(piece.fields().front().name, "u" + std::to_string(rows));
    rows += piece.rows();
    bytes += piece.memory_bytes();
  }
  EXPECT_EQ(rows, kRows);
  EXPECT_LT(bytes, (1U << 20U) + (kRows * 1000));
  EXPECT_EQ(FieldUnpacker(batch.slice(0, 300), 1U << 30U).take().rows(), 300U);
}

TEST(PackedFields, LeaveTheTimeAndNamedFieldsAlone) {
  EventBatch batch(1);
  batch.set(kTime, Column::timestamps({1}));
  batch.set("named", Column::nulls(1), true);
  batch.set("other", Column::ints({2}));
  batch = pack_fields(std::move(batch), [](std::string_view) { return true; });
  EXPECT_NE(batch.find(kTime), nullptr);
  EXPECT_NE(batch.find("named"), nullptr);
  EXPECT_EQ(batch.find("other"), nullptr);
}

}  // namespace
}  // namespace lynxdb::event
