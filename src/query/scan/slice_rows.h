// Collects the rows that the units of one slice contribute, and merges them newest first.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include "platform/base/memory_budget.h"
#include "query/scan/sparse_rows.h"
#include "query/scan/unit_reader.h"

namespace lynxdb::scan {

// The result is normally one batch. Rows that share few fields are held as SparseRows, within the
// query's memory, and come out in several batches. Belongs to one thread at a time.
class SliceRows {
 public:
  // `scan` must outlive it. `keeps_order`: the result keeps the columns that it is ordered by.
  SliceRows(const UnitScan& scan, bool keeps_order)
      : scan_(scan), keeps_order_(keeps_order), memory_(scan.execution.memory) {}

  // Call before add(). `copies_text`: a few rows must not keep whole blocks of text alive.
  void begin(OrderColumns order, bool copies_text) {
    order_ = order;
    copies_text_ = copies_text;
  }
  // Errors: the reader's, kCancelled, kTimeout, kOutOfBudget.
  Result<> add(const Unit& unit, UnitReader& reader, const query::RowMask& rows);

  // The next batch, which may be empty. Meaningless once base::must_stop().
  event::EventBatch take();
  bool has_more() const { return sparse_ && !sparse_->empty(); }

 private:
  Result<bool> becomes_sparse(const Unit& unit, UnitReader& reader, std::size_t rows);
  Result<> add_sparse(const Unit& unit, UnitReader& reader, const query::RowMask& rows);
  Result<> reserve();
  event::EventBatch take_merged();

  const UnitScan& scan_;
  const bool keeps_order_;
  OrderColumns order_ = OrderColumns::kNo;
  bool copies_text_ = false;
  std::vector<event::EventBatch> parts_;
  std::unordered_set<std::string> names_;
  std::uint64_t rows_ = 0;
  std::uint64_t values_ = 0;  // An estimate.
  std::optional<SparseRows> sparse_;
  bool is_sorted_ = false;
  base::MemoryReservation memory_;
};

}  // namespace lynxdb::scan
