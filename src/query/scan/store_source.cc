#include "query/scan/store_source.h"

#include <algorithm>
#include <atomic>
#include <map>
#include <numeric>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "platform/base/mutex.h"
#include "platform/base/shortcuts.h"
#include "platform/base/stop_scope.h"
#include "query/execution/cpu_turns.h"
#include "query/scan/attached_scan.h"
#include "query/scan/best_rows.h"
#include "query/scan/deleted_rows.h"
#include "query/scan/extremes.h"
#include "query/scan/read_ahead.h"
#include "query/scan/slice_rows.h"
#include "query/scan/store_parts.h"
#include "query/scan/unit.h"
#include "query/scan/unit_filter.h"
#include "query/scan/unit_reader.h"
#include "query/scan/unit_scan.h"
#include "query/scan/waves.h"
#include "storage/segment/attached_index.h"
#include "storage/segment/stripes.h"

namespace lynxdb::scan {
namespace {

using event::Column;
using event::ColumnPtr;
using event::EventBatch;

// Rows of a slice: what is decoded, merged and handed on at once.
constexpr std::uint64_t kSliceRows = 65'536;
constexpr std::uint64_t kSliceRowsMin = 1'024;
// How many rows are read at first for each that must pass the query's filters.
constexpr std::uint64_t kReadPerPassing = 16;
// Segments whose fields are known when a query asks for one that no event has.
constexpr std::size_t kSampleSegments = 32;

// A batch of the tail may mix indexes. Names that only the others have must not reach the query.
void add_visible_fields(const storage::TailBatch& tail, const UnitScan& scan,
                        std::vector<std::string>& names) {
  std::vector<std::size_t> rows;
  std::size_t next = 0;
  for (const storage::IndexRun& run : storage::index_runs(tail)) {
    if (scan.wants_index(run.index))
      for (std::size_t i = 0; i < run.rows; ++i) rows.push_back(next + i);
    next += run.rows;
  }
  for (const event::Field& field : tail.events->fields())
    if (std::ranges::any_of(rows, [&](std::size_t row) { return !field.column->is_null(row); }))
      names.push_back(field.name);
}

// In the order in which their rows come where these are equal in all else (time_slices.cc).
std::vector<Unit> newest_first(std::vector<Unit> units) {
  std::vector<std::size_t> places(units.size());
  std::iota(places.begin(), places.end(), std::size_t{0});
  std::ranges::sort(places, [&](std::size_t a, std::size_t b) {
    return std::pair(units[b].time.high_ns, a) < std::pair(units[a].time.high_ns, b);
  });
  std::vector<Unit> sorted;
  sorted.reserve(units.size());
  for (const std::size_t place : places) sorted.push_back(std::move(units[place]));
  return sorted;
}

// A scan keeps to its time range exactly, so the filters that the range came from drop nothing.
query::ScanRequest without_time_filters(query::ScanRequest request) {
  const bool is_open = request.to_ns == std::numeric_limits<std::int64_t>::max();
  std::erase_if(request.filters, [&](const query::ScanFilter& filter) {
    if (filter.condition == nullptr || !filter.condition->times) return false;
    const query::IntRange& times = *filter.condition->times;
    return request.from_ns < request.to_ns && times.low <= request.from_ns &&
           times.high >= request.to_ns - (is_open ? 0 : 1);
  });
  return request;
}

class StoreSource final : public query::Source {
 public:
  StoreSource(storage::ReadView view, query::ScanRequest request, query::Execution& execution,
              event::ScanCounters& counters, KeepOrder keep_order, const TimeRange& wave,
              std::shared_ptr<FetchAccount> account)
      : view_(std::move(view)),
        request_(without_time_filters(std::move(request))),
        keeps_order_(keep_order == KeepOrder::kYes),
        wave_(wave),
        account_(std::move(account)),
        scan_{.request = request_,
              .indexes = {},
              .view = view_,
              .execution = execution,
              .counters = counters,
              .findings_room = findings_room_,
              .stopped = stopped_,
              .fields = request_.fields} {
    // Rows that are merged with those of other nodes must be like them. And with a window, rows of
    // one time do not come as they stand.
    marks_batches_ = request_.whole_filters > 0 && !keeps_order_;
    if (marks_batches_)
      for (const std::string& field : request_.only_filtered_by) std::erase(scan_.fields, field);
    if (request_.limit && !request_.window) limit_ = &*request_.limit;
    if (!request_.filters.empty()) base::note_taken(base::Shortcut::kScanFilters);
    if (marks_batches_) base::note_taken(base::Shortcut::kWholeFilters);
  }

