#include "scan/unit_scan.h"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <optional>
#include <sstream>
#include <unordered_set>
#include <utility>

#include "execution/expression_memory.h"
#include "scan/row_set.h"
#include "segment/log_positions.h"

namespace lynxdb::scan {
namespace {

using event::Column;
using event::ColumnPtr;
using event::EventBatch;
using query::ScanFilter;

// Where a row stands among those that a filter is asked about.
constexpr std::string_view kPlaceColumn = "\x01place";

// Rows of one unit while filters take some out. Fields are fetched when the first filter, or the
// query, asks for them: late, for few rows.
class Survivors {
 public:
  // `rows`: of the unit, in the order in which they come out.
  Survivors(RowSet rows, PlaceColumns& places)
      : rows_(std::move(rows)), places_(places), batch_(rows_.size()) {}
  // `known`: some of their fields.
  Survivors(RowSet rows, PlaceColumns& places, EventBatch known)
      : rows_(std::move(rows)), places_(places), batch_(std::move(known)) {
    LYNXDB_CHECK(batch_.rows() == rows_.size());
  }
  virtual ~Survivors() = default;

  bool none() const { return batch_.rows() == 0; }
  bool all_have(const std::string& field) const {
    const ColumnPtr* column = batch_.find(field);
    return column != nullptr && !(*column)->has_nulls();
  }

  Result<> apply(const ScanFilter& filter) {
    const std::vector<std::string> lent = TRY(fetch_windows(filter.matched));
    TRY(fetch(filter.fields));
    const std::size_t before = batch_.rows();
    batch_.set(kPlaceColumn, places_.first(before));
    batch_ = TRY(filter.keep->apply(std::move(batch_)));
    if (batch_.rows() != before) {
      const ColumnPtr* column = batch_.find(kPlaceColumn);
      LYNXDB_CHECK(column != nullptr && (*column)->size() == batch_.rows());
      rows_.keep((*column)->int_values());
    }
    batch_.remove(kPlaceColumn);
    for (const std::string& field : lent) batch_.remove(field);
    return {};
  }

  // Adds parts of texts that will do for these patterns, where that saves work. Gives their fields.
  Result<std::vector<std::string>> fetch_windows(std::span<const query::MatchedField> matched) {
    std::vector<std::string> added;
    for (const query::MatchedField& each : matched) {
      if (batch_.find(each.field) != nullptr || none()) continue;
      ColumnPtr column = TRY(read_windows(each, rows_));
      if (column == nullptr) continue;
      batch_.set(each.field, std::move(column));
      added.push_back(each.field);
    }
    return added;
  }

  // Adds the fields that are not there yet; those that the unit lacks stay out.
  Result<> fetch(std::span<const std::string> fields) {
    std::vector<std::string> missing;
    for (const std::string& field : fields)
      if (batch_.find(field) == nullptr) missing.push_back(field);
    if (missing.empty() || none()) return {};
    EventBatch fetched = TRY(read(missing, rows_));
    LYNXDB_CHECK(fetched.rows() == batch_.rows());
    for (const event::Field& field : fetched.fields()) batch_.set(field.name, field.column);
    return {};
  }

  // With no other fields than `fields`.
  EventBatch take(std::span<const std::string> fields) {
    EventBatch result(batch_.rows());
    for (const std::string& field : fields)
      if (const ColumnPtr* column = batch_.find(field)) result.set(field, *column);
    return result;
  }

 private:
  virtual Result<EventBatch> read(std::span<const std::string> fields, RowSet& rows) = 0;
  virtual Result<ColumnPtr> read_windows(const query::MatchedField& /*matched*/, RowSet& /*rows*/) {
    return ColumnPtr();
  }

