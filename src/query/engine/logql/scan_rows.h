// The groups of a metric query's scans, on their way from `stats` to logql::evaluate().
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "platform/base/memory_budget.h"
#include "platform/base/result.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/logql/series/evaluate.h"
#include "query/logql/series/scan_plan.h"

namespace lynxdb::query {

// The aggregate that counts the samples of logql_samples.
std::string sample_count_text(logql::Summary summary);
// The commands that follow logql_samples in scan number `scan`, each beginning with `|`.
std::string scan_groups_text(logql::Summary summary, std::size_t scan, bool collapses);
// What they write.
std::vector<std::string> scan_group_columns();
enum class ScanColumn : std::uint8_t { kScan, kSeries, kEnd, kBits, kRows, kSummary, kVariance };

// The cells of a batch of groups. Those of another type, such as null, read as empty or 0.
class ScanGroupCells {
 public:
  explicit ScanGroupCells(const event::EventBatch& batch);

  event::ValueView at(ScanColumn column, std::size_t row) const {
    return columns_[static_cast<std::size_t>(column)]->view(row);
  }
  std::string_view labels(std::size_t row) const {
    const event::ValueView value = at(ScanColumn::kSeries, row);
    return value.type() == event::Type::kString ? value.as_string() : "";
  }
  std::int64_t integer(ScanColumn column, std::size_t row, std::int64_t otherwise = 0) const {
    const event::ValueView value = at(column, row);
    return value.type() == event::Type::kInt ? value.as_int() : otherwise;
  }
  // Also of the text that stands for a first or last value.
  double number(ScanColumn column, std::size_t row) const;

 private:
  std::vector<event::ColumnPtr> columns_;
};

// Reads all their rows, and charges `memory` for the result. Errors: those of `rows`, kOutOfBudget,
// and kInvalidArgument for rows that were made otherwise.
Result<std::vector<logql::ScanSlices>> read_scan_groups(Operator& rows,
                                                        std::span<const logql::RangeScan> scans,
                                                        std::int64_t first_step_ns,
                                                        Execution& execution,
                                                        base::MemoryReservation& memory);

}  // namespace lynxdb::query
