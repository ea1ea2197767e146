#include "query/engine/logql/scan_rows.h"

#include <fmt/format.h>

#include <bit>
#include <optional>
#include <string_view>

#include "query/engine/logql/samples.h"
#include "query/engine/logql/stored_line.h"
#include "query/engine/logql/translate.h"
#include "query/engine/rows/row_spool.h"
#include "query/execution/budget_error.h"
#include "query/logql/labels/labels.h"

namespace lynxdb::query {
namespace {

// No sum of the counts of a query's slices can then overflow.
constexpr std::int64_t kScanSamplesMax = std::int64_t{1} << 61U;
constexpr std::size_t kBytesPerScannedSeries = 128;

std::string_view summary_aggregate(logql::Summary summary) {
  using enum logql::Summary;
  if (summary == kSum) return "sum";
  if (summary == kMin || summary == kFirst) return "min";
  if (summary == kMax || summary == kLast) return "max";
  return summary == kMoments ? "avg" : "";
}

logql::Slice slice_in_row(const ScanGroupCells& cells, std::size_t row,
                          const logql::RangeAggregation& aggregation, std::int64_t first_step_ns) {
  using enum ScanColumn;
  const std::int64_t end_ns = cells.integer(
      kEnd, row, logql::saturated(logql::WideNs{first_step_ns} - aggregation.offset_ns));
  const std::int64_t count = cells.integer(kRows, row);
  if (cells.at(kBits, row).is_null())
    return {end_ns, count, cells.number(kSummary, row), cells.number(kVariance, row)};
  return logql::slice_of_value(logql::summary_of(aggregation), end_ns, count,
                               std::bit_cast<double>(cells.integer(kBits, row)));
}

}  // namespace

ScanGroupCells::ScanGroupCells(const event::EventBatch& batch)
    : columns_(resolve_fields(batch, scan_group_columns())) {}

double ScanGroupCells::number(ScanColumn column, std::size_t row) const {
  const event::ValueView value = at(column, row);
  const bool is_timed = value.type() == event::Type::kString;
  return (is_timed ? timed_sample_value(value.as_string()) : plain_number(value)).value_or(0);
}

std::string sample_count_text(logql::Summary summary) {
  return summary == logql::Summary::kCount ? fmt::format("sum({})", kSampleValue) : "count";
}

std::string scan_groups_text(logql::Summary summary, std::size_t scan, bool collapses) {
  std::string text = fmt::format("| stats {} AS _count", sample_count_text(summary));
  if (const std::string_view aggregate = summary_aggregate(summary); !aggregate.empty())
    text += fmt::format(", {}({}) AS _summary", aggregate, kSampleValue);
  if (summary == logql::Summary::kMoments)
    text += fmt::format(", varp({}) AS _variance", kSampleValue);
  text += fmt::format(" by {}, {}", kLogqlLabels, kSampleSlice);
  if (summary != logql::Summary::kCount) text += fmt::format(", {}", kSampleBits);
  if (collapses) text += " | logql_collapse";
  return scan == 0 ? text : fmt::format("{} | eval _scan = {}", text, scan);
}

std::vector<std::string> scan_group_columns() {
  return {"_scan",
          std::string(kLogqlLabels),
          std::string(kSampleSlice),
          std::string(kSampleBits),
          "_count",
          "_summary",
          "_variance"};
}

Result<std::vector<logql::ScanSlices>> read_scan_groups(Operator& rows,
                                                        std::span<const logql::RangeScan> scans,
                                                        std::int64_t first_step_ns,
                                                        Execution& execution,
                                                        base::MemoryReservation& memory) {
  using enum ScanColumn;
  std::vector<logql::ScanSlices> slices(scans.size());
  if (scans.empty()) return slices;
  const Error foreign{ErrorCode::kInvalidArgument, "these rows are not the groups of a LogQL query",
                      "write the query in LogQL, with --dialect logql"};
  std::int64_t samples = 0;
  std::size_t bytes = 0;
  while (const std::optional<event::EventBatch> batch = TRY(rows.next())) {
    TRY(execution.cancellation.check());
    const ScanGroupCells cells(*batch);
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      const auto scan = static_cast<std::size_t>(cells.integer(kScan, row));
      const std::int64_t count = cells.integer(kRows, row);
      if (scan >= scans.size() || count <= 0 || count > kScanSamplesMax - samples ||
          cells.at(kSeries, row).type() != event::Type::kString)
        return foreign;
      samples += count;
      const std::string_view labels = cells.labels(row);
      auto series = slices[scan].find(labels);
      if (series == slices[scan].end()) {
        if (!logql::decode_labels(labels)) return foreign;
        series = slices[scan].try_emplace(std::string(labels)).first;
        bytes += labels.size() + kBytesPerScannedSeries;
      }
      const std::size_t capacity = series->second.capacity();
      series->second.push_back(slice_in_row(cells, row, *scans[scan].aggregation, first_step_ns));
      bytes += (series->second.capacity() - capacity) * sizeof(logql::Slice);
    }
    if (!memory.resize(bytes)) return out_of_memory(execution.memory, "LogQL");
  }
  return slices;
}

}  // namespace lynxdb::query
