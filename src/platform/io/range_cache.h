// Reads ranges of objects through memory and a local disk. Objects never change, so what was
// fetched once stays right. It fetches and keeps about what was asked for: whole pages of 4 KB,
// joined as in byte_ranges.h. block_index.h says what is evicted.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/io/disk_space.h"
#include "platform/io/object_store.h"

namespace lynxdb::io {

class BlockFiles;
class MemoryBlocks;
class RangeFlights;

// The disk usage at which a node refuses writes, and below which it accepts them again. A cache
// gives way so that it neither causes nor prolongs a refusal.
struct DiskCeiling {
  std::function<Result<DiskSpace>()> measure{};  // If empty, there is no ceiling.
  std::uint64_t high_percent = 100;
  std::uint64_t resume_percent = 100;
};

struct RangeCacheStats {
  std::uint64_t memory_hits = 0;  // In blocks.
  std::uint64_t disk_hits = 0;
  std::uint64_t misses = 0;
  std::uint64_t damaged = 0;  // Files that were not what had been written.
  std::uint64_t memory_bytes = 0;
  std::uint64_t disk_bytes = 0;
  std::uint64_t disk_index_bytes = 0;  // In memory.
};

// Thread-safe. A reader that needs bytes which another one is fetching waits for them. A call sends
// its requests in parallel, and never waits for a thread pool.
class RangeCache {
 public:
  static constexpr std::uint64_t kPageBytes = 4096;
  // A block in memory does not cross a multiple of this.
  static constexpr std::uint64_t kBlockBytes = 256U << 10U;

  static constexpr std::uint64_t kIndexBytesPerFile = 200;

  struct Limits {
    std::uint64_t memory_bytes = 64U << 20U;
    std::uint64_t disk_bytes = 1U << 30U;  // storage.segment_cache_size
    std::size_t disk_files = 250'000;
  };

  struct Object {
    std::string_view key;
    std::uint64_t size_bytes = 0;
  };

  // Is told what one call does. requested() and received() may come from several threads at once;
  // the others come from the caller's.
  class Observer {
   public:
    virtual ~Observer() = default;
    // Tells scans apart: a block counts as reused only when another one reads it.
    virtual std::uint64_t reader() const { return 0; }
    // A block that took no request of this call.
    virtual void found(std::string_view key, std::uint64_t offset) = 0;
    virtual void requested(std::string_view key, ByteRange range) = 0;
    virtual void received(std::uint64_t bytes) = 0;
    virtual void set_waiting(bool is_waiting) = 0;  // For the store.
  };

  // `directory` belongs to the cache alone. `file_system` and `store` must outlive it.
  // Errors: kIo.
  static Result<std::unique_ptr<RangeCache>> open(FileSystem& file_system, std::string directory,
                                                  ObjectStore& store, Limits limits);
  ~RangeCache();

  // Asked before something is fetched: why that would be in vain. Set before the first read.
  void set_refusal(std::function<std::optional<Error>()> refusal);

  // See BlockFiles.
  void set_disk_ceiling(DiskCeiling ceiling);
  void trim_disk();
  std::string disk_failure() const;
  // Whether files of an earlier run are still being taken over. Until then, keys() is incomplete.
  bool is_loading() const;

  // Exactly the bytes of each range. Errors: those of ObjectStore::get; kInvalidArgument for a
  // range outside the object.
  Result<std::vector<std::string>> read_many(Object object, std::span<const ByteRange> ranges,
                                             Observer* observer = nullptr);

  // Brings in the parts of `ranges` that are neither here nor on their way.
  // Errors: those of ObjectStore::get.
  Result<> fetch(Object object, std::span<const ByteRange> ranges, Observer* observer = nullptr);
  // How much that would ask for now.
  std::uint64_t missing_bytes(Object object, std::span<const ByteRange> ranges) const;
  // For a reader that will soon need these ranges: what is here of them is kept as long as if it
  // had just been fetched. This does not count as a use.
  void refresh(Object object, std::span<const ByteRange> ranges);
  // The size of the tier in which the bytes of a long scan wait between fetch() and read().
  std::uint64_t buffer_bytes() const;

  // An object that was removed.
  void forget(std::string_view key);
  // Advances the cache's own time by `elapsed`, and frees the memory of blocks that have been
  // unused for longer than `ttl`. Those that are not on disk stay.
  void expire(std::chrono::nanoseconds elapsed, std::chrono::nanoseconds ttl);
  // The objects of which it holds any block.
  std::set<std::string> keys() const;

  RangeCacheStats stats() const;
  const Limits& limits() const { return limits_; }

 private:
  class Read;

  RangeCache(std::unique_ptr<BlockFiles> files, ObjectStore& store, Limits limits);

  const Limits limits_;
  const std::unique_ptr<BlockFiles> files_;
  const std::unique_ptr<MemoryBlocks> memory_;
  const std::unique_ptr<RangeFlights> flights_;
  std::atomic<std::uint64_t> memory_hits_{0};
  std::atomic<std::uint64_t> disk_hits_{0};
};

}  // namespace lynxdb::io
