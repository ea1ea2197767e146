#include "query/scan/unit_scan.h"

#include <algorithm>
#include <utility>

#include "platform/base/shortcuts.h"
#include "query/scan/attached_scan.h"
#include "query/scan/deleted_rows.h"
#include "query/scan/unit_filter.h"
#include "query/scan/unit_reader.h"

namespace lynxdb::scan {
namespace {

using query::RowMask;

// Who wants few rows looks at so many first, or at so many for each.
constexpr std::size_t kFirstLookRows = 2048;
constexpr std::size_t kFirstLookRowsEach = 16;

// The rows within `time` that the indexes leave, and that are not deleted.
Result<RowMask> candidate_rows(UnitReader& reader, const Unit& unit, const TimeRange& time,
                               const UnitScan& scan) {
  RowMask rows(reader.rows(), true);
  rule_out_rows(reader, scan, rows);
  if (rows.any())
    TRY(reader.keep_within(time, rows));
  else
    ++scan.counters.row_groups_skipped[static_cast<std::size_t>(event::Skip::kText)];
  if (unit.deletes != nullptr) TRY(unit.deletes->hide(unit, scan.execution, rows));
  return rows;
}

Result<RowMask> first_passing_rows(UnitReader& reader, const Unit& unit, const TimeRange& time,
                                   const UnitScan& scan, std::uint64_t enough) {
  RowMask rest = TRY(candidate_rows(reader, unit, time, scan));
  RowMask first = rest;
  reader.keep_first(scan.request.filters.empty()
                        ? enough
                        : std::max<std::size_t>(kFirstLookRows, enough * kFirstLookRowsEach),
                    first);
  rest.subtract(first);
  TRY(filter_rows(reader, scan, first));
  if (first.count() >= enough) return first;
  TRY(filter_rows(reader, scan, rest));
  first.unite(rest);
  return first;
}

bool has_cheap_keys(const UnitReader& reader, const query::ScanFilter& thinning) {
  std::vector<std::string> keys = thinning.fields;
  for (const query::MatchedField& matched : thinning.matched) std::erase(keys, matched.field);
  return reader.is_cheap(keys);
}

std::vector<std::string> fields_to_fetch(const UnitReader& reader, const UnitScan& scan,
                                         OrderColumns order,
                                         std::span<const std::string> left_out) {
  std::vector<std::string> fields =
      scan.request.all_fields ? all_fields_of(reader, scan) : scan.fields;
  std::erase_if(fields, [&](const std::string& field) {
    return scan.reads_late_rows || std::ranges::binary_search(left_out, field);
  });
  if (order == OrderColumns::kNo) return fields;
  for (const std::string_view name : {event::kTime, kOffsetColumn, kPartitionColumn, kRankColumn})
    if (std::ranges::count(fields, name) == 0) fields.emplace_back(name);
  return fields;
}

Result<event::EventBatch> fetch_stored(UnitReader& reader, const RowMask& rows,
                                       const UnitScan& scan, OrderColumns order,
                                       std::span<const std::string> left_out) {
  std::vector<std::string> fields = fields_to_fetch(reader, scan, order, left_out);
  if (fields.empty()) return event::EventBatch(rows.count());
  for (const query::MatchedField& matched : scan.request.matched)
    if (std::ranges::count(fields, matched.field) > 0)
      TRY(reader.use_windows(matched, rows.count()));
  if (scan.request.instead_of_raw.empty() || std::erase(fields, event::kRaw) == 0)
    return reader.read_in_order(fields, rows);
  event::EventBatch batch = TRY(reader.read_in_order(fields, rows));
  const auto all_have = [&](const std::string& field) {
    const event::ColumnPtr* column = batch.find(field);
    return column != nullptr && !(*column)->has_nulls();
  };
  if (std::ranges::any_of(scan.request.instead_of_raw, all_have)) {
    base::note_taken(base::Shortcut::kSkipRaw);
    return batch;
  }
  fields.emplace_back(event::kRaw);
  return reader.read_in_order(fields, rows);
}

}  // namespace

bool UnitScan::wants_index(std::string_view name) const {
  return indexes.empty() || std::binary_search(indexes.begin(), indexes.end(), name);
}

Result<RowMask> filtered_rows(UnitReader& reader, const Unit& unit, const TimeRange& time,
                              const UnitScan& scan, std::uint64_t enough) {
  if (enough > 0) return first_passing_rows(reader, unit, time, scan, enough);
  RowMask rows = TRY(candidate_rows(reader, unit, time, scan));
  TRY(filter_rows(reader, scan, rows));
  return rows;
}

Result<RowMask> passing_rows(UnitReader& reader, const Unit& unit, const TimeRange& time,
                             const UnitScan& scan, UnitFindings& findings, std::uint64_t enough) {
  const query::ScanRequest& request = scan.request;
  const auto find = [&](const TimeRange& within, bool thins) -> Result<RowMask> {
    std::optional<RowMask> rows = findings.filtered();
    // A window is ordered by the places in the log, which the reader learns in keep_within().
    if (!rows)
      rows = TRY(filtered_rows(reader, unit, within, scan, enough));
    else if (rows->any() && (request.window || !within.covers(unit.time)))
      TRY(reader.keep_within(within, *rows));
    if (thins && rows->any()) TRY(thin_rows(reader, scan, *rows));
    return *std::move(rows);
  };
  if (enough > 0) return find(time, /*thins=*/false);
  const bool thins = request.thinning && !request.window && !request.limit;
  if (unit.tail != nullptr || !findings.is_shared()) return find(time, thins);
  // Thinned as a whole, a row group has no rows left for most of its slices.
  const bool thins_whole = thins && has_cheap_keys(reader, *request.thinning);
  if (request.filters.empty() && !thins_whole) return find(time, thins);
  // Filters cost about as much for a part of a row group as for all of it.
  RowMask rows =
      TRY(findings.passing(scan.findings_room, [&] { return find(unit.time, thins_whole); }));
  if (rows.any()) TRY(reader.keep_within(time, rows));
  if (thins && !thins_whole && rows.any()) TRY(thin_rows(reader, scan, rows));
  return rows;
}

Result<event::EventBatch> fetch_rows(UnitReader& reader, const RowMask& rows, const UnitScan& scan,
                                     OrderColumns order, std::span<const std::string> left_out) {
  event::EventBatch batch = TRY(fetch_stored(reader, rows, scan, order, left_out));
  if (names_attached_values(scan.fields) && reader.has_attached()) {
    const segment::RowIds in_order = reader.in_order(rows);
    TRY(add_attached_values(reader, &in_order, batch));
  }
  return batch;
}

}  // namespace lynxdb::scan
