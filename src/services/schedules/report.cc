#include "services/schedules/report.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/output/formula_guard.h"
#include "query/output/local_times.h"
#include "query/output/number_text.h"
#include "query/output/writer.h"

namespace lynxdb::schedules {
namespace {

constexpr std::uint64_t kReportTableRowsMax = 100;
constexpr std::size_t kReportTableWidth = 120;

void keep_first_rows(queries::RowPage& page, std::uint64_t rows) {
  page.has_more = page.has_more || rows < page.rows;
  page.rows = std::min(page.rows, rows);
  for (event::EventBatch& batch : page.batches) {
    if (batch.rows() > rows) batch = batch.slice(0, rows);
    rows -= batch.rows();
  }
}

// Whole events have too many fields for a table, so it shows their time and text.
Result<std::string> report_table(queries::RowPage page, bool has_whole_events,
                                 const queries::QueryLimits& limits, const event::TimeZone& zone) {
  keep_first_rows(page, kReportTableRowsMax);
  query::SpillSpace spill(limits.spill_directory, limits.spill_bytes_max);
  queries::StringSink sink(2 * kReportBytesMax);
  output::OutputBuffer buffer(sink);
  const auto writer = output::make_table_writer(
      {.terminal = true, .width = kReportTableWidth, .columns = {}}, false, buffer, spill);
  TRY(queries::for_each_unpacked(page.batches, [&](event::EventBatch rows) {
    if (has_whole_events && rows.find(event::kRaw) != nullptr) {
      const event::EventBatch events = std::exchange(rows, event::EventBatch(rows.rows()));
      for (const std::string_view name : {event::kTime, event::kRaw})
        if (const event::ColumnPtr* column = events.find(name)) rows.set(name, *column);
    }
    return writer->write(output::with_local_times(rows, zone));
  }));
  TRY(writer->finish());
  TRY(buffer.flush());
  return std::move(sink.text());
}

}  // namespace

Result<> fill_report(queries::RowPage page, const query::RunningQuery& running,
                     const queries::QueryLimits& limits, const event::TimeZone& zone,
                     notify::Report& report) {
  while (true) {
    report.csv.clear();
    output::FormulaGuard guard(output::Delimited::kCsv);
    guard.add(TRY(page_text(page, running, queries::ResultFormat::kCsv, limits)), report.csv);
    guard.finish(report.csv);
    report.json = TRY(page_json(page, running.result_type(), ""));
    const std::size_t bytes = std::max(report.csv.size(), report.json.size());
    if (bytes <= kReportBytesMax || page.rows == 0) break;
    keep_first_rows(page, page.rows * (kReportBytesMax / 20 * 19) / bytes);
  }
  report.rows = page.rows;
  report.summary = output::counted(page.rows, "row");
  if (page.has_more)
    report.summary = fmt::format("cut to the first {} of {}", report.summary,
                                 page.total ? std::to_string(*page.total) : "more");
  const bool has_whole_events =
      running.result_type() == query::ResultType::kEvents && !running.columns();
  report.table = TRY(report_table(std::move(page), has_whole_events, limits, zone));
  return {};
}

}  // namespace lynxdb::schedules
