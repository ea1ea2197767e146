#include <algorithm>
#include <map>
#include <optional>
#include <unordered_set>
#include <utility>

#include "data/event/label_fields.h"
#include "platform/base/hash.h"
#include "platform/base/shortcuts.h"
#include "query/scan/attached_scan.h"
#include "query/scan/row_group_lookup.h"
#include "query/scan/unit_ranges.h"
#include "query/scan/unit_reader.h"
#include "storage/segment/encoding/integers.h"
#include "storage/segment/encoding/row_places.h"
#include "storage/segment/log_positions.h"
#include "storage/segment/stripes.h"

namespace lynxdb::scan {
namespace {

using event::Column;
using event::ColumnPtr;
using event::EventBatch;
using segment::RowIds;

// What was decoded for one step is kept for the next.
class RowGroupReader final : public UnitReader {
 public:
  RowGroupReader(const Unit& unit, const UnitScan& scan, UnitFindings& findings)
      : unit_(unit),
        footer_(unit.reader->footer()),
        group_(footer_.row_groups[unit.row_group]),
        scan_(scan),
        findings_(findings),
        whole_(group_.rows) {}

  std::size_t rows() const override { return group_.rows; }

  std::vector<std::string> field_names() const override {
    std::vector<std::string> names = unit_.reader->field_names(unit_.row_group);
    std::erase_if(names, is_hidden);
    if (std::ranges::count(names, event::kIndex) == 0) names.emplace_back(event::kIndex);
    return names;
  }

  bool has_attached() const override { return chunk_of(unit_, event::kAttachedNames) != nullptr; }

  Result<> keep_within(const TimeRange& time, query::RowMask& mask) override {
    if (!time.covers({group_.time_min_ns, group_.time_max_ns})) TRY(keep_times(time, mask));
    return scan_.request.window && mask.any() ? keep_window(*scan_.request.window, mask)
                                              : Result<>();
  }

  RowIds in_order(const query::RowMask& mask) const override { return mask.selected(); }

  void keep_first(std::size_t count, query::RowMask& mask) const override {
    if (!mask.any()) return;
    std::size_t row = mask.begin_row();
    for (const std::size_t end = mask.end_row(); row < end && count > 0; ++row)
      count -= mask.test(row) ? 1 : 0;
    mask.keep_stretch(0, row);
  }

  Result<EventBatch> stored_all(std::span<const std::string> fields) override {
    std::vector<std::string> missing;
    for (const std::string& field : fields)
      if (whole_.find(field) == nullptr) missing.push_back(field);
    const EventBatch decoded = TRY(decode(missing, nullptr));
    for (const event::Field& field : decoded.fields()) whole_.set(field.name, field.column);
    EventBatch batch(rows());
    for (const std::string& field : fields)
      if (const ColumnPtr* column = whole_.find(field)) batch.set(field, *column);
    return batch;
  }

  Result<EventBatch> stored_rows(std::span<const std::string> fields, const RowIds& rows) override {
    if (rows.size() == this->rows()) return stored_all(fields);
    const std::optional<RowIds> places = segment::places_in(last_rows_, rows);
    std::vector<std::string> missing;
    EventBatch windows(rows.size());
    for (const std::string& field : fields) {
      if (whole_.find(field) != nullptr || (places && last_.find(field) != nullptr)) continue;
      if (ColumnPtr column = TRY(windows_at(field, rows)))
        windows.set(field, std::move(column));
      else
        missing.push_back(field);
    }
    EventBatch decoded = TRY(decode(missing, &rows));
    EventBatch batch(rows.size());
    for (const std::string& field : fields) {
      if (const ColumnPtr* column = decoded.find(field))
        batch.set(field, *column);
      else if (const ColumnPtr* window = windows.find(field))
        batch.set(field, *window);
      else if (const ColumnPtr* all = whole_.find(field))
        batch.set(field, event::take(*all, rows));
      else if (const ColumnPtr* some = places ? last_.find(field) : nullptr)
        batch.set(field, event::take(*some, *places));
    }
    if (decoded.field_count() > 0) {
      last_ = std::move(decoded);
      last_rows_ = rows;
    }
    return batch;
  }

  Result<EventBatch> stored_in_order(std::span<const std::string> fields,
                                     const query::RowMask& mask) override {
    return mask.count() == rows() ? stored_all(fields) : stored_rows(fields, mask.selected());
  }

