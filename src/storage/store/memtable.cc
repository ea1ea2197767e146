#include "storage/store/memtable.h"

#include <algorithm>
#include <span>
#include <unordered_set>
#include <utility>

#include "data/event/parse/label_column.h"
#include "platform/base/check.h"
#include "platform/base/stop_scope.h"
#include "storage/segment/sparse_events.h"
#include "storage/store/encoded_events.h"

namespace lynxdb::storage {
namespace {

// This many neighbours below one of the sizes are merged once they reach it together, so a row is
// moved at most once per size.
constexpr std::size_t kMergeBatches = 16;
constexpr std::size_t kSmallRows = 16;
constexpr std::size_t kMediumRows = 256;
constexpr std::size_t kLargeRows = 2048;
// Bound the work of one merge, which holds up the log.
constexpr std::size_t kMergeBatchesMax = 256;
constexpr std::size_t kLargeMergeBytesMax = std::size_t{8} << 20U;
constexpr std::size_t kDecodeBytes = std::size_t{1} << 20U;

std::size_t bookkeeping_bytes(const event::EventBatch& batch) {
  constexpr std::size_t kPerBatch = 256;
  constexpr std::size_t kPerField = 384;  // Name, column, their blocks of shared memory.
  return kPerBatch + batch.field_count() * kPerField;
}

}  // namespace

TailBatchPtr make_tail_batch(PartitionId partition, Offset base_offset, EventsPtr events) {
  const event::ColumnPtr* time = events->find(event::kTime);
  LYNXDB_CHECK(time != nullptr && (*time)->kind() == event::Kind::kTimestamp && events->rows() > 0);
  const auto [min, max] =
      std::minmax_element((*time)->int_values().begin(), (*time)->int_values().end());
  const std::size_t rows = events->rows();
  TailBatch tail{partition, base_offset, rows, *min, *max, std::move(events)};
  return std::make_shared<const TailBatch>(std::move(tail));
}

TailBatchPtr slice(const TailBatchPtr& batch, Offset begin, Offset end) {
  begin = std::max(begin, batch->base_offset);
  end = std::min(end, batch->end_offset());
  LYNXDB_CHECK(begin < end);
  if (begin == batch->base_offset && end == batch->end_offset()) return batch;
  const auto first = static_cast<std::size_t>(begin - batch->base_offset);
  const auto rows = static_cast<std::size_t>(end - begin);
  if (batch->events == nullptr) {
    auto part = std::make_shared<TailBatch>(*batch);  // Its times may be fewer: they bound them.
    part->base_offset = begin;
    part->rows = rows;
    part->parked_begin += first;
    return part;
  }
  return make_tail_batch(
      batch->partition, begin,
      std::make_shared<const event::EventBatch>(batch->events->slice(first, rows)));
}

Result<TailBatchPtr> in_memory(const TailBatchPtr& batch) {
  if (batch->events != nullptr) return batch;
  return make_tail_batch(batch->partition, batch->base_offset, TRY(batch->read()));
}

std::size_t memory_bytes(const event::EventBatch& batch) {
  return bookkeeping_bytes(batch) + batch.memory_bytes();
}

namespace {

// Whether the batches would be much larger as one: fields that few of them share are null in all
// the others.
bool are_too_different(std::span<const event::EventBatch> batches) {
  const auto is_like_first = [&](const event::EventBatch& batch) {
    return std::ranges::equal(batch.fields(), batches.front().fields(), {}, &event::Field::name,
                              &event::Field::name);
  };
  if (std::ranges::all_of(batches, is_like_first)) return false;
  segment::FieldNames names;
  std::size_t fields_max = 0;
  std::size_t rows = 0;
  std::size_t cells = 0;
  for (const event::EventBatch& batch : batches) {
    names.add(batch);
    fields_max = std::max(fields_max, batch.field_count());
    rows += batch.rows();
    cells += batch.rows() * batch.field_count();
  }
  // The second: one small batch may have nearly all the fields.
  return names.size() > 2 * fields_max || rows * names.size() > 4 * cells;
}

bool has_few_values(const event::Column& column) {
  constexpr std::size_t kSampleRows = 128;
  constexpr std::size_t kValueBytesMax = 128;
  if (column.kind() != event::Kind::kString || column.size() < kSampleRows) return false;
  std::unordered_set<std::string_view> values;
  std::size_t present = 0;
  for (std::size_t i = 0; i < kSampleRows && 2 * values.size() <= kSampleRows; ++i) {
    const std::size_t row = i * (column.size() / kSampleRows);
    if (column.is_null(row)) continue;
    if (column.string_values()[row].size() > kValueBytesMax) return false;
    values.insert(column.string_values()[row]);
    ++present;
  }
  return present > 0 && 2 * values.size() <= present;
}

// Strings point into their rows' `_raw`, so reading one misses the cache. Codes are faster to group
// and filter by, and smaller.
void use_dictionaries(event::EventBatch& batch) {
  std::vector<event::Field> fields(batch.fields().begin(), batch.fields().end());
  for (event::Field& field : fields) {
    if (field.name == event::kRaw || !has_few_values(*field.column)) continue;
    event::LabelColumn labels;
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      if (field.column->is_null(row)) {
        labels.append_null();
      } else {
        labels.append(field.column->string_values()[row]);
      }
    }
    field.column = labels.finish();
  }
  batch.replace_fields(std::move(fields));
}

// Null when the parts are better left apart.
TailBatchPtr as_one(std::span<const TailBatchPtr> parts, bool is_large = false) {
  if (parts.size() == 1) return parts.front();
  std::vector<event::EventBatch> batches;
  for (const TailBatchPtr& part : parts) batches.push_back(*part->events);
  if (are_too_different(batches)) return nullptr;
  event::EventBatch all = event::concat(batches);
  if (is_large) {
    use_dictionaries(all);
  } else {
    all = event::compact(all);
  }
  auto rows =
      std::make_shared<const event::EventBatch>(segment::with_sparse_strings_coded(std::move(all)));
  const TailBatch& first = *parts.front();
  return make_tail_batch(first.partition, first.base_offset, std::move(rows));
}

}  // namespace

