#include "query/expression/buckets/number_bucket.h"

#include <gtest/gtest.h>

#include <cmath>
#include <vector>

namespace lynxdb::query {
namespace {

TEST(NumberBuckets, FloorAColumnAsEachOfItsFloats) {
  std::vector<double> values = {0.0, -0.0, 1e-300, -1e-300, 49.999999999999993, 50, -50, 0x1p51};
  for (int i = -200; i < 200; ++i) values.push_back(i * 1.37);
  for (const double last : {1.0, 1e300}) {
    values.push_back(last);
    const event::ColumnPtr column = event::Column::floats(values);
    for (const double span : {1.0, 7.0, 50.0, 0.25}) {
      const NumberBuckets buckets(span, span == std::floor(span));
      const event::ColumnPtr bounds = buckets.floor(*column);
      for (std::size_t row = 0; row < values.size(); ++row) {
        const event::Value alone = buckets.floor(column->view(row));
        ASSERT_EQ(bounds->value(row), alone) << values[row] << " by " << span;
        ASSERT_EQ(std::signbit(bounds->float_values()[row]), std::signbit(alone.as_float()));
      }
    }
  }
}

}  // namespace
}  // namespace lynxdb::query