  bool stored_is_cheap(std::span<const std::string> fields) const override {
    return std::ranges::all_of(fields, [&](const std::string& field) {
      const segment::ColumnChunk* chunk = chunk_of(unit_, field);
      if (chunk == nullptr || whole_.find(field) != nullptr) return true;
      if (chunk->mixed || chunk->type == event::Type::kList || windowed_.contains(field))
        return false;
      return chunk->type != event::Type::kString || has_few_values(unit_, *chunk);
    });
  }

  Result<EventBatch> stored_combinations(std::span<const std::string> fields) override {
    EventBatch batch = TRY(value_combinations(unit_, fields));
    add_constants(fields, batch);
    return batch;
  }

  void rule_out(const query::RowCondition& condition, query::RowMask& mask) override {
    rule_out_by_bounds(unit_, condition, mask);
  }

  Result<> settle(const query::RowCondition& condition, query::RowMask& mask,
                  query::RowMask& passing) override {
    if (whole_.find(condition.subject) != nullptr) return {};
    return settle_by_encoded_text(unit_, parsed_, condition, mask, passing);
  }

  // Windows of all rows are made at once, and those of a few when these are read.
  Result<bool> use_windows(const query::MatchedField& matched, std::size_t rows_wanted) override {
    if (whole_.find(matched.field) != nullptr || !base::is_enabled(base::Shortcut::kTextWindows))
      return false;
    // A word search reads attached fields whole, without naming them.
    if (matched.field != event::kRaw && names_attached_values(scan_.request.fields) &&
        has_attached())
      return false;
    // So do labels.
    if (matched.field != event::kRaw &&
        std::ranges::any_of(scan_.request.fields, event::is_label_request))
      return false;
    if (matched.only_presence) return use_stand_ins(matched.field);
    if (matched.only_template) return use_templates(matched, rows_wanted);
    if (rows_wanted < rows() / kRowsPerWindowed) {
      const bool pays = rows_wanted > kRowsToBuild || base::is_forced(base::Shortcut::kTextWindows);
      if (!pays || matched.automaton == nullptr) return false;
      windowed_[matched.field] = matched.automaton.get();
      return true;
    }
    ColumnPtr column = TRY(unit_.reader->read_windows(unit_.row_group, matched.field,
                                                      matched.automaton.get(), &parsed_));
    if (column == nullptr) return false;
    base::note_taken(base::Shortcut::kTextWindows);
    windowed_.erase(matched.field);
    whole_.set(matched.field, std::move(column));
    count_bytes({&matched.field, 1});
    return true;
  }

  void drop_windows(const std::string& field) override {
    if (windowed_.erase(field) == 0) whole_.remove(field);
  }

 private:
  // With fewer rows than one of so many wanted, only their windows are made.
  static constexpr std::size_t kRowsPerWindowed = 4;

  // Null where the field is to be read whole.
  Result<ColumnPtr> windows_at(const std::string& field, const RowIds& rows) {
    const auto found = windowed_.find(field);
    if (found == windowed_.end()) return ColumnPtr();
    ColumnPtr column =
        TRY(unit_.reader->read_windows(unit_.row_group, field, found->second, &parsed_, &rows));
    if (column == nullptr) return column;
    base::note_taken(base::Shortcut::kTextWindows);
    count_bytes({&field, 1});
    return column;
  }

  Result<bool> use_templates(const query::MatchedField& matched, std::size_t rows_wanted) {
    // Fewer rows touch only a few pages of each slot.
    constexpr std::size_t kRowsMin = 32;
    const auto all_have = [&](const std::string& field) {
      const segment::ColumnChunk* chunk = chunk_of(unit_, field);
      return chunk != nullptr && chunk->null_count == 0;
    };
    if (std::ranges::any_of(matched.unless, all_have)) return use_stand_ins(matched.field);
    if (rows_wanted < base::threshold_of(base::Shortcut::kTextWindows, kRowsMin)) return false;
    // For few of the rows, thousands of templates cost more than the texts.
    constexpr std::size_t kLargeHeadBytes = 4096;
    const segment::ColumnChunk* chunk = chunk_of(unit_, matched.field);
    if (rows_wanted < rows() / 8 && chunk != nullptr && chunk->bytes.size > kLargeHeadBytes &&
        !base::is_forced(base::Shortcut::kTextWindows))
      return false;
    ColumnPtr column = TRY(unit_.reader->read_stand_ins(unit_.row_group, matched.field, &parsed_));
    if (column == nullptr) return false;
    base::note_taken(base::Shortcut::kTextWindows);
    whole_.set(matched.field, std::move(column));
    count_bytes({&matched.field, 1});
    return true;
  }