  RowSet rows_;
  PlaceColumns& places_;
  EventBatch batch_;
};

Result<EventBatch> filter_and_fetch(Survivors& survivors, std::vector<std::string> fields,
                                    const UnitScan& scan) {
  for (const ScanFilter* filter : filters_by_cost(scan.request)) {
    if (survivors.none()) return EventBatch();
    TRY(scan.execution.cancellation.check());
    query::ExpressionMemory made(scan.execution);
    for (const query::MatchedField& each : scan.request.matched)
      if (std::ranges::count(filter->fields, each.field) > 0)
        TRY(survivors.fetch_windows({&each, 1}));
    TRY(survivors.apply(*filter));
    TRY(made.check(filter->keep->command()));
  }
  if (scan.stopped.load(std::memory_order_relaxed)) return EventBatch();
  TRY(survivors.fetch_windows(scan.request.matched));
  if (!scan.request.instead_of_raw.empty() && std::erase(fields, event::kRaw) > 0) {
    TRY(survivors.fetch(fields));
    const auto all_have = [&](const std::string& field) { return survivors.all_have(field); };
    if (std::ranges::any_of(scan.request.instead_of_raw, all_have)) return survivors.take(fields);
    fields.emplace_back(event::kRaw);
  }
  TRY(survivors.fetch(fields));
  return survivors.take(fields);
}

void add_order_fields(OrderColumns order, std::vector<std::string>& fields) {
  if (order == OrderColumns::kNo) return;
  for (const std::string_view name : {event::kTime, kOffsetColumn, kPartitionColumn})
    if (std::find(fields.begin(), fields.end(), name) == fields.end()) fields.emplace_back(name);
}

// --- Row groups

// Windows of texts pay where at least one of so many rows is wanted.
constexpr std::size_t kRowsPerWindowed = 8;

class RowGroupSurvivors final : public Survivors {
 public:
  RowGroupSurvivors(const Unit& unit, RowSet rows, EventBatch known, const UnitScan& scan)
      : Survivors(std::move(rows), scan.places, std::move(known)),
        unit_(unit),
        counters_(scan.counters) {}

 private:
  Result<EventBatch> read(std::span<const std::string> fields, RowSet& rows) override {
    const segment::Footer& footer = unit_.reader->footer();
    const bool whole = rows.is_all_of(footer.row_groups[unit_.row_group].rows);
    EventBatch batch = TRY(whole ? unit_.reader->read(unit_.row_group, fields)
                                 : unit_.reader->read_rows(unit_.row_group, fields, rows.list()));
    // Every event of a segment has the segment's index.
    if (std::find(fields.begin(), fields.end(), event::kIndex) != fields.end() &&
        batch.find(event::kIndex) == nullptr) {
      batch.set(event::kIndex, Column::constant(event::Value::string(footer.index), batch.rows()));
    }
    add_order(fields, footer, batch);
    counters_.bytes_read += chunk_bytes(fields, footer);
    return batch;
  }

  // Windows are made of all rows; of few rows the whole texts cost less.
  Result<ColumnPtr> read_windows(const query::MatchedField& matched, RowSet& rows) override {
    const segment::Footer& footer = unit_.reader->footer();
    const std::size_t all = footer.row_groups[unit_.row_group].rows;
    if (rows.size() < all / kRowsPerWindowed) return ColumnPtr();
    const ColumnPtr column =
        TRY(unit_.reader->read_windows(unit_.row_group, matched.field, *matched.automaton));
    if (column == nullptr) return column;
    counters_.bytes_read += chunk_bytes({&matched.field, 1}, footer);
    return rows.is_all_of(all) ? column : event::take(column, rows.list());
  }

  std::uint64_t chunk_bytes(std::span<const std::string> fields,
                            const segment::Footer& footer) const {
    const std::unordered_set<std::string_view> wanted(fields.begin(), fields.end());
    std::uint64_t bytes = 0;
    for (const segment::ColumnChunk& chunk : footer.row_groups[unit_.row_group].columns)
      if (wanted.contains(footer.columns[chunk.column])) bytes += chunk.bytes.size;
    return bytes;
  }

