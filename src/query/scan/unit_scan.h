// Reads one unit: first which rows of a time range pass the query's filters, then of these, or of
// the few that are wanted in the end, the fields that the query reads.
#pragma once

#include <atomic>
#include <span>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "data/event/read_stats.h"
#include "platform/base/result.h"
#include "query/execution/execution.h"
#include "query/execution/scan_request.h"
#include "query/scan/unit.h"
#include "query/scan/unit_findings.h"

namespace lynxdb::scan {

// Columns that say where a row stands among others of the same time. No event has fields of such
// names: they begin with a control byte.
inline constexpr std::string_view kOffsetColumn = "\x01offset";
inline constexpr std::string_view kPartitionColumn = "\x01partition";
// Orders what these leave equal in a segment with grouped stripes; null elsewhere. It never leaves
// a slice, whose merge needs it.
inline constexpr std::string_view kRankColumn = "\x01rank";

inline bool is_hidden(std::string_view name) { return name.starts_with('\x01'); }

inline void count_skipped(event::ScanCounters::Count (&counts)[event::kSkips], event::Skip why,
                          std::uint64_t count = 1) {
  counts[static_cast<std::size_t>(why)] += count;
}

class StoredLateRows;  // late_rows.h

// What is the same for all units of a scan. Outlives their scans; thread-safe.
struct UnitScan {
  const query::ScanRequest& request;
  std::vector<std::string> indexes;  // Sorted; events of others are left out. Empty: all.
  const storage::ReadView& view;     // What has expired is left out.
  query::Execution& execution;
  event::ScanCounters& counters;
  FindingsRoom& findings_room;
  const std::atomic<bool>& stopped;  // Nobody wants the rows any more: they may be left out.
  // Those of the request's that are to come out, unless it wants all.
  std::vector<std::string> fields{};
  StoredLateRows* late_rows = nullptr;  // If set, each row gets a reference from it.
  bool reads_late_rows = false;         // Only the late fields come out, and all of them packed.

  bool wants_index(std::string_view name) const;
};

// Filters that read least first: the text of events comes last.
std::vector<const query::ScanFilter*> filters_by_cost(const query::ScanRequest& request);

// Columns besides those asked for.
enum class OrderColumns : std::uint8_t {
  kNo,
  kYes,  // `_time` and the three above, as far as they are stored.
};

class UnitReader;  // unit_reader.h

// The rows within `time` that pass the filters. With `enough` other than 0 perhaps only the first
// of them, so many at least. Errors, here and below: the reader's, kCancelled, kTimeout,
// kOutOfBudget.
Result<query::RowMask> filtered_rows(UnitReader& reader, const Unit& unit, const TimeRange& time,
                                     const UnitScan& scan, std::uint64_t enough);
// The same, thinned where the request allows it, and by this unit's `findings` where they know.
Result<query::RowMask> passing_rows(UnitReader& reader, const Unit& unit, const TimeRange& time,
                                    const UnitScan& scan, UnitFindings& findings,
                                    std::uint64_t enough);

// What the query reads of these rows. Rows newest first; of one time those with the higher offset
// first. Field names that are not stored are left out, and so are those of the sorted `left_out`.
Result<event::EventBatch> fetch_rows(UnitReader& reader, const query::RowMask& rows,
                                     const UnitScan& scan, OrderColumns order,
                                     std::span<const std::string> left_out = {});

// Whether the footer alone tells that no row of the row group can pass, and why.
std::optional<event::Skip> skip_row_group(const segment::Footer& footer,
                                          const segment::RowGroup& group,
                                          const query::ScanRequest& request);

}  // namespace lynxdb::scan