  // One text for all rows that have any.
  Result<bool> use_stand_ins(const std::string& field) {
    const segment::ColumnChunk* chunk = chunk_of(unit_, field);
    if (chunk == nullptr || chunk->type != event::Type::kString) return false;
    event::NullBitmap nulls;
    if (chunk->null_count > 0) {
      nulls = TRY(unit_.reader->null_texts(unit_.row_group, field));
      count_bytes({&field, 1});
    }
    whole_.set(field, Column::dictionary(std::vector<std::uint32_t>(rows()),
                                         Column::strings({" "}, {}), std::move(nulls)));
    return true;
  }

  // `rows`: null for all.
  Result<EventBatch> decode(std::span<const std::string> fields, const RowIds* rows) {
    if (fields.empty()) return EventBatch();
    if (std::ranges::count(fields, event::kTime) > 0 && rounds_times(unit_, scan_.request)) {
      std::vector<std::string> others(fields.begin(), fields.end());
      std::erase(others, event::kTime);
      // Both are tried, so that read-ahead hears of all that they lack.
      const Result<ColumnPtr> times = read_rounded_times(rows);
      EventBatch batch = others.empty() ? EventBatch(rows == nullptr ? group_.rows : rows->size())
                                        : TRY(decode(others, rows));
      if (!times) return times.error();
      batch.set(event::kTime, *times);
      return batch;
    }
    EventBatch batch =
        TRY(rows == nullptr ? unit_.reader->read(unit_.row_group, fields, &parsed_)
                            : unit_.reader->read_rows(unit_.row_group, fields, *rows, &parsed_));
    add_constants(fields, batch);
    if (unit_.stripe && std::ranges::count(fields, kRankColumn) > 0)
      batch.set(kRankColumn, TRY(read_ranks(rows)));
    count_bytes(fields);
    return batch;
  }

  // The stripe, then the tie-break within it.
  Result<ColumnPtr> read_ranks(const RowIds* rows) const {
    static const std::vector<std::string> kFields{std::string(segment::kTieBreak)};
    const EventBatch stored =
        TRY(rows == nullptr ? unit_.reader->read(unit_.row_group, kFields)
                            : unit_.reader->read_rows(unit_.row_group, kFields, *rows));
    std::vector<std::int64_t> ranks(stored.rows(), std::int64_t{*unit_.stripe} << 32U);
    if (const ColumnPtr* column = stored.find(segment::kTieBreak)) {
      if ((*column)->kind() != event::Kind::kInt)
        return Error{ErrorCode::kCorruption, "a row group with invalid tie-breaks"};
      for (std::size_t i = 0; i < ranks.size(); ++i) ranks[i] |= (*column)->int_values()[i];
    }
    return Column::ints(std::move(ranks));
  }

  void count_bytes(std::span<const std::string> fields) const {
    const std::unordered_set<std::string_view> wanted(fields.begin(), fields.end());
    std::uint64_t bytes = 0;
    for (const segment::ColumnChunk& chunk : group_.columns)
      if (wanted.contains(footer_.columns[chunk.column]))
        bytes += chunk.bytes.size + chunk.body.size;
    scan_.counters.bytes_read += bytes;
  }

  // Rows of a segment stand in their order already. Against other segments and the tail the place
  // of the whole segment in the log decides: flushes take consecutive stretches of it.
  segment::OffsetRange place_in_log() const {
    return footer_.sources.empty() ? segment::OffsetRange() : footer_.sources.front();
  }