  Result<> plan(SegmentOpener& opener, std::vector<std::string> indexes);
  std::uint64_t batches() const { return slices_.size(); }

  Result<std::optional<EventBatch>> next() override;
  void stop() override { stopped_.store(true, std::memory_order_relaxed); }
  Progress progress() const override {
    return {.events = events_.load(std::memory_order_relaxed), .bytes = 0, .bytes_total = 0};
  }
  std::vector<std::string> known_fields() const override;

 private:
  TimeRange visible(std::string_view index) const;
  // What metadata alone tells is counted by the first wave.
  event::ScanCounters& counted() {
    return wave_.high_ns == kAllTime.high_ns ? scan_.counters : uncounted_;
  }
  void look_at_units();
  Result<> add_segments(SegmentOpener& opener);
  // Null: opened by `opener`.
  Result<> add_segment(SegmentOpener& opener, const storage::SegmentEntry& entry,
                       std::shared_ptr<const segment::SegmentReader> reader = nullptr);
  void add_tail(const storage::TailBatchPtr& tail);
  void count_skipped_segments(std::size_t candidates);
  void skip(event::ScanCounters::Count (&counts)[event::kSkips], event::Skip why) {
    ++counts[static_cast<std::size_t>(why)];
  }

  void plan_top();
  std::uint64_t first_slice_rows() const;
  struct Slice {
    std::uint64_t sequence = 0;  // Of its next batch.
    std::unique_ptr<SliceRows> rows;
  };
  // The earliest slice that has batches left, else a new one. Without rows at the end.
  Result<Slice> next_slice() EXCLUDES(mutex_);
  Result<> scan_slice(std::size_t number, std::uint64_t rows_max, SliceRows& out);
  Result<> scan_top(std::size_t slice, SliceRows& out);
  Result<> fetch_best(const BestRows& best, SliceRows& out);
  // Gives `use` a reader of the unit, and tells the opener of its failures.
  template <typename Use>
  Result<> with_reader(std::uint32_t unit, const Use& use);
  bool must_stop() const {
    return stopped_.load(std::memory_order_relaxed) || !scan_.execution.cancellation.check();
  }

