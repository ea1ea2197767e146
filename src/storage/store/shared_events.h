// Events that were encoded and compressed once, by the node that received them. The same bytes go
// to the leader, into its log and to its followers (docs/decisions/026-write-cost.md).
//
// They may hold the rows of several partitions, one slice after another. Each slice has a log
// record of its own that only names its first row. Such records are sent and written together with
// the events only if all of them are there; otherwise each gets a copy of its own rows. So no log
// ever holds rows that none of its records stands for.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "consensus/replication/types.h"
#include "data/event/event_batch.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "storage/store/compressed_events.h"

namespace lynxdb::storage {

class SharedEvents;
using SharedEventsPtr = std::shared_ptr<const SharedEvents>;

// Immutable and thread-safe.
class SharedEvents {
 public:
  static SharedEventsPtr encode(const event::EventBatch& batch);
  // Verifies the checksum. Errors: kCorruption.
  static Result<SharedEventsPtr> of(std::string bytes);
  SharedEvents(std::string bytes, EncodedSize size);

  const std::string& bytes() const { return *bytes_; }
  std::uint64_t rows() const { return size_.rows; }
  // The share of so many rows in the uncompressed size. Whoever holds a slice counts this as its
  // memory, because the decoded events stay for as long as this object.
  std::size_t plain_bytes(std::uint64_t rows) const;

  // Decodes on the first call. Errors: kCorruption, also for rows that do not exist.
  Result<event::EventBatch> slice(std::uint64_t first_row, std::uint64_t rows) const
      EXCLUDES(mutex_);

 private:
  const replication::Payload bytes_;
  const EncodedSize size_;
  mutable base::Mutex mutex_;
  mutable std::shared_ptr<const event::EventBatch> decoded_ GUARDED_BY(mutex_);
};

// Null if the batch's record holds its events itself.
inline SharedEventsPtr shared_events_of(const replication::Batch& batch) {
  return std::static_pointer_cast<const SharedEvents>(batch.shared);
}

struct SliceOwner {
  const SharedEvents* events = nullptr;  // Null: it is no slice.
  metadata::PartitionId partition;
};

// The order, as indexes, in which slices can be written together: first all that are none, as they
// were, then the slices of each SharedEvents by partition.
std::vector<std::size_t> order_by_shared_events(std::span<const SliceOwner> owners);

}  // namespace lynxdb::storage
