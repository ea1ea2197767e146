// The events whose number is far from what is usual for their message. This turns a change in a
// number into a change in a rate, which also shows when only a few percent of the events have it.
#pragma once

#include "query/engine/leads/rate_change.h"
#include "query/engine/leads/timeline.h"

namespace lynxdb::query::leads {

struct Outliers {
  Rows rows;
  Rows among;  // The events that could be judged.
};

// Learns what is usual from the events before `baseline_end`. Counters, which grow all the time,
// have no outliers.
Outliers outliers_of(const Timeline& timeline, const Timeline::Field& measure, double baseline_end,
                     Direction direction);

// Of those of the rows that have a number in the field; 0 if there are none.
double median_of(const Timeline& timeline, const Timeline::Field& measure, RowSpan rows);

}  // namespace lynxdb::query::leads
