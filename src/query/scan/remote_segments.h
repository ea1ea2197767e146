// Segments in an object store where each request takes its time: read through a cache, and ahead.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "consensus/metadata/state.h"
#include "platform/io/range_cache.h"
#include "query/scan/fetch_pool.h"
#include "storage/segment/byte_source.h"

namespace lynxdb::scan {

// One for a node. Thread-safe; `cache` outlives it.
class RemoteSegments {
 public:
  // Requests ahead of queries, of all together.
  static constexpr std::size_t kRequestsMax = 64;

  explicit RemoteSegments(io::RangeCache& cache, std::size_t requests_max = kRequestsMax)
      : cache_(cache), pool_(requests_max) {}

  // What is read from it goes to the FetchScope of the reading thread.
  std::shared_ptr<segment::ByteSource> bytes_of(const metadata::SegmentEntry& entry);

  // How far one scan may read ahead. The bytes wait in the cache: it must hold those of many scans.
  std::uint64_t ahead_bytes_max() const;
  // The same, but less while many scans run, so that they do not evict each other's unread bytes.
  std::uint64_t ahead_bytes_share() const;
  void begin_scan() { ++scans_; }
  void end_scan() { --scans_; }

  io::RangeCache& cache() { return cache_; }
  FetchPool& pool() { return pool_; }

 private:
  io::RangeCache& cache_;
  std::atomic<std::uint64_t> scans_{0};
  FetchPool pool_;
};

}  // namespace lynxdb::scan