  // Rows of a segment stand in their order already. Against other segments and the tail the place
  // of the whole segment in the log decides: flushes take consecutive stretches of it.
  static void add_order(std::span<const std::string> fields, const segment::Footer& footer,
                        EventBatch& batch) {
    std::int64_t offset = 0;
    std::int64_t partition = 0;
    if (!footer.sources.empty()) {
      offset = static_cast<std::int64_t>(footer.sources.front().begin);
      partition = footer.sources.front().partition;
    }
    for (const std::string& field : fields) {
      if (field != kOffsetColumn && field != kPartitionColumn) continue;
      const std::int64_t value = field == kOffsetColumn ? offset : partition;
      batch.set(field, Column::constant(event::Value::integer(value), batch.rows()));
    }
  }

  const Unit& unit_;
  event::ScanCounters& counters_;
};

// The times of the unit's rows, newest first.
Result<ColumnPtr> read_times(const Unit& unit) {
  static const std::vector<std::string> kTimeField{std::string(event::kTime)};
  const EventBatch batch = TRY(unit.reader->read(unit.row_group, kTimeField));
  const ColumnPtr* column = batch.find(event::kTime);
  if (column == nullptr || (*column)->kind() != event::Kind::kTimestamp) {
    return Error{ErrorCode::kCorruption,
                 "segment " + unit.reader->footer().segment_id + " has rows without a time"};
  }
  return *column;
}

RowSet rows_within(std::span<const std::int64_t> times, const TimeRange& time) {
  const auto begin =
      std::partition_point(times.begin(), times.end(), [&](auto t) { return t > time.high_ns; });
  const auto end =
      std::partition_point(begin, times.end(), [&](auto t) { return t >= time.low_ns; });
  return RowSet::stretch(static_cast<std::uint32_t>(begin - times.begin()),
                         static_cast<std::size_t>(end - begin));
}

// Rows of a row group, and of their fields what is known already.
struct StartRows {
  explicit StartRows(RowSet set) : rows(std::move(set)), known(rows.size()) {}

