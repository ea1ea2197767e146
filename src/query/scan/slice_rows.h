// Collects the rows that the units of one slice contribute, and merges them newest first.
#pragma once

#include <string>
#include <vector>

#include "data/event/packed_fields.h"
#include "query/scan/unit_reader.h"

namespace lynxdb::scan {

// Fields that few rows have are held packed, so memory grows with the values alone. Unless the
// request takes them so, they are unpacked at the end, which may make several batches. Belongs to
// one thread at a time.
class SliceRows {
 public:
  // `scan` must outlive it. `keeps_order`: the result keeps the columns that it is ordered by.
  SliceRows(const UnitScan& scan, bool keeps_order) : scan_(scan), keeps_order_(keeps_order) {}

  // Call before add(). `copies_text`: a few rows must not keep whole blocks of text alive.
  void begin(OrderColumns order, bool copies_text) {
    order_ = order;
    copies_text_ = copies_text;
  }
  // Errors: the reader's, kCancelled, kTimeout.
  Result<> add(const Unit& unit, UnitReader& reader, const query::RowMask& rows);

  // The next batch, which may be empty. Meaningless once base::must_stop().
  event::EventBatch take();
  bool has_more() const { return !unpacker_.empty(); }

 private:
  Result<std::vector<std::string>> fields_to_pack(const Unit& unit, UnitReader& reader,
                                                  std::size_t rows) const;
  Result<event::ColumnPtr> read_packed(const Unit& unit, UnitReader& reader,
                                       const query::RowMask& rows,
                                       std::span<const std::string> fields) const;
  event::EventBatch take_merged();

  const UnitScan& scan_;
  const bool keeps_order_;
  OrderColumns order_ = OrderColumns::kNo;
  bool copies_text_ = false;
  std::vector<event::EventBatch> parts_;
  event::FieldUnpacker unpacker_;
};

}  // namespace lynxdb::scan