  void add_constants(std::span<const std::string> fields, EventBatch& batch) const {
    const auto set = [&](const std::string& field, const event::Value& value) {
      batch.set(field, Column::constant(value, batch.rows()));
    };
    for (const std::string& field : fields) {
      if (field == kOffsetColumn)
        set(field, event::Value::integer(static_cast<std::int64_t>(place_in_log().begin)));
      else if (field == kPartitionColumn)
        set(field, event::Value::integer(place_in_log().partition));
      else if (field == query::kRoundedField && rounds_times(unit_, scan_.request))
        set(field, event::Value::integer(static_cast<std::int64_t>(base::xxh3(unit_.object_key))));
      else if (field == event::kIndex && batch.find(field) == nullptr)
        set(field, event::Value::string(footer_.index));
    }
  }

  // `rows`: null for all.
  Result<ColumnPtr> read_times(const RowIds* rows = nullptr) const {
    static const std::vector<std::string> kTimeField{std::string(event::kTime)};
    const EventBatch batch =
        TRY(rows == nullptr ? unit_.reader->read(unit_.row_group, kTimeField)
                            : unit_.reader->read_rows(unit_.row_group, kTimeField, *rows));
    const ColumnPtr* column = batch.find(event::kTime);
    if (column != nullptr && (*column)->kind() == event::Kind::kTimestamp) return *column;
    return Error{ErrorCode::kCorruption,
                 "segment " + footer_.segment_id + " has rows without a time"};
  }

  // The chunk's head has them.
  Result<ColumnPtr> first_times_of_blocks() const {
    RowIds ids;
    for (std::uint32_t row = 0; row < rows(); row += segment::kIntegerBlock) ids.push_back(row);
    return read_times(&ids);
  }

  // The rows of a block that lies within one bucket get its lowest time, and no page is read.
  Result<ColumnPtr> read_rounded_times(const RowIds* rows) const {
    const ColumnPtr column = TRY(first_times_of_blocks());
    const std::span<const std::int64_t> firsts = column->int_values();
    std::vector<std::optional<std::int64_t>> rounded;
    for (std::size_t block = 0; block < firsts.size(); ++block) {
      const TimeRange time = overlap(
          unit_.time,
          {block + 1 < firsts.size() ? firsts[block + 1] : group_.time_min_ns, firsts[block]});
      const auto is_within = [&](const query::BucketEnd& bucket_end) {
        return time.high_ns <= bucket_end(time.low_ns);
      };
      rounded.emplace_back();
      if (std::ranges::all_of(scan_.request.time_grids, is_within)) rounded.back() = time.low_ns;
    }
    // With more blocks across buckets, most pages are read anyway, and picking rows is slower.
    constexpr std::ptrdiff_t kBlocksPerExact = 4;
    if (rows == nullptr && rounded.size() > kBlocksPerExact &&
        std::ranges::count(rounded, std::optional<std::int64_t>()) * kBlocksPerExact >
            std::ssize(rounded))
      return read_times();
    std::vector<std::int64_t> times(rows == nullptr ? group_.rows : rows->size());
    RowIds exact;
    std::vector<std::size_t> places;
    for (std::size_t block = 0, at = 0; block < firsts.size(); ++block) {
      const std::size_t next = (block + 1) * segment::kIntegerBlock;
      const std::size_t end = rows == nullptr
                                  ? std::min(next, times.size())
                                  : std::ranges::lower_bound(*rows, next) - rows->begin();
      if (const std::optional<std::int64_t> time = rounded[block]) {
        for (; at < end; ++at) times[at] = *time;
        continue;
      }
      for (; at < end; ++at) {
        exact.push_back(rows == nullptr ? static_cast<std::uint32_t>(at) : (*rows)[at]);
        places.push_back(at);
      }
    }
    const ColumnPtr found = exact.empty() ? nullptr : TRY(read_times(&exact));
    for (std::size_t i = 0; i < places.size(); ++i) times[places[i]] = found->int_values()[i];
    return Column::timestamps(std::move(times));
  }

