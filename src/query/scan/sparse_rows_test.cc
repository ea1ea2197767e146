// Rows that share few fields come out whole, in order, and in memory proportional to their values.
#include "query/scan/sparse_rows.h"

#include <gtest/gtest.h>

namespace lynxdb::scan {
namespace {

event::EventBatch row_with_own_field(std::int64_t time) {
  event::EventBatch row(1);
  row.set(event::kTime, event::Column::timestamps({time}));
  const std::string name = "u" + std::to_string(time);
  row.set(name, event::Column::constant(event::Value::string(name), 1));
  row.set("empty", event::Column::nulls(1));
  return row;
}

TEST(SparseRows, ComeOutNewestFirstInDenseBatches) {
  constexpr std::int64_t kCount = 2000;
  SparseRows rows;
  for (std::int64_t i = 0; i < kCount; ++i) rows.add_rows(row_with_own_field(i * 7 % kCount));
  EXPECT_LT(rows.memory_bytes(), kCount * 2000U);
  rows.sort();
  std::int64_t time = kCount;
  while (!rows.empty()) {
    const event::EventBatch batch = rows.take();
    ASSERT_EQ(batch.field_count(), batch.rows() + 1);
    EXPECT_EQ(count_values(batch), 2 * batch.rows());
    EXPECT_LT(batch.rows(), 64U);
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      const std::string name = "u" + std::to_string(--time);
      ASSERT_NE(batch.find(name), nullptr);
      EXPECT_EQ((*batch.find(name))->view(row).as_string(), name);
    }
  }
  EXPECT_EQ(time, 0);
}

}  // namespace
}  // namespace lynxdb::scan
