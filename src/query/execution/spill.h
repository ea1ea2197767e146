// Temporary disk space for queries that outgrow their memory: append batches, read them back.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "platform/io/file.h"
#include "query/execution/execution.h"

namespace lynxdb::query {

// Where spill files live and how much they may take together. Thread-safe. Files are unlinked as
// soon as they are made, so that a killed process leaves nothing.
class SpillSpace {
 public:
  // `directory` is created on first use (and nothing is when no query spills).
  SpillSpace(std::string directory, std::uint64_t bytes_max);
  ~SpillSpace();

  std::uint64_t bytes_max() const { return bytes_max_; }
  std::uint64_t used_bytes() const { return used_bytes_.load(std::memory_order_relaxed); }
  std::uint64_t spilled_bytes() const {
    return total_bytes_.load(std::memory_order_relaxed);
  }  // Ever.

 private:
  friend class SpillFile;
  Result<> reserve(std::uint64_t bytes);  // kOutOfBudget names the limit.
  void release(std::uint64_t bytes);

  const std::string directory_;
  const std::uint64_t bytes_max_;
  std::atomic<std::uint64_t> used_bytes_{0};
  std::atomic<std::uint64_t> total_bytes_{0};
};

// One temporary file of checksummed blocks: written once, then read from the start (any number of
// times). Belongs to one thread. Its space is given back on destruction.
class SpillFile {
 public:
  static Result<std::unique_ptr<SpillFile>> create(SpillSpace& space);
  ~SpillFile();

  Result<> append(const event::EventBatch& batch);  // Keeps sequence, named and ordered flags.
  Result<> append_bytes(std::string_view block);
  Result<> finish();  // Ends writing; reading starts.
  Result<std::optional<event::EventBatch>> next();
  Result<std::optional<std::string>> next_bytes();  // kCorruption when a block is damaged.
  Result<> rewind();
  std::uint64_t size_bytes() const { return size_bytes_; }

 private:
  explicit SpillFile(SpillSpace& space) : space_(space) {}
  // Takes `bytes` from where the last call ended. Fewer are there only in a damaged file.
  Result<std::string> take(std::uint64_t bytes);
  Result<> fill();
  std::uint64_t unread() const { return size_bytes_ - read_end_ + window_.size() - window_used_; }

  SpillSpace& space_;
  std::uint64_t size_bytes_ = 0;
  std::unique_ptr<io::File> file_;
  bool reading_ = false;
  std::size_t plain_blocks_ = 0;  // That are written before compression is tried again.
  std::string pending_;           // Written, not yet in the file.
  std::uint64_t read_end_ = 0;    // The offset of the byte after window_.
  std::string window_;            // Read ahead.
  std::size_t window_used_ = 0;
};

// What a command holds in memory before it begins to spill, although the query may have more: the
// rest is for what cannot spill. All of the query's memory where temporary files have less room.
std::size_t resident_bytes_max(const Execution& execution);
// Resizes `memory` to the `bytes` of so many groups, unless these should go to disk. A few large
// groups would gain little there, and may take all of the query's memory.
bool hold_groups(std::size_t groups, std::size_t bytes, base::MemoryReservation& memory,
                 const Execution& execution);

// Writes rows in blocks of about `block_bytes`, so that a merge of many runs holds little.
Result<> append_in_blocks(const event::EventBatch& rows, std::size_t block_bytes, SpillFile& file);

// Drops the all-null fields of events that have many, except those that the query named.
event::EventBatch without_empty_fields(const event::EventBatch& rows);

}  // namespace lynxdb::query
