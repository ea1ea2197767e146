// Turns the rows of one slice into batches that fit the memory which the query has to spare.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "platform/base/memory_budget.h"
#include "query/scan/slice_rows.h"

namespace lynxdb::scan {

// An estimate of the memory that the scan's fields take for one row of the unit.
std::size_t decoded_row_bytes(const Unit& unit, const UnitScan& scan);

// Waits until the node has room to decode the unit. Hold the result while it is read.
std::shared_ptr<const void> await_decoding_room(const Unit& unit, const UnitScan& scan);

// Rows are read as they are added, while they fit one batch. Otherwise only their numbers are kept,
// and take() reads as many as fit at that moment. Their order is the same either way.
// Belongs to one thread at a time. Errors: those of SliceRows.
class SliceBatches {
 public:
  using UseReader = std::function<Result<>(UnitReader&)>;
  using OpenUnit = std::function<Result<>(std::uint32_t unit, const UseReader&)>;

  // `scan` and `units` outlive it.
  SliceBatches(const UnitScan& scan, std::span<const Unit> units, bool keeps_order, OpenUnit open);

  void begin(OrderColumns order) { order_ = order; }
  Result<> add(std::uint32_t unit, UnitReader& reader, query::RowMask rows);

  // The next batch, which may be empty. Meaningless once base::must_stop().
  Result<event::EventBatch> take();
  bool has_more() const { return next_ < places_.size() || (rows_ && rows_->has_more()); }

 private:
  struct Part {
    std::uint32_t unit = 0;
    query::RowMask rows;
    std::size_t row_bytes = 0;
  };
  struct Place {
    std::uint32_t part = 0;
    std::uint32_t row = 0;
  };

  std::size_t bytes_max() const;
  void charge(std::size_t bytes);
  Result<> read(const Part& part, UnitReader& reader, const query::RowMask& rows);
  Result<> reopen(const Part& part, const UseReader& use) const;
  Result<> put_in_order();
  Result<> read_next_rows();

  const UnitScan& scan_;
  const std::span<const Unit> units_;
  const bool keeps_order_;
  const OpenUnit open_;
  OrderColumns order_ = OrderColumns::kNo;
  std::vector<Part> parts_;
  std::size_t bytes_ = 0;          // Of all parts.
  std::optional<SliceRows> rows_;  // Those that have been read. None: they did not fit.
  std::vector<Place> places_;      // Of all rows in order, if they did not fit.
  std::size_t next_ = 0;
  base::MemoryReservation memory_;
};

}  // namespace lynxdb::scan
