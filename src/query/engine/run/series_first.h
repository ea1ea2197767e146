// A timechart by a field with thousands of values would make a group of each in each bucket, to
// show ten. It is faster to read the events twice: once for the totals of the series, and once with
// all but the largest as one.
#pragma once

#include <memory>

#include "query/engine/plan/plan.h"
#include "query/engine/run/rereading.h"

namespace lynxdb::query {

// Ends the ordinary reading with an error if its first batches show that many values.
class SeriesWatch : public Transform {
 public:
  virtual bool gave_up() const = 0;
};

// Null unless the plan's shard part ends with a timechart that can be read in this way.
std::shared_ptr<const SeriesWatch> watch_series(const Plan& plan, std::int64_t now_ns);

// The rows of `ordinary`, or if `watch` ended that, those of the two readings.
OperatorPtr with_series_first(OperatorPtr ordinary, std::shared_ptr<const SeriesWatch> watch,
                              spl2::Command timechart, Rereading parts);

}  // namespace lynxdb::query
