#include "query/engine/logql/scan_rows.h"

#include <fmt/format.h>

#include <bit>
#include <optional>
#include <string_view>

#include "query/engine/logql/samples.h"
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

double number_in(event::ValueView value) {
  if (value.type() == event::Type::kString)
    return timed_sample_value(value.as_string()).value_or(0);
  if (value.type() == event::Type::kInt) return static_cast<double>(value.as_int());
  return value.type() == event::Type::kFloat ? value.as_float() : 0;
}

class ScanGroupReader {
 public:
  ScanGroupReader(std::span<const logql::RangeScan> scans, std::int64_t first_step_ns)
      : scans_(scans), first_step_ns_(first_step_ns), slices_(scans.size()) {}

  bool add(std::span<const event::ColumnPtr> columns, std::size_t row) {
    using enum ScanColumn;
    const auto at = [&](ScanColumn column) {
      return columns[static_cast<std::size_t>(column)]->view(row);
    };
    const auto int_or = [&](ScanColumn column, std::int64_t fallback) {
      const event::ValueView value = at(column);
      return value.type() == event::Type::kInt ? value.as_int() : fallback;
    };
    const auto scan = static_cast<std::size_t>(int_or(kScan, 0));
    const std::int64_t count = int_or(kRows, 0);
    const event::ValueView labels = at(kSeries);
    if (scan >= scans_.size() || count <= 0 || count > kScanSamplesMax - samples_ ||
        labels.type() != event::Type::kString)
      return false;
    samples_ += count;
    const logql::RangeAggregation& aggregation = *scans_[scan].aggregation;
    const std::int64_t end_ns =
        int_or(kEnd, logql::saturated(logql::WideNs{first_step_ns_} - aggregation.offset_ns));
    return add(slices_[scan], labels.as_string(),
               at(kBits).is_null()
                   ? logql::Slice{end_ns, count, number_in(at(kSummary)), number_in(at(kVariance))}
                   : logql::slice_of_value(logql::summary_of(aggregation), end_ns, count,
                                           std::bit_cast<double>(int_or(kBits, 0))));
  }

  std::size_t memory_bytes() const { return bytes_; }
  std::vector<logql::ScanSlices> finish() { return std::move(slices_); }

 private:
  bool add(logql::ScanSlices& scan, std::string_view labels, const logql::Slice& slice) {
    auto series = scan.find(labels);
    if (series == scan.end()) {
      if (!logql::decode_labels(labels)) return false;
      series = scan.try_emplace(std::string(labels)).first;
      bytes_ += labels.size() + kBytesPerScannedSeries;
    }
    const std::size_t capacity = series->second.capacity();
    series->second.push_back(slice);
    bytes_ += (series->second.capacity() - capacity) * sizeof slice;
    return true;
  }

  const std::span<const logql::RangeScan> scans_;
  const std::int64_t first_step_ns_;
  std::vector<logql::ScanSlices> slices_;
  std::int64_t samples_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace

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
  if (scans.empty()) return std::vector<logql::ScanSlices>();
  ScanGroupReader reader(scans, first_step_ns);
  while (const std::optional<event::EventBatch> batch = TRY(rows.next())) {
    TRY(execution.cancellation.check());
    const std::vector<event::ColumnPtr> columns = resolve_fields(*batch, scan_group_columns());
    for (std::size_t row = 0; row < batch->rows(); ++row)
      if (!reader.add(columns, row))
        return Error{ErrorCode::kInvalidArgument, "these rows are not the groups of a LogQL query",
                     "write the query in LogQL, with --dialect logql"};
    if (!memory.resize(reader.memory_bytes())) return out_of_memory(execution.memory, "LogQL");
  }
  return reader.finish();
}

}  // namespace lynxdb::query
