// The partial aggregates that queries computed from single segments. Segments never change, so
// entries never go stale: those of removed segments are only dropped to free their memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/lru.h"
#include "platform/base/mutex.h"

namespace lynxdb::query {

struct SegmentResult {
  static constexpr std::size_t kBytesMax = std::size_t{1} << 20U;

  std::vector<std::string> groups{};  // Blocks of encode_groups().
  std::vector<std::string> hints{};
  std::vector<std::string> fields{};  // Those of the query that the segment has.
  bool is_too_large = false;          // The groups exceed kBytesMax, so the segment is scanned.
};
using SegmentResultPtr = std::shared_ptr<const SegmentResult>;

// Thread-safe. Evicts the least recently used entries. Keys are compared in full, so that no hash
// collision can mix up the results of two callers.
class ResultCache {
 public:
  struct Stats {
    std::uint64_t capacity_bytes = 0;
    std::uint64_t bytes = 0;  // With keys and overhead.
    std::uint64_t entries = 0;
    std::uint64_t hits = 0;
    std::uint64_t misses = 0;
    std::uint64_t evictions = 0;
  };
  struct Lookup {
    bool is_repeated = false;               // The query was looked up before.
    std::vector<SegmentResultPtr> results;  // One per segment; null if there is none.
  };

  // 0, the initial capacity, turns the cache off.
  void set_capacity(std::size_t bytes) EXCLUDES(mutex_);
  Lookup find(const std::string& query, const std::vector<std::string>& segments) EXCLUDES(mutex_);
  // Does nothing if the query has been evicted since find(). `segment_id` is for forget().
  void store(const std::string& query, std::string_view segment, SegmentResultPtr result,
             std::optional<std::uint64_t> segment_id = {}) EXCLUDES(mutex_);
  // Drops the results of these segments. Visits every entry.
  void forget(const std::set<std::uint64_t>& segment_ids) EXCLUDES(mutex_);
  // Returns the statistics from before.
  Stats clear() EXCLUDES(mutex_);
  Stats stats() const EXCLUDES(mutex_);

 private:
  // A query, whose long text is stored once, or the result of a query's id and a segment.
  struct Item {
    std::uint64_t query_id = 0;
    SegmentResultPtr result{};
    std::optional<std::uint64_t> segment_id{};
  };
  using Items = base::Lru<std::string, Item, std::hash<std::string>>;

  void insert(std::string key, Item item) REQUIRES(mutex_);
  void evict() REQUIRES(mutex_);

  mutable base::Mutex mutex_;
  Items items_ GUARDED_BY(mutex_);
  std::uint64_t last_query_id_ GUARDED_BY(mutex_) = 0;
  Stats stats_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::query
