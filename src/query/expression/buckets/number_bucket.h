// Number buckets: what `bin` floors numbers to.
#pragma once

#include "data/event/column.h"

namespace lynxdb::query {

// Multiples of a positive span. A number with a fraction counts as the decimal that is shown: 0.3
// is three times 0.1, though in binary it is a little less. Immutable.
class NumberBuckets {
 public:
  // `is_int`: written as one; ints then stay ints.
  NumberBuckets(double span, bool is_int);

  // The greatest multiple that is not above the number; null for other values and on overflow.
  event::Value floor(event::ValueView number) const;
  // The same of all rows, where they are plain floats or ints; else null.
  event::ColumnPtr floor(const event::Column& numbers) const;

 private:
  event::Value floor_int(std::int64_t value) const;
  double floor_float(double value) const;

  double span_;
  bool is_int_;
  // The span is span_units_ / units_per_one_, a power of ten; 0 units where floats do not have both
  // exactly.
  double units_per_one_ = 1;
  double span_units_ = 0;
};

}  // namespace lynxdb::query