TailBatchPtr merge(const MergePlan& plan) { return as_one(plan.batches, plan.is_large); }

std::vector<TailBatchPtr> decode(const DecodePlan& plan) {
  // The result replaces the records, so it must be whole even if the query that asked is over.
  const auto never = [] { return false; };
  const base::StopScope scope(never);
  std::vector<TailBatchPtr> batches;
  for (const EncodedRecord& record : plan.records) decode_record(record, batches);
  if (TailBatchPtr whole = as_one(batches)) return {std::move(whole)};
  return batches;
}

Result<TailBatchPtr> park(ParkingPlan& plan, Parking& parking) {
  TailBatchPtr whole = as_one(plan.batches);
  if (whole == nullptr) {
    plan.batches.resize(1);
    whole = plan.batches.front();
  }
  auto parked = std::make_shared<TailBatch>(*whole);
  parked->parked = TRY(parking.park(*whole->events));
  parked->events = nullptr;
  return TailBatchPtr(std::move(parked));
}

// --- Entries -------------------------------------------------------------------------------------

Memtable::Entry::Entry(TailBatchPtr what, EncodedRecord record)
    : batch(std::move(what)), encoded(std::move(record)) {
  if (is_encoded()) {
    constexpr std::size_t kPerRecord = 256;
    bytes = kPerRecord + std::max(encoded.bytes->size(), encoded.plain_bytes);
    return;
  }
  constexpr std::size_t kBytesParked = 512;  // What is left in memory.
  bytes = is_parked() ? kBytesParked : memory_bytes(*batch->events);
  if (is_parked()) parked_bytes = batch->parked->memory_bytes();
}