  const storage::ReadView view_;
  PendingDeletes deletes_{view_.border().deletes};
  SegmentOpener* opener_ = nullptr;  // Once planned.
  const query::ScanRequest request_;
  const bool keeps_order_;
  const TimeRange wave_;  // Other events are left to other sources.
  const std::shared_ptr<FetchAccount> account_;
  event::ScanCounters uncounted_;
  bool marks_batches_ = false;               // With kFilteredField.
  const query::ScanLimit* limit_ = nullptr;  // The request's, where it is used.
  std::optional<BestRows> top_;              // Of all units, where the limit has an order.
  std::atomic<std::size_t> top_units_done_{0};
  FindingsRoom findings_room_;
  std::atomic<bool> stopped_{false};
  UnitScan scan_;
  std::vector<std::shared_ptr<const segment::SegmentReader>> sample_;  // For known_fields().
  std::vector<Unit> units_;
  std::vector<UnitFindings> findings_;  // Of each unit.
  std::vector<TimeSlice> slices_;
  std::atomic<std::size_t> next_slice_{0};
  std::atomic<std::uint64_t> events_{0};
  base::Mutex mutex_;
  std::map<std::uint64_t, Slice> unfinished_ GUARDED_BY(mutex_);
  std::optional<ReadAhead> ahead_;  // Last: it uses much of the above.
};

// Of an index: the query's range, without what has expired.
TimeRange StoreSource::visible(std::string_view index) const {
  const std::int64_t to = request_.to_ns;
  return {.low_ns = std::max(request_.from_ns, view_.visible_from_ns(index)),
          .high_ns = to == std::numeric_limits<std::int64_t>::max() ? to : to - 1};
}

Result<> StoreSource::add_segment(SegmentOpener& opener, const storage::SegmentEntry& entry,
                                  std::shared_ptr<const segment::SegmentReader> reader) {
  if (!is_in_window(view_, entry, request_)) return {};
  event::ScanCounters& counters = counted();
  ++counters.segments_total;
  if (!scan_.wants_index(entry.index)) {
    skip(counters.segments_skipped, event::Skip::kIndex);
    return {};
  }
  const TimeRange range = visible(entry.index);
  if (overlap(range, {entry.time_min_ns, entry.time_max_ns}).is_empty()) {
    skip(counters.segments_skipped, event::Skip::kTime);
    return {};
  }
  if (overlap(wave_, {entry.time_min_ns, entry.time_max_ns}).is_empty()) return {};
  const bool is_staged = reader != nullptr;
  if (!is_staged) {
    auto opened = opener.open(entry);
    if (!opened) return opener.failed(std::move(opened).error(), entry.object_key);
    reader = *std::move(opened);
  }
  const segment::Footer& footer = reader->footer();
  if (sample_.size() < kSampleSegments) sample_.push_back(reader);
  if (!segment::records_attached_fields(footer)) hint_at_older_events(scan_);
  std::optional<std::uint32_t> stripe;
  if (segment::has_grouped_stripes(footer)) stripe = 0;
  const bool has_deletes = TRY(deletes_.prepare(entry));
  for (std::size_t i = 0; i < footer.row_groups.size(); ++i) {
    const segment::RowGroup& group = footer.row_groups[i];
    if (stripe && !group.continues_stripe) ++*stripe;
    const TimeRange in_wave = overlap(wave_, {group.time_min_ns, group.time_max_ns});
    if (in_wave.is_empty()) continue;
    ++scan_.counters.row_groups_total;
    const TimeRange time = overlap(range, in_wave);
    if (time.is_empty()) {
      skip(scan_.counters.row_groups_skipped, event::Skip::kTime);
    } else if (const auto why = skip_row_group(footer, group, request_)) {
      skip(scan_.counters.row_groups_skipped, *why);
    } else {
      units_.push_back({.time = time,
                        .rows = group.rows,
                        .reader = reader,
                        .row_group = i,
                        .stripe = stripe,
                        .object_key = entry.object_key,
                        .is_staged = is_staged,
                        .deletes = has_deletes ? &deletes_ : nullptr});
    }
  }
  return {};
}

// Those that the lookup by index and time never visits.
void StoreSource::count_skipped_segments(std::size_t candidates) {
  const metadata::Segments& all = view_.state().segments;
  std::size_t in_other_indexes = 0;
  for (const auto& [name, index] : all.indexes())
    if (!scan_.wants_index(name)) in_other_indexes += index.by_end.size();
  event::ScanCounters& counters = counted();
  counters.segments_total += all.size() - candidates;
  counters.segments_skipped[static_cast<std::size_t>(event::Skip::kIndex)] += in_other_indexes;
  counters.segments_skipped[static_cast<std::size_t>(event::Skip::kTime)] +=
      all.size() - candidates - in_other_indexes;
}

Result<> StoreSource::add_segments(SegmentOpener& opener) {
  std::vector<metadata::SegmentPtr> remote;
  if (opener.remote() != nullptr) remote = wanted_segments(view_, scan_.indexes, request_);
  std::erase_if(remote, [&](const metadata::SegmentPtr& entry) {
    return overlap(wave_, {entry->time_min_ns, entry->time_max_ns}).is_empty();
  });
  const FetchScope fetching(*account_);
  FootersAhead footers(opener, std::move(remote), *account_, [this] { return must_stop(); });
  const auto candidates = candidate_segments(view_, scan_.indexes, request_);
  if (!request_.segments && !request_.window) count_skipped_segments(candidates.size());
  std::size_t planned = 0;
  for (const metadata::SegmentPtr& entry : candidates) {
    // Planning fewer segments takes less time than waiting for a turn.
    constexpr std::size_t kSegmentsPerTurn = 64;
    if (++planned % kSegmentsPerTurn == 0) query::TurnScope::take();
    TRY(scan_.execution.cancellation.check());
    footers.advance_to(*entry);
    TRY(add_segment(opener, *entry));
  }
  return {};
}

void StoreSource::add_tail(const storage::TailBatchPtr& tail) {
  const auto& window = request_.window;
  if (window && !window->overlaps(tail->partition.value(), tail->base_offset, tail->end_offset()))
    return;
  ++counted().tail_batches_total;
  // Rows of several indexes with borders of their own: the widest of these.
  TimeRange range = visible({});
  for (const std::string& index : scan_.indexes)
    range.low_ns = std::min(range.low_ns, visible(index).low_ns);
  const TimeRange time = overlap(range, {tail->time_min_ns, tail->time_max_ns});
  if (time.is_empty()) return skip(counted().tail_batches_skipped, event::Skip::kTime);
  if (const TimeRange in_wave = overlap(wave_, time); !in_wave.is_empty())
    units_.push_back({.time = in_wave, .rows = tail->rows, .tail = tail});
}

// Row groups of ordinary logs are many, and much alike: their names are not looked at.
void StoreSource::look_at_units() {
  constexpr std::size_t kManyFields = 128;
  std::unordered_set<std::string_view> known;
  for (Unit& unit : units_) {
    const auto count = [&](std::string_view name) { unit.new_fields += known.insert(name).second; };
    if (unit.reader != nullptr) {
      const segment::Footer& footer = unit.reader->footer();
      const auto& columns = footer.row_groups[unit.row_group].columns;
      unit.fields = columns.size();
      if (!footer.sources.empty()) {
        unit.partition = footer.sources.front().partition;
        unit.first_offset = static_cast<std::int64_t>(footer.sources.front().begin);
        unit.last_offset = unit.first_offset;
      }
      if (columns.size() < kManyFields) continue;
      for (const segment::ColumnChunk& chunk : columns) count(footer.columns[chunk.column]);
      continue;
    }
    unit.partition = unit.tail->partition.value();
    unit.first_offset = static_cast<std::int64_t>(unit.tail->base_offset);
    unit.last_offset = static_cast<std::int64_t>(unit.tail->end_offset()) - 1;
    if (unit.tail->events != nullptr) {
      unit.fields = unit.tail->events->field_count();
      for (const event::Field& field : unit.tail->events->fields()) count(field.name);
    }
  }
}

Result<> StoreSource::plan(SegmentOpener& opener, std::vector<std::string> indexes) {
  if (indexes.empty()) return {};
  const auto asks = [this] { return must_stop(); };
  const base::StopScope scope(asks);
  const query::TurnScope turn(scan_.execution.cpu);
  opener_ = &opener;
  scan_.indexes = std::move(indexes);
  TRY(add_segments(opener));
  if (request_.wants_unflushed()) {
    for (const storage::StagedSegmentPtr& staged : view_.staged())
      TRY(add_segment(opener, staged->entry(), staged->reader()));
    for (const storage::TailBatchPtr& tail : view_.tail()) add_tail(tail);
  }

  if (!request_.window)
    scan_.counters.row_groups_skipped[static_cast<std::size_t>(event::Skip::kStats)] +=
        drop_units_without(request_.extremes, units_);
  if (limit_ != nullptr) units_ = newest_first(std::move(units_));
  if (limit_ != nullptr && !limit_->order.empty()) {
    plan_top();
  } else if (request_.any_order) {
    for (std::uint32_t i = 0; i < units_.size(); ++i)
      slices_.push_back({.time = units_[i].time, .units = {i}});
  } else {
    if (request_.all_fields) look_at_units();
    slices_ = make_slices(units_, first_slice_rows(), kSliceRows);
  }
  scan_.counters.slices_total += slices_.size();
  findings_ = std::vector<UnitFindings>(units_.size());
  for (const TimeSlice& slice : slices_)
    for (const std::uint32_t i : slice.units) findings_[i].expect_slice();
  if (opener.remote() != nullptr)
    ahead_.emplace(*opener.remote(), request_, units_, slices_, *account_,
                   [this] { return must_stop(); });
  return {};
}

// A slice for each unit; first those that may have the best rows, which then rule out the others.
void StoreSource::plan_top() {
  base::note_taken(base::Shortcut::kBestRows);
  top_.emplace(*limit_, scan_.execution);
  for (const std::uint32_t i : most_promising_first(units_, *limit_))
    slices_.push_back({.time = units_[i].time, .units = {i}});
}

std::uint64_t StoreSource::first_slice_rows() const {
  // Of a row group no more is read than it takes to find the rows, whatever the slice holds.
  if (limit_ != nullptr && !units_.empty() && units_.front().tail == nullptr) return kSliceRows;
  if (request_.rows_wanted > 0) return std::clamp(request_.rows_wanted, kSliceRowsMin, kSliceRows);
  if (request_.passing_wanted == 0 || request_.passing_wanted >= kSliceRows) return kSliceRows;
  return std::clamp(request_.passing_wanted * kReadPerPassing, kSliceRowsMin, kSliceRows);
}

// Those of segments and batches in which no event passes the filters, too.
std::vector<std::string> StoreSource::known_fields() const {
  std::vector<std::string> names;
  if (scan_.indexes.empty()) return names;
  for (const auto& reader : sample_)
    names.insert(names.end(), reader->footer().columns.begin(), reader->footer().columns.end());
  for (const storage::TailBatchPtr& tail : view_.tail())
    if (tail->events != nullptr) add_visible_fields(*tail, scan_, names);
  // Nobody else has seen these.
  for (const std::string& field : request_.only_filtered_by) {
    const auto may_have = [&](const Unit& unit) {
      return unit.tail == nullptr ? unit.reader->footer().column_named(field).has_value()
                                  : unit.tail->events == nullptr;
    };
    if (std::ranges::any_of(units_, may_have)) names.push_back(field);
  }
  std::erase_if(names, is_hidden);
  return names;
}

template <typename Use>
Result<> StoreSource::with_reader(std::uint32_t i, const Use& use) {
  TRY(scan_.execution.cancellation.check());
  const Unit& unit = units_[i];
  if (unit.tail != nullptr) return use(*TRY(open_tail_reader(unit, scan_, findings_[i])));
  Result<> done = use(*open_row_group_reader(unit, scan_, findings_[i]));
  if (!done) return opener_->failed(std::move(done).error(), unit.object_key, unit.is_staged);
  return {};
}

// `rows_max`: 0 for all.
Result<> StoreSource::scan_slice(std::size_t number, std::uint64_t rows_max, SliceRows& out) {
  const TimeSlice& slice = slices_[number];
  if (ahead_) ahead_->begin_slice(number);
  const OrderColumns order = slice.units.size() > 1 || keeps_order_ || request_.window
                                 ? OrderColumns::kYes
                                 : OrderColumns::kNo;
  // Most units of a slice have none of its first few rows.
  std::optional<BestRows> best;
  if (rows_max > 0 && slice.units.size() > 1)
    best.emplace(query::ScanLimit{.rows = rows_max}, scan_.execution);
  out.begin(order, /*copies_text=*/false);
  for (const std::uint32_t i : slice.units) {
    if (best && !best->may_gain_from(units_[i])) {
      if (ahead_) ahead_->passed(i);
      continue;
    }
    bool has_rows = false;
    TRY(with_reader(i, [&](UnitReader& reader) -> Result<> {
      query::RowMask rows = TRY(passing_rows(reader, units_[i], overlap(slice.time, units_[i].time),
                                             scan_, findings_[i], number == 0 ? rows_max : 0));
      has_rows = rows.any();
      if (!has_rows) return {};
      if (rows_max > 0) {
        reader.keep_first(rows_max, rows);
        base::note_taken(base::Shortcut::kScanLimit);
      }
      if (best) return best->add(i, reader, rows);
      return out.add(units_[i], reader, rows);
    }));
    if (ahead_) ahead_->scanned(i, has_rows);
    if (!best) findings_[i].slice_done(findings_room_);
  }
  if (!best) return {};
  Result<> fetched = fetch_best(*best, out);
  for (const std::uint32_t i : slice.units) findings_[i].slice_done(findings_room_);
  return fetched;
}

// All rows come in the batch of the slice that is done last.
Result<> StoreSource::scan_top(std::size_t slice, SliceRows& out) {
  const std::uint32_t i = slices_[slice].units.front();
  if (top_->may_gain_from(units_[i])) {
    if (ahead_) ahead_->begin_slice(slice);
    TRY(with_reader(i, [&](UnitReader& reader) -> Result<> {
      const query::RowMask rows =
          TRY(passing_rows(reader, units_[i], units_[i].time, scan_, findings_[i], 0));
      return rows.any() ? top_->add(i, reader, rows) : Result<>();
    }));
    if (ahead_) ahead_->scanned(i, false);
  } else if (ahead_) {
    ahead_->passed(i);
  }
  return ++top_units_done_ == units_.size() ? fetch_best(*top_, out) : Result<>();
}

Result<> StoreSource::fetch_best(const BestRows& best, SliceRows& out) {
  const std::map<std::uint32_t, segment::RowIds> rows_by_unit = best.rows_by_unit();
  const OrderColumns order =
      rows_by_unit.size() > 1 || keeps_order_ ? OrderColumns::kYes : OrderColumns::kNo;
  if (ahead_)
    for (const auto& [unit, rows] : rows_by_unit) ahead_->come_back(unit);
  out.begin(order, /*copies_text=*/true);
  for (const auto& [unit, rows] : rows_by_unit) {
    TRY(with_reader(unit, [&](UnitReader& reader) -> Result<> {
      query::RowMask mask(reader.rows(), false);
      for (const std::uint32_t row : rows) mask.set(row);
      return out.add(units_[unit], reader, mask);
    }));
    if (ahead_) ahead_->passed(unit);
  }
  return {};
}

Result<StoreSource::Slice> StoreSource::next_slice() {
  Slice unfinished;
  {
    const base::MutexLock lock(mutex_);
    if (!unfinished_.empty())
      unfinished = std::move(unfinished_.extract(unfinished_.begin()).mapped());
  }
  if (unfinished.rows != nullptr) {
    query::TurnScope::take();
    return unfinished;
  }
  // Looked at first: these rows are then all of slices before the one that is taken here.
  const std::uint64_t given = events_.load();
  const bool is_head = limit_ != nullptr && !top_;
  const std::size_t number = next_slice_.fetch_add(1);
  if (number >= slices_.size()) return Slice();
  query::TurnScope::take();
  const FetchScope fetching(*account_);
  auto rows = std::make_unique<SliceRows>(scan_, keeps_order_);
  if (top_)
    TRY(scan_top(number, *rows));
  else if (!is_head || given < limit_->rows)
    TRY(scan_slice(number, is_head ? limit_->rows - given : 0, *rows));
  return Slice{number * kSequencesPerSlice, std::move(rows)};
}

Result<std::optional<EventBatch>> StoreSource::next() {
  if (stopped_.load(std::memory_order_relaxed)) return std::optional<EventBatch>();
  const auto asks = [this] { return must_stop(); };
  const base::StopScope scope(asks);
  Result<Slice> scanned = next_slice();
  if (scanned && scanned->rows == nullptr) return std::optional<EventBatch>();
  EventBatch batch = scanned ? scanned->rows->take() : EventBatch();
  const query::Cancellation& cancellation = scan_.execution.cancellation;
  // Who waited for the object store until the time was over is told of the store.
  const bool waited = !scanned && scanned.error().code == ErrorCode::kUnavailable;
  if (!waited || cancellation.cancelled()) TRY(cancellation.check());
  if (stopped_.load(std::memory_order_relaxed)) return std::optional<EventBatch>();
  Slice slice = TRY(std::move(scanned));
  events_ += batch.rows();
  if (marks_batches_ && batch.rows() > 0)
    batch.set(query::kFilteredField, Column::nulls(batch.rows()));
  const std::uint64_t sequence = slice.sequence++;
  if (slice.rows->has_more()) {
    batch.set_sequence(sequence);
    const base::MutexLock lock(mutex_);
    unfinished_.emplace(sequence, std::move(slice));
  } else {
    batch.set_sequence(sequence, (sequence / kSequencesPerSlice + 1) * kSequencesPerSlice);
    ++scan_.counters.slices_done;
  }
  return std::optional<EventBatch>(std::move(batch));
}

}  // namespace

Result<query::SourcePtr> open_store_source(storage::ReadView view, SegmentOpener& opener,
                                           const std::vector<spl2::SourceName>& names,
                                           const query::ScanRequest& request,
                                           query::Execution& execution,
                                           event::ScanCounters& counters) {
  std::vector<std::string> indexes = select_indexes(view, names, execution.hints);
  return open_store_source(std::move(view), opener, std::move(indexes), request, execution,
                           counters, KeepOrder::kNo);
}

Result<query::SourcePtr> open_store_source(storage::ReadView view, SegmentOpener& opener,
                                           std::vector<std::string> indexes,
                                           const query::ScanRequest& request,
                                           query::Execution& execution,
                                           event::ScanCounters& counters, KeepOrder keep_order) {
  std::vector<metadata::SegmentPtr> remote;
  const bool may_end_early = !request.any_order && (!request.limit || request.limit->order.empty());
  if (opener.remote() != nullptr && may_end_early) remote = wanted_segments(view, indexes, request);
  const auto is_open = [&](const metadata::SegmentPtr& entry) { return opener.is_open(*entry); };
  if (std::ranges::all_of(remote, is_open)) remote.clear();
  auto account = std::make_shared<FetchAccount>(counters);
  if (std::vector<TimeRange> waves = cut_into_waves(remote); waves.size() > 1) {
    return open_in_waves(std::move(waves), [=, &opener, &execution, &counters](TimeRange wave) {
      const auto source = std::make_shared<StoreSource>(view, request, execution, counters,
                                                        keep_order, wave, account);
      return Wave{source, [=, &opener]() -> Result<std::uint64_t> {
                    TRY(source->plan(opener, indexes));
                    return source->batches();
                  }};
    });
  }
  auto source = std::make_shared<StoreSource>(std::move(view), request, execution, counters,
                                              keep_order, kAllTime, std::move(account));
  TRY(source->plan(opener, std::move(indexes)));
  return query::SourcePtr(std::move(source));
}

}  // namespace lynxdb::scan
