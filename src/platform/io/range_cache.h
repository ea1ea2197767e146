// Reads ranges of objects through memory and a local disk: objects never change, so that what was
// fetched once stays right. Cached are aligned blocks, whatever ranges readers join.
#pragma once

#include <chrono>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/io/block_files.h"
#include "platform/io/object_store.h"

namespace lynxdb::io {

struct RangeCacheStats {
  std::uint64_t memory_hits = 0;  // In blocks.
  std::uint64_t disk_hits = 0;
  std::uint64_t misses = 0;
  std::uint64_t damaged = 0;  // Blocks on disk that were not what had been written.
  std::uint64_t memory_bytes = 0;
  std::uint64_t disk_bytes = 0;
};

// Thread-safe. Who misses a block that another thread is fetching waits for it.
class RangeCache {
 public:
  // A request to S3 costs as long as some 100 KB take; the smaller a block, the less is fetched in
  // vain.
  static constexpr std::uint64_t kBlockBytes = 256U << 10U;

  struct Limits {
    std::uint64_t memory_bytes = 64U << 20U;
    std::uint64_t disk_bytes = 1U << 30U;  // storage.segment_cache_size
  };

  struct Object {
    std::string_view key;
    std::uint64_t size_bytes = 0;
  };

  // Is told what one call does, on the caller's thread.
  class Observer {
   public:
    virtual ~Observer() = default;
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

  // Asked before something is fetched: why that would be in vain. Set before the first read.
  void set_refusal(std::function<std::optional<Error>()> refusal) { refusal_ = std::move(refusal); }

  // See BlockFiles.
  void set_disk_ceiling(DiskCeiling ceiling) { files_->set_ceiling(std::move(ceiling)); }
  void trim_disk() { files_->trim(); }
  std::string disk_failure() const { return files_->measure_failure(); }

  // Exactly the bytes of `range`, which lies within the object's `object_bytes`. Blocks that are
  // missing side by side are fetched with one request. Errors: those of ObjectStore::get;
  // kInvalidArgument for a range outside.
  Result<std::string> read(std::string_view key, std::uint64_t object_bytes, ByteRange range,
                           Observer* observer = nullptr);

  // Brings in the blocks of `ranges` that are neither here nor on their way; those that lie near
  // each other with one request. Errors: those of ObjectStore::get.
  Result<> fetch(Object object, std::span<const ByteRange> ranges, Observer* observer = nullptr)
      EXCLUDES(mutex_);
  // What that would ask for now.
  std::uint64_t missing_bytes(Object object, std::span<const ByteRange> ranges) const
      EXCLUDES(mutex_);

  // A fresh object, so that its first reader need not fetch it. Best effort. `bytes` is all of it.
  void add(std::string_view key, std::string_view bytes);
  // An object that was removed.
  void forget(std::string_view key) EXCLUDES(mutex_);
  // Advances the cache's own time by `elapsed`, and frees the memory of blocks that have been
  // unused for longer than `ttl`. Those that are not on disk stay.
  void expire(std::chrono::nanoseconds elapsed, std::chrono::nanoseconds ttl) EXCLUDES(mutex_);
  // The objects of which it holds any block.
  std::set<std::string> keys() const EXCLUDES(mutex_);

  RangeCacheStats stats() const EXCLUDES(mutex_);
  const Limits& limits() const { return limits_; }

 private:
  using Block = std::shared_ptr<const std::string>;
  struct Cached {
    Block block;
    std::list<BlockId>::iterator use;
    std::chrono::nanoseconds used_at;
  };

  // One request for blocks side by side. What changes is under the mutex until it `has_ended`.
  struct Flight {
    std::string key;
    ByteRange range;
    bool has_ended = false;
    bool is_forgotten = false;
    // Neither: who sent it gave up, and who still wants the blocks asks again.
    std::vector<Block> blocks{};
    std::optional<Error> error{};
    base::CondVar ended{};
  };
  using FlightPtr = std::shared_ptr<Flight>;

  RangeCache(std::unique_ptr<BlockFiles> files, ObjectStore& store, Limits limits);

  // From memory or disk; null when it must be fetched. One of another size is of another object
  // that had this key: all of that one is forgotten.
  Block find(const BlockId& id, std::uint64_t size) EXCLUDES(mutex_);
  Block find_any(const BlockId& id) EXCLUDES(mutex_);
  void keep(const BlockId& id, Block block) REQUIRES(mutex_);
  void drop(std::map<BlockId, Cached>::iterator cached) REQUIRES(mutex_);

  bool is_missing(const BlockId& id) const REQUIRES(mutex_);
  std::vector<ByteRange> requests_for(Object object, std::span<const ByteRange> ranges) const
      REQUIRES(mutex_);
  // Some blocks from `offset` on, of those up to `end`; or none, and then it is to be tried again.
  Result<std::vector<Block>> bring(Object object, std::uint64_t offset, std::uint64_t end,
                                   Observer* observer) EXCLUDES(mutex_);
  FlightPtr announce(std::string_view key, ByteRange range) REQUIRES(mutex_);
  Result<> send(Flight& flight, Observer* observer) EXCLUDES(mutex_);
  Result<> await(Flight& flight) EXCLUDES(mutex_);
  void land(Flight& flight, std::string_view bytes) EXCLUDES(mutex_);
  void give_up(Flight& flight, std::optional<Error> error) EXCLUDES(mutex_);
  void withdraw(const Flight& flight) REQUIRES(mutex_);

  const std::unique_ptr<BlockFiles> files_;
  ObjectStore& store_;
  const Limits limits_;
  std::function<std::optional<Error>()> refusal_ = [] { return std::nullopt; };
  mutable base::Mutex mutex_;
  std::map<BlockId, Cached> blocks_ GUARDED_BY(mutex_);
  std::map<BlockId, FlightPtr> flights_ GUARDED_BY(mutex_);  // By each of their blocks.
  std::list<BlockId> uses_ GUARDED_BY(mutex_);               // The most recent first.
  std::chrono::nanoseconds now_ GUARDED_BY(mutex_){};
  RangeCacheStats stats_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::io
