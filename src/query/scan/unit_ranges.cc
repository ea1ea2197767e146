#include "query/scan/unit_ranges.h"

#include <algorithm>
#include <iterator>
#include <string>

#include "data/event/label_fields.h"
#include "data/event/line_fields.h"
#include "platform/base/shortcuts.h"
#include "query/expression/nodes/field.h"
#include "query/scan/attached_scan.h"
#include "query/scan/row_group_lookup.h"
#include "query/scan/unit_reader.h"
#include "storage/segment/chunk_body.h"
#include "storage/segment/log_positions.h"
#include "storage/segment/stripes.h"

namespace lynxdb::scan {
namespace {

const segment::RowGroup& row_group_of(const Unit& unit) {
  return unit.reader->footer().row_groups[unit.row_group];
}

bool has_instead_of_raw(const Unit& unit, const query::ScanRequest& request) {
  return std::ranges::any_of(request.instead_of_raw, [&](const std::string& field) {
    const bool is_of_lines = field.starts_with(event::kKnownLines);
    const segment::ColumnChunk* chunk = chunk_of(unit, is_of_lines ? event::kLineFields : field);
    if (chunk == nullptr || chunk->null_count > 0) return false;
    // A guess, unless all rows have the same notes. A wrong one costs a round of reads.
    return !is_of_lines || chunk->min.type() != event::Type::kString ||
           event::is_known_line(chunk->min.as_string(), field);
  });
}

std::vector<std::string> fields_of_rest(const Unit& unit, const UnitScan& scan) {
  const query::ScanRequest& request = scan.request;
  std::vector<std::string> fields = scan.fields;
  if (request.all_fields) {
    fields = unit.reader->field_names(unit.row_group);
    std::erase_if(fields, [&](const std::string& name) {
      return is_hidden(name) || !request.matches_patterns(name);
    });
    if (std::ranges::count(request.fields, event::kLabelNames) > 0)
      fields.emplace_back(event::kLabelNames);
  }
  if (has_instead_of_raw(unit, request)) std::erase(fields, event::kRaw);
  return fields;
}

// Which fields are attached is unknown until their names are read.
void add_label_fields(const Unit& unit, std::vector<std::string>& fields) {
  std::vector<std::string> requests;
  std::ranges::copy_if(fields, std::back_inserter(requests), event::is_label_request);
  if (requests.empty()) return;
  const bool has_attached = chunk_of(unit, event::kAttachedNames) != nullptr;
  for (std::string& name : unit.reader->field_names(unit.row_group)) {
    const auto asks = [&](const std::string& request) {
      if (event::is_spelling_request(request)) return event::is_spelled_as(name, request);
      if (request == event::kLabelNames) return name == event::kAttachedNames;
      if (request.starts_with(event::kKnownLines)) return name == event::kLineFields;
      return has_attached && name != event::kRaw && name != event::kId && !is_hidden(name);
    };
    if (std::ranges::any_of(requests, asks)) fields.push_back(std::move(name));
  }
}

void add_attached_names(const Unit& unit, const UnitScan& scan, std::vector<std::string>& fields) {
  if (!names_attached_values(scan.request.fields) ||
      chunk_of(unit, event::kAttachedNames) == nullptr)
    return;
  fields.emplace_back(event::kAttachedNames);
  fields.emplace_back(event::kAllAttached);
}

// What is read of a unit besides the fields of filters, to tell which rows are in question.
std::vector<std::string> deciding_fields(const Unit& unit, const UnitScan& scan) {
  std::vector<std::string> fields;
  const segment::RowGroup& group = row_group_of(unit);
  if (!unit.time.covers({group.time_min_ns, group.time_max_ns})) fields.emplace_back(event::kTime);
  if (scan.request.window) {
    fields.emplace_back(segment::kLogPartition);
    fields.emplace_back(segment::kLogOffset);
  }
  return fields;
}

// What is read of the rows that pass.
std::vector<std::string> row_fields(const Unit& unit, const UnitScan& scan, RowFields which) {
  const query::ScanRequest& request = scan.request;
  std::vector<std::string> fields;
  if (which == RowFields::kOutput) {
    fields = fields_of_rest(unit, scan);
    add_attached_names(unit, scan, fields);
  }
  if (request.limit) {
    for (const query::ScanLimit::Key& key : request.limit->order)
      fields.append_range(query::stored_fields_of(key.field));
    fields.append_range(request.limit->step_fields);
  }
  if (request.limit || !request.any_order) {
    fields.emplace_back(event::kTime);
    fields.emplace_back(segment::kTieBreak);
  }
  return fields;
}

std::vector<io::ByteRange> stored_ranges(const Unit& unit, std::vector<std::string> fields,
                                         bool only_heads) {
  add_label_fields(unit, fields);
  std::vector<io::ByteRange> ranges;
  for (const segment::ByteRange& range : only_heads
                                             ? unit.reader->head_ranges(unit.row_group, fields)
                                             : unit.reader->ranges(unit.row_group, fields))
    ranges.push_back({range.offset, range.size});
  return ranges;
}

// Of a text that is only matched, some values are never read. Ordered scans read parts of row
// groups, and may find it cheaper to build their texts.
bool is_read_in_part(const query::MatchedField& matched, const query::ScanRequest& request) {
  return matched.only_template || request.any_order;
}

// For many rows. Takes the fields that it has tried out of `fields`.
Result<> try_matched(UnitReader& reader, const query::ScanRequest& request,
                     const query::RowMask& rows, std::vector<std::string>& fields) {
  return segment::try_each(request.matched.size(), [&](std::size_t i) -> Result<> {
    const query::MatchedField& matched = request.matched[i];
    if (!is_read_in_part(matched, request) || std::erase(fields, matched.field) == 0) return {};
    if (TRY(reader.use_windows(matched, rows.count())))
      (void)TRY(reader.read_in_order({&matched.field, 1}, rows));
    else
      fields.push_back(matched.field);
    return {};
  });
}

UnitScan counting_in(event::ScanCounters& counters, const UnitScan& scan) {
  return {.request = scan.request,
          .indexes = scan.indexes,
          .view = scan.view,
          .execution = scan.execution,
          .counters = counters,
          .findings_room = scan.findings_room,
          .stopped = scan.stopped,
          .fields = scan.fields};
}

}  // namespace

bool wants_few(const query::ScanRequest& request) {
  return request.rows_wanted > 0 || request.passing_wanted > 0 ||
         (request.limit && request.limit->order.empty());
}

bool rounds_times(const Unit& unit, const query::ScanRequest& request) {
  if (request.time_grids.empty() || !request.any_order || request.all_fields ||
      unit.deletes != nullptr)
    return false;
  const segment::ColumnChunk* times = chunk_of(unit, event::kTime);
  const auto reads_time = [](const query::ScanFilter& filter) {
    return std::ranges::count(filter.fields, event::kTime) > 0;
  };
  return times != nullptr &&
         (times->body.size > 0 || base::is_forced(base::Shortcut::kSummaries)) &&
         std::ranges::none_of(request.filters, reads_time);
}

bool picks_rows(const Unit& unit, const query::ScanRequest& request) {
  return !request.filters.empty() || request.limit || unit.deletes != nullptr ||
         rounds_times(unit, request) ||
         std::ranges::any_of(request.matched, [&](const query::MatchedField& matched) {
           return is_read_in_part(matched, request);
         });
}

std::vector<io::ByteRange> column_ranges(const Unit& unit, const UnitScan& scan) {
  std::vector<std::string> fields = deciding_fields(unit, scan);
  for (const query::ScanFilter& filter : scan.request.filters) fields.append_range(filter.fields);
  add_attached_names(unit, scan, fields);
  fields.append_range(row_fields(unit, scan, RowFields::kOutput));
  return stored_ranges(unit, std::move(fields), /*only_heads=*/false);
}

std::vector<io::ByteRange> first_ranges(const Unit& unit, const UnitScan& scan) {
  std::vector<std::string> fields = deciding_fields(unit, scan);
  if (scan.request.filters.empty())
    fields.append_range(row_fields(unit, scan, RowFields::kRanking));
  // A later filter, or a later part of one, may find no rows left. Statistics have already tested
  // the columns that have one value.
  for (const query::ScanFilter* filter : filters_by_cost(scan.request)) {
    if (filter->condition != nullptr && !filter->condition->parts.empty()) break;
    fields.append_range(filter->fields);
    const auto varies = [&](const std::string& field) {
      const segment::ColumnChunk* chunk = chunk_of(unit, field);
      return chunk != nullptr && chunk->distinct != 1;
    };
    if (std::ranges::any_of(filter->fields, varies)) break;
  }
  return stored_ranges(unit, std::move(fields), /*only_heads=*/true);
}

Result<query::RowMask> try_filters(const Unit& unit, const UnitScan& scan, bool are_rare) {
  event::ScanCounters counters;
  const UnitScan trial = counting_in(counters, scan);
  const std::optional<query::ScanLimit>& limit = scan.request.limit;
  const std::uint64_t enough =
      limit && limit->order.empty() && !scan.request.window ? limit->rows : 0;
  UnitFindings findings;
  const std::unique_ptr<UnitReader> reader = open_row_group_reader(unit, trial, findings);
  query::RowMask rows = TRY(filtered_rows(*reader, unit, unit.time, trial, are_rare ? 0 : enough));
  if (enough > 0) reader->keep_first(enough, rows);
  scan.counters.rows_read += counters.rows_read;
  scan.counters.bytes_read += counters.bytes_read;
  for (std::size_t why = 0; why < event::kSkips; ++why)
    scan.counters.row_groups_skipped[why] += counters.row_groups_skipped[why];
  return rows;
}

Result<> try_fields(const Unit& unit, const UnitScan& scan, const query::RowMask& rows,
                    RowFields which, std::vector<io::ByteRange>& wanted) {
  // Scattered rows touch every page long before that, and the worker decodes them again.
  constexpr std::size_t kRowsPerTried = 8;
  std::vector<std::string> fields = row_fields(unit, scan, which);
  std::ranges::sort(fields);
  fields.erase(std::unique(fields.begin(), fields.end()), fields.end());
  event::ScanCounters uncounted;
  const UnitScan trial = counting_in(uncounted, scan);
  UnitFindings findings;
  const std::unique_ptr<UnitReader> reader = open_row_group_reader(unit, trial, findings);
  if (rows.count() * kRowsPerTried > rows.rows()) {
    Result<> tried = try_matched(*reader, scan.request, rows, fields);
    if (rounds_times(unit, scan.request) && std::erase(fields, event::kTime) > 0) {
      const auto times = reader->read_in_order(std::vector{std::string(event::kTime)}, rows);
      if (!times) tried = times.error();
    }
    wanted.append_range(stored_ranges(unit, std::move(fields), /*only_heads=*/false));
    return tried;
  }
  // Ranks are read after the other fields, which would take rounds of their own.
  const std::vector<std::string> ranks{std::string(segment::kTieBreak)};
  const bool is_ordered = std::erase(fields, ranks.front()) > 0;
  const Result<event::EventBatch> ranked =
      reader->read_in_order(std::span(ranks).first(is_ordered ? 1 : 0), rows);
  if (which == RowFields::kRanking)
    (void)TRY(reader->read_in_order(fields, rows));
  else
    (void)TRY(
        fetch_rows(*reader, rows, trial, is_ordered ? OrderColumns::kYes : OrderColumns::kNo));
  if (!ranked) return ranked.error();
  return {};
}

}  // namespace lynxdb::scan
