// The memory tier of the range cache.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/io/block_index.h"

namespace lynxdb::io {

// Thread-safe.
class MemoryBlocks {
 public:
  using Object = RangeCache::Object;
  struct Piece {
    std::uint64_t offset = 0;
    std::string_view bytes;
    std::shared_ptr<const void> owner;  // Keeps `bytes` alive.
  };

  explicit MemoryBlocks(std::uint64_t bytes_max);

  // The blocks that overlap `range`, ascending.
  std::vector<Piece> read(Object object, ByteRange range, std::uint64_t reader) EXCLUDES(mutex_);
  std::vector<ByteRange> missing(Object object, const std::vector<ByteRange>& ranges) const
      EXCLUDES(mutex_);
  // See BlockIndex::refresh().
  void refresh(Object object, const std::vector<ByteRange>& ranges) EXCLUDES(mutex_);
  // Keeps the parts that it lacks. Returns the number of blocks that the bytes span.
  std::uint64_t write(Object object, std::uint64_t offset, std::string_view bytes,
                      std::uint64_t reader) EXCLUDES(mutex_);
  void forget(std::string_view key) EXCLUDES(mutex_);
  // See RangeCache::expire(). `may_drop` is called without the lock, so it can wait for a disk.
  void expire(std::chrono::nanoseconds elapsed, std::chrono::nanoseconds ttl,
              const std::function<bool(Object, ByteRange)>& may_drop) EXCLUDES(mutex_);

  std::set<std::string> keys() const EXCLUDES(mutex_);
  std::uint64_t bytes() const EXCLUDES(mutex_);

 private:
  void keep(Object object, ByteRange range, std::string_view bytes, std::uint64_t reader)
      EXCLUDES(mutex_);

  const std::uint64_t bytes_max_;
  mutable base::Mutex mutex_;
  BlockIndex index_ GUARDED_BY(mutex_);
  std::chrono::nanoseconds now_ GUARDED_BY(mutex_){};
};

}  // namespace lynxdb::io
