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

// Reads all their rows, and charges `memory` for the result. Errors: those of `rows`, kOutOfBudget,
// and kInvalidArgument for rows that were made otherwise.
Result<std::vector<logql::ScanSlices>> read_scan_groups(Operator& rows,
                                                        std::span<const logql::RangeScan> scans,
                                                        std::int64_t first_step_ns,
                                                        Execution& execution,
                                                        base::MemoryReservation& memory);

}  // namespace lynxdb::query