void Memtable::Entry::collect(Offset from, Offset to, std::vector<TailBatchPtr>& out) const {
  if (!is_encoded()) return out.push_back(slice(batch, from, to));
  std::vector<TailBatchPtr> parts;
  decode_record(encoded, parts);
  for (const TailBatchPtr& part : parts)
    if (part->end_offset() > from && part->base_offset < to) out.push_back(slice(part, from, to));
}

void Memtable::count(const Entry& entry) {
  if (entry.is_encoded()) ++encoded_;
  if (entry.encoded.shared != nullptr) ++slices_;
  bytes_ += entry.bytes;
  parked_bytes_ += entry.parked_bytes;
}

void Memtable::discount(const Entry& entry) {
  if (entry.is_encoded()) --encoded_;
  if (entry.encoded.shared != nullptr) --slices_;
  bytes_ -= entry.bytes;
  parked_bytes_ -= entry.parked_bytes;
}

void Memtable::append(TailBatchPtr batch) {
  LYNXDB_CHECK(batch->base_offset == end_);
  end_ = batch->end_offset();
  entries_.emplace_back(std::move(batch));
  count(entries_.back());
}

void Memtable::append_encoded(EncodedRecord record, std::size_t rows) {
  auto placeholder = std::make_shared<TailBatch>();
  placeholder->base_offset = end_;
  placeholder->rows = rows;
  end_ += rows;
  count(entries_.emplace_back(std::move(placeholder), std::move(record)));
}

void Memtable::release_below(Offset offset) {
  LYNXDB_CHECK(offset >= begin_);
  while (!entries_.empty() && entries_.front().batch->end_offset() <= offset) {
    discount(entries_.front());
    entries_.pop_front();
  }
  begin_ = offset;
  end_ = std::max(end_, offset);
  sealed_below_ = std::max(sealed_below_, offset);
}

void Memtable::truncate(Offset end) {
  if (end >= end_) return;
  while (!entries_.empty() && entries_.back().batch->end_offset() > end) {
    discount(entries_.back());
    const Entry last = std::move(entries_.back());
    entries_.pop_back();
    if (last.batch->base_offset >= end) continue;
    std::vector<TailBatchPtr> kept;
    last.collect(last.batch->base_offset, end, kept);
    for (TailBatchPtr& batch : kept) count(entries_.emplace_back(std::move(batch)));
  }
  end_ = end;
  begin_ = std::min(begin_, end);
  sealed_below_ = std::min(sealed_below_, end);
  apart_below_ = std::min(apart_below_, end);
}

void Memtable::collect(Offset from, Offset to, std::vector<TailBatchPtr>& out) const {
  // A follower may know that more is flushed than it knows to be committed.
  if (from >= to) return;
  for (const Entry& entry : entries_) {
    if (entry.batch->end_offset() <= from) continue;
    if (entry.batch->base_offset >= to) break;
    entry.collect(from, to, out);
  }
}

Offset Memtable::end_of_first(std::size_t bytes) const {
  std::size_t sum = 0;
  for (const Entry& entry : entries_) {
    sum += entry.bytes + entry.parked_bytes;
    if (sum >= bytes) return entry.batch->end_offset();
  }
  return end_;
}

// --- Merging -------------------------------------------------------------------------------------

MergePlan Memtable::plan_merge(MergeUpTo size) const {
  if (entries_.size() < kMergeBatches) return {};
  MergePlan plan = plan_merge_below(kSmallRows);
  if (plan.batches.empty()) plan = plan_merge_below(kMediumRows);
  // Only behind a medium batch: the small ones have been copied out of their requests by then.
  if (plan.batches.empty() && size == MergeUpTo::kLarge &&
      entries_.back().batch->rows >= kMediumRows)
    plan = plan_merge_below(kLargeRows);
  return plan;
}

