// Events with very many different fields are kept, joined and stored in memory that follows from
// their values, not from rows times fields.
#include "storage/segment/sparse_events.h"

#include <gtest/gtest.h>

#include "storage/segment/segment_test_support.h"

namespace lynxdb::segment {
namespace {

using event::EventBatch;

constexpr std::size_t kOwnFields = 10;

// Events `first` and following, newest first, each with fields that no other has.
EventBatch unlike_events(std::size_t first, std::size_t rows) {
  EventBatch batch(rows);
  batch.set(event::kTime, event::Column::timestamps(std::vector<std::int64_t>(rows, 5)));
  for (std::size_t row = 0; row < rows; ++row) {
    for (std::size_t field = 0; field < kOwnFields; ++field) {
      event::ColumnBuilder values;
      for (std::size_t i = 0; i < rows; ++i) i == row ? values.append_int(7) : values.append_null();
      batch.set("f" + std::to_string((first + row) * kOwnFields + field), values.finish());
    }
  }
  return batch;
}

std::size_t cells(const EventBatch& batch) { return batch.rows() * batch.field_count(); }

TEST(SparseEvents, AreKeptInPartsWithFewEmptyCells) {
  const EventBatch events = unlike_events(0, 300);
  std::vector<EventBatch> parts;
  std::size_t cells_left = 0;
  for (const auto& part : split_sparse(events)) {
    cells_left += cells(*part);
    parts.push_back(*part);
  }
  EXPECT_LT(cells_left, cells(events) / 5);
  expect_same_events(event::concat(parts), events);
}

TEST(SparseEvents, WithTheSameFieldsStayTogether) {
  const EventBatch events = events_of(json_lines(5000, 1));
  const EventParts parts = split_sparse(events);
  ASSERT_EQ(parts.size(), 1U);
  EXPECT_EQ(parts.front()->fields().front().column, events.fields().front().column);
}

TEST(SparseEvents, RareStringsTakeLittleMemory) {
  constexpr std::size_t kRows = 4000;
  EventBatch events(kRows);
  events.set(event::kTime, event::Column::timestamps(std::vector<std::int64_t>(kRows, 5)));
  for (std::size_t field = 0; field < 10; ++field) {
    event::ColumnBuilder values;
    for (std::size_t row = 0; row < kRows; ++row) {
      const std::string text(row % 3, 'x');
      row % 50 == field ? values.append_string(text) : values.append_null();
    }
    events.set("f" + std::to_string(field), values.finish());
  }
  const EventParts parts = split_sparse(events);
  ASSERT_EQ(parts.size(), 1U);
  expect_same_events(*parts.front(), events);
  EXPECT_LT(parts.front()->memory_bytes(), events.memory_bytes() / 3);
}

TEST(SparseEvents, EndRowGroupsEarly) {
  WriterOptions options;
  options.row_group_cells = 20'000;
  std::vector<EventBatch> batches;
  for (std::size_t i = 0; i < 10; ++i) batches.push_back(unlike_events(i * 30, 30));
  const auto reader = open_bytes(segment_of(batches, options).bytes);
  for (const RowGroup& group : reader->footer().row_groups)
    EXPECT_LE(group.rows * group.columns.size(), options.row_group_cells);
  EXPECT_LE(reader->footer().row_groups.size(), 12U);
  expect_same_events(read_all(*reader), event::concat(batches));
}

}  // namespace
}  // namespace lynxdb::segment
