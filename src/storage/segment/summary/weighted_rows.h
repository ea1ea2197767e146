// Turns a stored table into rows that each stand for many events.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "storage/segment/summary/table_codec.h"

namespace lynxdb::segment::summary {

// Adjacent time ranges that do not divide any slot's events. Events outside them are left out.
struct Buckets {
  std::vector<std::int64_t> starts_ns{};  // Ascending, and not empty.
  std::int64_t last_ns = 0;
};

// Rows have the reader's labels, their bucket's start as `_time`, and the fields of
// event/row_weights.h. Holds 4 bytes for each set and label, and for each slot of the buckets.
// Errors: kCorruption.
class WeightedRows {
 public:
  // `index` is the segment's.
  static Result<WeightedRows> open(TableReader reader, Buckets buckets, const std::string& index);

  // A row for each combination of the labels' values.
  const event::EventBatch& label_sets() const { return labels_; }
  bool has_more() const { return reader_.has_cells(); }
  // May have no rows. A label set and bucket may come again in a later batch.
  Result<event::EventBatch> next();

 private:
  WeightedRows(TableReader reader, Buckets buckets);

  TableReader reader_;
  Buckets buckets_;
  std::int32_t first_slot_;
  std::vector<std::uint32_t> bucket_of_slot_;  // From first_slot_ on.
  event::EventBatch labels_;
  std::vector<std::uint32_t> row_of_set_;
};

}  // namespace lynxdb::segment::summary
