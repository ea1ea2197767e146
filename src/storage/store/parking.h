// Events that are in no segment yet and for which memory has no room: they wait in files of this
// machine until the object store takes flushes again. The write-ahead log still has them, so the
// files are not synced, and the next process removes them.
//
//   staging/parked-N    encoded batches (docs/formats/event-batch.md), one after the other
//
// A file goes when the last of its batches is gone. Only a store that is replicated parks: one that
// is alone frees memory as soon as a flush is staged.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "platform/io/file.h"

namespace lynxdb::storage {

using EventsPtr = std::shared_ptr<const event::EventBatch>;

// Consecutive rows of one index.
struct IndexRun {
  std::string index;
  std::size_t rows = 0;
  // Of them, both included.
  std::int64_t time_min_ns = 0;
  std::int64_t time_max_ns = 0;
};
// `events` have a time each.
std::vector<IndexRun> index_runs(const event::EventBatch& events);

class ParkingFile;

// One batch in a file. Immutable and thread-safe.
class ParkedEvents {
 public:
  std::size_t rows() const { return rows_; }
  // What they take in memory once they are read.
  std::size_t memory_bytes() const { return memory_bytes_; }
  const std::vector<IndexRun>& indexes() const { return indexes_; }
  // Errors: kIo, kCorruption.
  Result<EventsPtr> read() const;

 private:
  friend class Parking;
  ParkedEvents() = default;

  std::shared_ptr<const ParkingFile> file_;
  std::uint64_t begin_bytes_ = 0;
  std::size_t size_bytes_ = 0;
  std::size_t rows_ = 0;
  std::size_t memory_bytes_ = 0;
  std::vector<IndexRun> indexes_;
};

using ParkedPtr = std::shared_ptr<const ParkedEvents>;

// Thread-safe. `files` must outlive it and all that it parked.
class Parking {
 public:
  // A file that has this much is followed by another.
  static constexpr std::uint64_t kFileBytes = std::uint64_t{64} << 20U;

  // `batch_bytes`: what is parked together takes at least this much in memory.
  Parking(io::FileSystem& files, std::string directory, std::size_t batch_bytes)
      : files_(files), directory_(std::move(directory)), batch_bytes_(batch_bytes) {}

  std::size_t batch_bytes() const { return batch_bytes_; }

  // Errors: kIo; nothing is parked then.
  Result<ParkedPtr> park(const event::EventBatch& events) EXCLUDES(mutex_);
  // Of all files that are there now.
  std::uint64_t size_bytes() const { return *size_bytes_; }

 private:
  io::FileSystem& files_;
  const std::string directory_;
  const std::size_t batch_bytes_;
  const std::shared_ptr<std::atomic<std::uint64_t>> size_bytes_ =
      std::make_shared<std::atomic<std::uint64_t>>(0);
  base::Mutex mutex_;
  std::uint64_t next_number_ GUARDED_BY(mutex_) = 0;
  // What its batches keep alive; the next one begins another when it is gone or full.
  std::weak_ptr<ParkingFile> file_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::storage
