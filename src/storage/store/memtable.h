// The events of one partition that are in no segment yet, in the order of their offsets.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "consensus/replication/types.h"
#include "storage/store/encoded_events.h"
#include "storage/store/read_view.h"

namespace lynxdb::storage {

// A batch as the memtable keeps it, its times looked up. `events` has a `_time` in every row.
TailBatchPtr make_tail_batch(PartitionId partition, Offset base_offset, EventsPtr events);

// Rows [begin, end) of it, by offset; the batch itself when that is all of them.
TailBatchPtr slice(const TailBatchPtr& batch, Offset begin, Offset end);

// The same with its events in memory. Errors: kIo, kCorruption.
Result<TailBatchPtr> in_memory(const TailBatchPtr& batch);

// What a batch costs in memory, its fields' names and bookkeeping included: many tiny batches hold
// far more than their values.
std::size_t memory_bytes(const event::EventBatch& batch);

// Small batches that may become one, so that neither memory nor queries pay for each of them.
struct MergePlan {
  std::vector<TailBatchPtr> batches;  // Consecutive; empty: there is nothing to do.
  // Other merges copy the text, to free the requests that it came in. This one builds dictionaries.
  bool is_large = false;
};

// Hundreds of rows, or thousands. A cluster has small batches at the end of every partition, and
// makes up for them with larger ones before.
enum class MergeUpTo : std::uint8_t { kMedium, kLarge };

// The batches of a plan as one. Null when that would be larger than they are: fields that few of
// them share are null in all the others.
TailBatchPtr merge(const MergePlan& plan);

// Consecutive records that are still encoded (encoded_events.h).
struct DecodePlan {
  std::vector<TailBatchPtr> placeholders;  // Empty: there is nothing to do.
  std::vector<EncodedRecord> records;
};

// Their events, as one batch if their fields are alike.
std::vector<TailBatchPtr> decode(const DecodePlan& plan);

// Consecutive batches that memory can do without.
struct ParkingPlan {
  std::vector<TailBatchPtr> batches;  // Empty: there is nothing to do.
  bool needs_decoding = false;        // Decode the oldest records, then plan again.
};

// The batches of a plan as one that is parked; the first of them alone when their fields have too
// little in common. Errors: kIo.
Result<TailBatchPtr> park(ParkingPlan& plan, Parking& parking);

// Not thread-safe. Batches are shared with read views. Parked ones come first.
class Memtable {
 public:
  explicit Memtable(Offset begin) : begin_(begin), end_(begin), sealed_below_(begin) {}

  // Events are in [begin, end).
  Offset begin() const { return begin_; }
  Offset end() const { return end_; }
  std::size_t bytes() const { return bytes_; }  // In memory.
  // What parked batches took in memory.
  std::size_t parked_bytes() const { return parked_bytes_; }
  // What all events take in memory when they are read for a flush.
  std::size_t event_bytes() const { return bytes_ + parked_bytes_; }
  std::size_t batches() const { return entries_.size(); }

  // `batch` begins at end().
  void append(TailBatchPtr batch);
  // The same for a log record of `rows` events, which stays encoded until they are needed.
  void append_encoded(EncodedRecord record, std::size_t rows);
  bool has_encoded() const { return encoded_ > 0; }
  bool has_slices() const { return slices_ > 0; }  // Among the encoded records.
  // What is there now stays cut as it is: it will be flushed up to here.
  void seal() { sealed_below_ = end_; }
  // Frees the batches whose last event is below `offset`; begin() becomes `offset`.
  void release_below(Offset offset);
  // The events at `end` and above are gone; those before the first stay gone.
  void truncate(Offset end);
  // The events in [from, to), in order. Encoded ones are decoded on every call: see plan_decode.
  void collect(Offset from, Offset to, std::vector<TailBatchPtr>& out) const;

  // Where the oldest events end that take about `bytes`; at least one batch.
  Offset end_of_first(std::size_t bytes) const;

  // What to merge now, if anything; the caller merges without holding up anybody, and comes back.
  MergePlan plan_merge(MergeUpTo size = MergeUpTo::kMedium) const;
  // `merged` is null when the batches stay apart. Does nothing when they are no longer all here.
  void finish_merge(const MergePlan& plan, TailBatchPtr merged);

  // The oldest encoded records, enough for one large batch; the same way.
  DecodePlan plan_decode() const;
  void finish_decode(const DecodePlan& plan, const std::vector<TailBatchPtr>& decoded);

  // The oldest events that take at least `bytes_min` in memory; the same way.
  ParkingPlan plan_parking(std::size_t bytes_min) const;
  void finish_parking(const ParkingPlan& plan, TailBatchPtr parked);

 private:
  struct Entry {
    explicit Entry(TailBatchPtr what, EncodedRecord record = {});

    bool is_encoded() const { return encoded.bytes != nullptr; }
    bool is_parked() const { return batch->events == nullptr && !is_encoded(); }
    void collect(Offset from, Offset to, std::vector<TailBatchPtr>& out) const;

    TailBatchPtr batch;  // Only its offsets while it is encoded.
    EncodedRecord encoded;
    std::size_t bytes = 0;
    std::size_t parked_bytes = 0;
  };
  using Entries = std::deque<Entry>;

  void count(const Entry& entry);
  void discount(const Entry& entry);
  Entries::const_iterator first_in_memory() const;
  MergePlan plan_merge_below(std::size_t rows_limit) const;
  // Puts `batches` where `old` are, unless they are no longer all here.
  void replace(const std::vector<TailBatchPtr>& old, const std::vector<TailBatchPtr>& batches);

  Offset begin_;
  Offset end_;
  Offset sealed_below_;
  Offset apart_below_ = 0;  // Batches below were not worth merging.
  std::size_t bytes_ = 0;
  std::size_t parked_bytes_ = 0;
  std::size_t encoded_ = 0;  // Entries.
  std::size_t slices_ = 0;
  Entries entries_;
};

}  // namespace lynxdb::storage