MergePlan Memtable::plan_merge_below(std::size_t rows_limit) const {
  const bool is_large = rows_limit == kLargeRows;
  const Offset floor = std::max(sealed_below_, apart_below_);
  std::size_t count = 0;
  std::size_t rows = 0;
  std::size_t bytes = 0;
  auto entry = entries_.rbegin();
  for (; entry != entries_.rend() && count < kMergeBatchesMax; ++entry, ++count) {
    const TailBatch& batch = *entry->batch;
    if (batch.events == nullptr || batch.base_offset < floor || batch.rows >= rows_limit) break;
    bytes += entry->bytes;
    if (is_large && bytes > kLargeMergeBytesMax) break;
    rows += batch.rows;
  }
  MergePlan plan;
  if (count < kMergeBatches || rows < rows_limit) return plan;
  plan.is_large = is_large;
  for (auto next = entry.base(); next != entries_.end(); ++next)
    plan.batches.push_back(next->batch);
  return plan;
}

void Memtable::finish_merge(const MergePlan& plan, TailBatchPtr merged) {
  const Offset begin = plan.batches.front()->base_offset;
  const Offset end = plan.batches.back()->end_offset();
  if (merged == nullptr) {
    apart_below_ = end;
    return;
  }
  if (begin < sealed_below_) return;  // Somebody seals or flushes them already, as they were.
  LYNXDB_CHECK(merged->base_offset == begin && merged->end_offset() == end);
  replace(plan.batches, {std::move(merged)});
}

DecodePlan Memtable::plan_decode() const {
  DecodePlan plan;
  if (!has_encoded()) return plan;
  const auto is_encoded = [](const Entry& entry) { return entry.is_encoded(); };
  std::size_t bytes = 0;
  for (auto entry = std::find_if(first_in_memory(), entries_.end(), is_encoded);
       entry != entries_.end() && is_encoded(*entry) && bytes < kDecodeBytes; ++entry) {
    plan.placeholders.push_back(entry->batch);
    plan.records.push_back(entry->encoded);
    bytes += entry->bytes;
  }
  return plan;
}

void Memtable::finish_decode(const DecodePlan& plan, const std::vector<TailBatchPtr>& decoded) {
  replace(plan.placeholders, decoded);
}

void Memtable::replace(const std::vector<TailBatchPtr>& old,
                       const std::vector<TailBatchPtr>& batches) {
  const auto first = std::partition_point(
      entries_.begin(), entries_.end(),
      [&](const Entry& entry) { return entry.batch->base_offset < old.front()->base_offset; });
  const bool all_here = static_cast<std::size_t>(entries_.end() - first) >= old.size() &&
                        std::equal(old.begin(), old.end(), first,
                                   [](const TailBatchPtr& planned, const Entry& entry) {
                                     return planned == entry.batch;
                                   });
  if (!all_here) return;  // Cut off, flushed.
  const auto last = first + static_cast<std::ptrdiff_t>(old.size());
  for (auto entry = first; entry != last; ++entry) discount(*entry);
  const std::vector<Entry> fresh(batches.begin(), batches.end());
  for (const Entry& entry : fresh) count(entry);
  entries_.insert(entries_.erase(first, last), fresh.begin(), fresh.end());
}

// --- Parking -------------------------------------------------------------------------------------

Memtable::Entries::const_iterator Memtable::first_in_memory() const {
  return std::partition_point(entries_.begin(), entries_.end(),
                              [](const Entry& entry) { return entry.is_parked(); });
}

ParkingPlan Memtable::plan_parking(std::size_t bytes_min) const {
  ParkingPlan plan;
  std::size_t bytes = 0;
  for (auto entry = first_in_memory(); entry != entries_.end(); ++entry) {
    if (entry->is_encoded()) return {.batches = {}, .needs_decoding = true};
    plan.batches.push_back(entry->batch);
    bytes += entry->bytes;
    if (bytes >= bytes_min) return plan;
  }
  return {};
}

void Memtable::finish_parking(const ParkingPlan& plan, TailBatchPtr parked) {
  replace(plan.batches, {std::move(parked)});
}

}  // namespace lynxdb::storage
