#include "query/scan/slice_batches.h"

#include <algorithm>
#include <map>
#include <utility>

#include "platform/base/stop_scope.h"
#include "query/execution/scan_memory.h"
#include "query/scan/newest_first.h"
#include "query/scan/row_group_lookup.h"

namespace lynxdb::scan {
namespace {

constexpr std::size_t kDecodedValueBytes = 32;

std::size_t tail_row_bytes(const storage::TailBatch& tail, const UnitScan& scan) {
  constexpr std::size_t kParkedRowBytes = 1024;
  if (tail.events == nullptr) return kParkedRowBytes;
  const event::ColumnPtr* raw = tail.events->find(event::kRaw);
  const event::ValueView line =
      raw == nullptr || tail.rows == 0 ? event::ValueView() : (*raw)->view(0);
  const std::size_t text = line.type() == event::Type::kString ? line.as_string().size() : 0;
  // A field takes at least four bytes of its line.
  return text + (kDecodedValueBytes * (scan.request.all_fields
                                           ? std::min(tail.events->field_count(), 8 + (text / 4))
                                           : scan.fields.size() + 1));
}

}  // namespace

// Footers have only the average length of a line. A text field counts as a line for each of its
// distinct values, and a row as two lines at most, unless its stored size says otherwise.
std::size_t decoded_row_bytes(const Unit& unit, const UnitScan& scan) {
  if (unit.tail != nullptr) return tail_row_bytes(*unit.tail, scan);
  const segment::Footer& footer = unit.reader->footer();
  std::uint64_t values = unit.rows;
  std::uint64_t texts = 0;
  std::uint64_t stored_bytes = 0;
  const auto count = [&](const segment::ColumnChunk& chunk) {
    const std::uint64_t present = unit.rows - std::min(unit.rows, chunk.null_count);
    values += present;
    stored_bytes += chunk.bytes.size + chunk.body.size;
    if (chunk.type == event::Type::kString || chunk.mixed)
      texts += chunk.distinct == 0 ? present : std::min(present, chunk.distinct);
  };
  if (scan.request.all_fields) {
    const bool is_early_only = scan.late_rows != nullptr && !scan.reads_late_rows;
    for (const segment::ColumnChunk& chunk : footer.row_groups[unit.row_group].columns) {
      const std::string& name = footer.columns[chunk.column];
      if (scan.request.matches_patterns(name) && (!is_early_only || scan.request.is_early(name)))
        count(chunk);
    }
  } else {
    for (const std::string& field : scan.request.fields)
      if (const segment::ColumnChunk* chunk = chunk_of(unit, field)) count(*chunk);
  }
  const std::uint64_t line_bytes = footer.raw_bytes / std::max<std::uint64_t>(footer.rows, 1);
  const std::uint64_t text_bytes =
      std::max(std::min(texts, 2 * unit.rows) * line_bytes, 2 * stored_bytes);
  return (text_bytes + (values * kDecodedValueBytes)) / std::max<std::uint64_t>(unit.rows, 1);
}

std::shared_ptr<const void> await_decoding_room(const Unit& unit, const UnitScan& scan) {
  constexpr std::size_t kSmallBytes = 4U << 20U;
  base::MemoryPool* const pool = scan.execution.memory.node_pool();
  if (pool == nullptr) return nullptr;
  const std::size_t bytes = unit.rows * decoded_row_bytes(unit, scan);
  // Most reads decode a part of the rows.
  return bytes < kSmallBytes ? nullptr : pool->decoding().reserve(bytes / 2);
}

SliceBatches::SliceBatches(const UnitScan& scan, std::span<const Unit> units, bool keeps_order,
                           OpenUnit open)
    : scan_(scan),
      units_(units),
      keeps_order_(keeps_order),
      open_(std::move(open)),
      rows_(std::in_place, scan, keeps_order),
      memory_(query::batch_reservation(scan.execution)) {}

// Aggregations drop a batch at once, and would lose most by reading a row group several times.
std::size_t SliceBatches::bytes_max() const {
  constexpr std::size_t kUnorderedBytesMin = 16U << 20U;
  const std::size_t bytes = query::batch_bytes_max(scan_.execution);
  const bool is_unordered = scan_.request.any_order && !scan_.request.all_fields;
  return is_unordered ? std::max(4 * bytes, kUnorderedBytesMin) : bytes;
}

// If the pool refuses, it is full, and all batches are as small as they get.
void SliceBatches::charge(std::size_t bytes) {
  (void)memory_.resize(std::min(2 * bytes, query::spare_bytes(scan_.execution) + memory_.bytes()));
}

Result<> SliceBatches::add(std::uint32_t unit, UnitReader& reader, query::RowMask rows) {
  const std::size_t row_bytes = decoded_row_bytes(units_[unit], scan_);
  bytes_ += rows.count() * row_bytes;
  const Part& part = parts_.emplace_back(Part{unit, std::move(rows), row_bytes});
  if (bytes_ > bytes_max() && !scan_.request.count_only()) rows_.reset();
  charge(rows_ ? bytes_ : 0);
  return rows_ ? read(part, reader, part.rows) : Result<>();
}

Result<> SliceBatches::read(const Part& part, UnitReader& reader, const query::RowMask& rows) {
  // A few rows must not keep the decoded text of a whole row group alive.
  const query::ScanRequest& request = scan_.request;
  const Unit& unit = units_[part.unit];
  const std::size_t few = unit.rows / (request.limit || !places_.empty() ? 2 : 16);
  const bool is_kept = !request.any_order || request.all_fields || request.limit;
  rows_->begin(order_, /*copies_text=*/is_kept && rows.count() < few);
  return rows_->add(unit, reader, rows);
}

Result<> SliceBatches::reopen(const Part& part, const UseReader& use) const {
  return open_(part.unit, [&](UnitReader& reader) -> Result<> {
    // This gives the reader the true places in the log, by which a window is ordered.
    if (query::RowMask rows = part.rows; scan_.request.window)
      TRY(reader.keep_within(kAllTime, rows));
    return use(reader);
  });
}

Result<> SliceBatches::put_in_order() {
  const std::vector<std::string> fields{std::string(event::kTime), std::string(kOffsetColumn),
                                        std::string(kPartitionColumn), std::string(kRankColumn)};
  const bool merges = parts_.size() > 1 || scan_.request.window;
  std::vector<event::EventBatch> keys;
  for (std::uint32_t i = 0; i < parts_.size(); ++i)
    TRY(reopen(parts_[i], [&](UnitReader& reader) -> Result<> {
      for (const std::uint32_t row : reader.in_order(parts_[i].rows)) places_.push_back({i, row});
      if (merges) keys.push_back(TRY(reader.read_in_order(fields, parts_[i].rows)));
      return {};
    }));
  if (!merges) return {};
  const event::EventBatch all = event::concat(std::exchange(keys, {}));
  if (base::must_stop()) return {};
  const std::vector<Place> unordered = std::exchange(places_, {});
  for (const std::uint32_t i : rows_newest_first(all)) places_.push_back(unordered[i]);
  return {};
}

Result<> SliceBatches::read_next_rows() {
  std::map<std::uint32_t, query::RowMask> rows_by_part;
  std::size_t bytes = 0;
  for (const std::size_t most = bytes_max(); next_ < places_.size() && bytes < most; ++next_) {
    const auto [part, row] = places_[next_];
    rows_by_part.try_emplace(part, parts_[part].rows.rows(), false).first->second.set(row);
    bytes += parts_[part].row_bytes;
  }
  charge(bytes);
  rows_.emplace(scan_, keeps_order_);
  for (const auto& entry : rows_by_part) {
    const Part& part = parts_[entry.first];
    TRY(reopen(part, [&](UnitReader& reader) { return read(part, reader, entry.second); }));
  }
  return {};
}

Result<event::EventBatch> SliceBatches::take() {
  if (!rows_) TRY(put_in_order());
  if (!rows_ || (!places_.empty() && !rows_->has_more())) TRY(read_next_rows());
  event::EventBatch batch = rows_->take();
  if (!rows_->has_more()) memory_.clear();
  return batch;
}

}  // namespace lynxdb::scan