  RowSet rows;
  EventBatch known;
};

// The rows of both.
segment::FoundRows united(segment::FoundRows a, segment::FoundRows b) {
  if (a.rows.empty()) return b;
  if (b.rows.empty()) return a;
  segment::FoundRows both;
  std::ranges::set_union(a.rows, b.rows, std::back_inserter(both.rows));
  return both;
}

// Rows that hold all `literals`. Of those with several lines the first one counts, the filters do
// the rest: each line is looked for by itself.
Result<segment::FoundRows> find_literals(const Unit& unit,
                                         const std::vector<std::string>& literals) {
  const auto is_choice = [](const std::string& literal) {
    return literal.find('\n') != std::string::npos;
  };
  const auto choice = std::ranges::find_if(literals, is_choice);
  if (choice == literals.end()) return unit.reader->find_rows(unit.row_group, literals);
  std::vector<std::string> wanted;
  std::ranges::remove_copy_if(literals, std::back_inserter(wanted), is_choice);
  wanted.emplace_back();
  segment::FoundRows found;
  std::istringstream forms(*choice);
  while (std::getline(forms, wanted.back()))
    found = united(std::move(found), TRY(unit.reader->find_rows(unit.row_group, wanted)));
  return found;
}

// Those that hold the query's literals.
Result<UnitFindings::Found> rows_with_literals(const Unit& unit, const UnitScan& scan,
                                               UnitFindings& findings) {
  UnitFindings::Found found = TRY(findings.matches(
      scan.findings_room, [&] { return find_literals(unit, scan.request.raw_contains); }));
  if (found->rows.empty())
    ++scan.counters.row_groups_skipped[static_cast<std::size_t>(event::Skip::kText)];
  return found;
}

// The rows of a row group that are left without looking at fields.
Result<StartRows> first_rows(const Unit& unit, const TimeRange& time, bool whole,
                             const UnitScan& scan, UnitFindings& findings) {
  UnitFindings::Found found;
  if (!scan.request.raw_contains.empty()) {
    found = TRY(rows_with_literals(unit, scan, findings));
    if (found->rows.empty()) return StartRows(RowSet::list({}));
  }
  RowSet rows = found != nullptr ? RowSet::list(found->rows) : RowSet::stretch(0, unit.rows);
  if (!whole) {
    const ColumnPtr times =
        TRY(findings.times(scan.findings_room, [&] { return read_times(unit); }));
    rows = rows_within(times->int_values(), time);
    if (found != nullptr) rows.intersect(found->rows);
  }
  StartRows first(std::move(rows));
  if (found != nullptr && found->fields.rows() == first.rows.size() &&
      found->rows.size() == first.rows.size())
    first.known = found->fields;
  return first;
}

// Those of `rows` that are in the window, with their true places in the log. Rows that were flushed
// without them are older than any window but the first.
Result<StartRows> rows_in_window(const Unit& unit, RowSet rows, const query::LogWindow& window) {
  static const std::vector<std::string> kFields{std::string(segment::kLogPartition),
                                                std::string(segment::kLogOffset)};
  EventBatch positions = TRY(unit.reader->read(unit.row_group, kFields));
  segment::unpack_log_offsets(positions);
  const auto& sources = unit.reader->footer().sources;
  const auto number = [](const ColumnPtr* column, std::uint32_t row, std::int64_t otherwise) {
    const event::ValueView value = column == nullptr ? event::ValueView() : (*column)->view(row);
    return value.type() == event::Type::kInt ? value.as_int() : otherwise;
  };
  const ColumnPtr* all_partitions = positions.find(segment::kLogPartition);
  const ColumnPtr* all_offsets = positions.find(segment::kLogOffset);
  const bool is_first =
      std::ranges::all_of(window.from, [](std::uint64_t offset) { return offset == 0; });
  std::vector<std::uint32_t> kept;
  std::vector<std::int64_t> partitions;
  std::vector<std::int64_t> offsets;
  for (const std::uint32_t row : rows.list()) {
    const std::int64_t partition = number(all_partitions, row, -1);
    const std::int64_t offset = number(
        all_offsets, row, sources.empty() ? 0 : static_cast<std::int64_t>(sources.front().begin));
    if (partition < 0 ? !is_first : !window.has(partition, offset)) continue;
    kept.push_back(row);
    partitions.push_back(partition);
    offsets.push_back(offset);
  }
  StartRows within(RowSet::list(std::move(kept)));
  within.known.set(kPartitionColumn, Column::ints(std::move(partitions)));
  within.known.set(kOffsetColumn, Column::ints(std::move(offsets)));
  return within;
}

std::vector<std::string> fields_of(const Unit& unit, const UnitScan& scan) {
  if (!scan.request.all_fields) return scan.request.fields;
  std::vector<std::string> fields = unit.reader->field_names(unit.row_group);
  std::erase_if(fields, is_hidden);
  if (std::find(fields.begin(), fields.end(), event::kIndex) == fields.end())
    fields.emplace_back(event::kIndex);
  return fields;
}

// --- The tail

class TailSurvivors final : public Survivors {
 public:
  TailSurvivors(const storage::TailBatch& tail, const EventBatch& events, RowSet rows,
                PlaceColumns& places)
      : Survivors(std::move(rows), places), tail_(tail), events_(events) {}

 private:
  Result<EventBatch> read(std::span<const std::string> fields, RowSet& set) override {
    const std::vector<std::uint32_t>& rows = set.list();
    EventBatch batch(rows.size());
    for (const std::string& field : fields) {
      if (field == kOffsetColumn) {
        batch.set(field, offsets(rows));
      } else if (field == kPartitionColumn) {
        batch.set(field,
                  Column::constant(event::Value::integer(tail_.partition.value()), rows.size()));
      } else if (const ColumnPtr* column = events_.find(field)) {
        batch.set(field, event::take(*column, rows));
      }
    }
    return batch;
  }

  ColumnPtr offsets(const std::vector<std::uint32_t>& rows) const {
    std::vector<std::int64_t> values(rows.size());
    for (std::size_t i = 0; i < rows.size(); ++i)
      values[i] = static_cast<std::int64_t>(tail_.base_offset + rows[i]);
    return Column::ints(std::move(values));
  }

