#include "storage/memtable.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/check.h"
#include "segment/sparse_events.h"

namespace lynxdb::storage {
namespace {

// Merged when this many neighbours are of one size class; a row is moved once per class.
constexpr std::size_t kMergeBatches = 16;

// 0, 1: below 16, 256 rows. 2: large enough for ever.
constexpr unsigned kLargeClass = 2;
unsigned size_class(std::size_t rows) {
  unsigned size = 0;
  for (std::size_t limit = kMergeBatches; size < kLargeClass && rows >= limit; limit *= 16) ++size;
  return size;
}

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

// Null when the parts are better left apart.
TailBatchPtr as_one(std::span<const TailBatchPtr> parts) {
  if (parts.size() == 1) return parts.front();
  std::vector<event::EventBatch> batches;
  for (const TailBatchPtr& part : parts) batches.push_back(*part->events);
  if (are_too_different(batches)) return nullptr;
  auto rows = std::make_shared<const event::EventBatch>(event::compact(event::concat(batches)));
  const TailBatch& first = *parts.front();
  return make_tail_batch(first.partition, first.base_offset, std::move(rows));
}

}  // namespace

TailBatchPtr merge(const MergePlan& plan) { return as_one(plan.batches); }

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

Memtable::Entry::Entry(TailBatchPtr what) : batch(std::move(what)) {
  constexpr std::size_t kBytesParked = 512;  // What is left in memory.
  bytes = is_parked() ? kBytesParked : memory_bytes(*batch->events);
  if (is_parked()) parked_bytes = batch->parked->memory_bytes();
}

void Memtable::count(const Entry& entry) {
  bytes_ += entry.bytes;
  parked_bytes_ += entry.parked_bytes;
}

void Memtable::discount(const Entry& entry) {
  bytes_ -= entry.bytes;
  parked_bytes_ -= entry.parked_bytes;
}

void Memtable::append(TailBatchPtr batch) {
  LYNXDB_CHECK(batch->base_offset == end_);
  end_ = batch->end_offset();
  entries_.emplace_back(std::move(batch));
  count(entries_.back());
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
    const TailBatchPtr last = std::move(entries_.back().batch);
    entries_.pop_back();
    if (last->base_offset >= end) continue;
    entries_.emplace_back(slice(last, last->base_offset, end));
    count(entries_.back());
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
    out.push_back(slice(entry.batch, from, to));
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

MergePlan Memtable::plan_merge(MergeFor purpose) const {
  MergePlan plan;
  if (entries_.size() < kMergeBatches) return plan;
  const unsigned size = size_class(entries_.back().batch->rows);
  if (size == kLargeClass) return plan;
  const auto first = entries_.end() - static_cast<std::ptrdiff_t>(kMergeBatches);
  const Offset floor = std::max(sealed_below_, apart_below_);
  std::size_t bytes = 0;
  std::size_t saved = 0;
  for (auto entry = first; entry != entries_.end(); ++entry) {
    const TailBatch& batch = *entry->batch;
    if (entry->is_parked() || batch.base_offset < floor || size_class(batch.rows) != size)
      return plan;
    bytes += entry->bytes;
    saved += bookkeeping_bytes(*batch.events);
  }
  if (purpose == MergeFor::kMemory && saved < bytes / 4) return plan;
  for (auto entry = first; entry != entries_.end(); ++entry) plan.batches.push_back(entry->batch);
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
  replace(plan.batches, std::move(merged));
}

void Memtable::replace(const std::vector<TailBatchPtr>& old, TailBatchPtr batch) {
  const auto in_memory = entries_.begin() + (first_in_memory() - entries_.cbegin());
  const auto first = std::find_if(in_memory, entries_.end(),
                                  [&](const Entry& entry) { return entry.batch == old.front(); });
  const bool all_here = static_cast<std::size_t>(entries_.end() - first) >= old.size() &&
                        std::equal(old.begin(), old.end(), first,
                                   [](const TailBatchPtr& planned, const Entry& entry) {
                                     return planned == entry.batch;
                                   });
  if (!all_here) return;  // Cut off, flushed.
  const auto last = first + static_cast<std::ptrdiff_t>(old.size());
  for (auto entry = first; entry != last; ++entry) discount(*entry);
  *first = Entry(std::move(batch));
  count(*first);
  entries_.erase(first + 1, last);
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
    plan.batches.push_back(entry->batch);
    bytes += entry->bytes;
    if (bytes >= bytes_min) return plan;
  }
  return {};
}

void Memtable::finish_parking(const ParkingPlan& plan, TailBatchPtr parked) {
  replace(plan.batches, std::move(parked));
}

}  // namespace lynxdb::storage