  // A stream's row group covers hours, so decoding all its times would dominate a short range. The
  // first time of each block tells in which two blocks the range begins and ends.
  Result<> keep_times_by_blocks(const TimeRange& time, query::RowMask& mask) const {
    constexpr std::size_t kBlock = segment::kIntegerBlock;
    const ColumnPtr firsts = TRY(first_times_of_blocks());
    const auto blocks_where = [&](const auto& is_before) {
      const std::span<const std::int64_t> times = firsts->int_values();
      return static_cast<std::size_t>(std::ranges::partition_point(times, is_before) -
                                      times.begin());
    };
    const std::size_t before = blocks_where([&](std::int64_t t) { return t > time.high_ns; });
    const std::size_t end = blocks_where([&](std::int64_t t) { return t >= time.low_ns; });
    mask.keep_stretch(before == 0 ? 0 : (before - 1) * kBlock, end * kBlock);
    if (!mask.any()) return {};
    query::RowMask edges = mask;
    edges.clear_stretch(before * kBlock, (end - 1) * kBlock);
    const RowIds ids = edges.selected();
    if (ids.empty()) return {};
    const ColumnPtr column = TRY(read_times(&ids));
    const std::span<const std::int64_t> times = column->int_values();
    for (std::size_t i = 0; i < ids.size(); ++i)
      if (!time.covers({times[i], times[i]})) mask.clear(ids[i]);
    return {};
  }

  Result<> keep_times(const TimeRange& time, query::RowMask& mask) {
    // Of few rows, read-ahead has fetched only their own pages.
    const bool needs_few_times = unit_.stripe || rounds_times(unit_, scan_.request);
    const bool is_by_blocks =
        (rows() > 4 * segment::kIntegerBlock && needs_few_times) || mask.count() * 8 <= rows();
    if (whole_.find(event::kTime) == nullptr && is_by_blocks)
      return keep_times_by_blocks(time, mask);
    if (whole_.find(event::kTime) == nullptr)
      whole_.set(event::kTime,
                 TRY(findings_.times(scan_.findings_room, [&] { return read_times(); })));
    const std::span<const std::int64_t> times = (*whole_.find(event::kTime))->int_values();
    const auto begin =
        std::ranges::partition_point(times, [&](auto t) { return t > time.high_ns; });
    const auto end =
        std::partition_point(begin, times.end(), [&](auto t) { return t >= time.low_ns; });
    mask.keep_stretch(static_cast<std::size_t>(begin - times.begin()),
                      static_cast<std::size_t>(end - times.begin()));
    return {};
  }

  // The true places in the log become the columns of order; the partition is -1 where it is
  // unknown.
  Result<> read_log_positions() {
    static const std::vector<std::string> kFields{std::string(segment::kLogPartition),
                                                  std::string(segment::kLogOffset)};
    const EventBatch positions = TRY(unit_.reader->read(unit_.row_group, kFields));
    const auto numbers = [&](std::string_view name, std::int64_t otherwise) {
      std::vector<std::int64_t> values(rows(), otherwise);
      const ColumnPtr* column = positions.find(name);
      for (std::size_t row = 0; column != nullptr && row < values.size(); ++row)
        if (const auto value = (*column)->view(row); value.type() == event::Type::kInt)
          values[row] = value.as_int();
      return Column::ints(std::move(values));
    };
    whole_.set(kPartitionColumn, numbers(segment::kLogPartition, -1));
    whole_.set(kOffsetColumn,
               numbers(segment::kLogOffset, static_cast<std::int64_t>(place_in_log().begin)));
    return {};
  }

  // Rows that were flushed without their places are older than any window but the first.
  Result<> keep_window(const query::LogWindow& window, query::RowMask& mask) {
    if (whole_.find(kOffsetColumn) == nullptr) TRY(read_log_positions());
    const auto partitions = (*whole_.find(kPartitionColumn))->int_values();
    const auto offsets = (*whole_.find(kOffsetColumn))->int_values();
    const bool is_first =
        std::ranges::all_of(window.from, [](std::uint64_t offset) { return offset == 0; });
    mask.filter([&](std::size_t row) {
      return partitions[row] < 0 ? is_first : window.has(partitions[row], offsets[row]);
    });
    return {};
  }

  const Unit& unit_;
  const segment::Footer& footer_;
  const segment::RowGroup& group_;
  const UnitScan& scan_;
  UnitFindings& findings_;
  EventBatch whole_;  // Columns of all rows.
  EventBatch last_;   // Those decoded last, of some.
  RowIds last_rows_;
  std::map<std::string, const base::MatchAutomaton*> windowed_;  // Fields that read() cuts down.
  segment::ParsedChunks parsed_;
};

}  // namespace

std::unique_ptr<UnitReader> open_row_group_reader(const Unit& unit, const UnitScan& scan,
                                                  UnitFindings& findings) {
  return std::make_unique<RowGroupReader>(unit, scan, findings);
}

}  // namespace lynxdb::scan