  const storage::TailBatch& tail_;
  const EventBatch& events_;
};

// Rows of the indexes and the time wanted; newest first, later ones first among equals.
std::vector<std::uint32_t> tail_rows(const EventBatch& events, const TimeRange& time,
                                     const UnitScan& scan) {
  const ColumnPtr* times = events.find(event::kTime);
  LYNXDB_CHECK(times != nullptr);
  const ColumnPtr* indexes = events.find(event::kIndex);
  const auto time_of = [&](std::uint32_t row) { return (*times)->view(row).as_int(); };
  std::vector<std::uint32_t> rows;
  for (std::uint32_t row = 0; row < events.rows(); ++row) {
    const std::int64_t at = time_of(row);
    if (at < time.low_ns || at > time.high_ns) continue;
    const event::ValueView index = indexes == nullptr ? event::ValueView() : (*indexes)->view(row);
    const std::string_view name = index.type() == event::Type::kString ? index.as_string() : "main";
    if (scan.wants_index(name) && at >= scan.view.visible_from_ns(name)) rows.push_back(row);
  }
  std::sort(rows.begin(), rows.end(), [&](std::uint32_t a, std::uint32_t b) {
    const std::int64_t time_a = time_of(a);
    const std::int64_t time_b = time_of(b);
    return time_a != time_b ? time_a > time_b : a > b;
  });
  return rows;
}

}  // namespace

bool UnitScan::wants_index(std::string_view name) const {
  return indexes.empty() || std::binary_search(indexes.begin(), indexes.end(), name);
}

ColumnPtr PlaceColumns::first(std::size_t count) {
  const base::MutexLock lock(mutex_);
  if (last_ == nullptr || last_->size() != count) {
    std::vector<std::int64_t> places(count);
    std::iota(places.begin(), places.end(), std::int64_t{0});
    last_ = Column::ints(std::move(places));
  }
  return last_;
}

Result<EventBatch> scan_row_group(const Unit& unit, const TimeRange& time, const UnitScan& scan,
                                  OrderColumns order, UnitFindings& findings) {
  const segment::RowGroup& group = unit.reader->footer().row_groups[unit.row_group];
  const bool whole = time.covers({group.time_min_ns, group.time_max_ns});
  if (whole && scan.request.count_only() && scan.request.filters.empty() &&
      order == OrderColumns::kNo)
    return EventBatch(group.rows);

  StartRows first = TRY(first_rows(unit, time, whole, scan, findings));
  if (scan.request.window && first.rows.size() > 0)
    first = TRY(rows_in_window(unit, std::move(first.rows), *scan.request.window));
  if (first.rows.size() == 0) return EventBatch();
  scan.counters.rows_read += first.rows.size();
  std::vector<std::string> fields = fields_of(unit, scan);
  add_order_fields(order, fields);
  RowGroupSurvivors survivors(unit, std::move(first.rows), std::move(first.known), scan);
  return filter_and_fetch(survivors, std::move(fields), scan);
}

Result<EventBatch> scan_tail(const Unit& unit, const TimeRange& time, const UnitScan& scan,
                             OrderColumns order, UnitFindings& findings) {
  const storage::TailBatch& tail = *unit.tail;
  const storage::EventsPtr events = TRY(findings.events(scan.findings_room, tail));
  std::vector<std::uint32_t> rows = tail_rows(*events, time, scan);
  if (const auto& window = scan.request.window)
    std::erase_if(rows, [&](std::uint32_t row) {
      return !window->has(tail.partition.value(), tail.base_offset + row);
    });
  scan.counters.rows_read += rows.size();
  std::vector<std::string> fields = scan.request.fields;
  if (scan.request.all_fields) {
    fields.clear();
    for (const event::Field& field : events->fields()) fields.push_back(field.name);
  }
  add_order_fields(order, fields);
  TailSurvivors survivors(tail, *events, RowSet::list(std::move(rows)), scan.places);
  return filter_and_fetch(survivors, std::move(fields), scan);
}

}  // namespace lynxdb::scan
