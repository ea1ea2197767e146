#include "query/engine/cache/result_cache.h"

#include <fmt/format.h>

#include <utility>

namespace lynxdb::query {
namespace {

std::string cached_query_key(std::string_view query) { return fmt::format("q{}", query); }

std::string cached_result_key(std::uint64_t query_id, std::string_view segment) {
  return fmt::format("{} {}", query_id, segment);
}

std::size_t heap_bytes_of(const SegmentResult& result) {
  std::size_t bytes = sizeof(result);
  for (const auto* texts : {&result.groups, &result.hints, &result.fields})
    for (const std::string& text : *texts) bytes += sizeof(std::string) + text.capacity();
  return bytes;
}

}  // namespace

void ResultCache::set_capacity(std::size_t bytes) {
  const base::MutexLock lock(mutex_);
  stats_.capacity_bytes = bytes;
  evict();
}

ResultCache::Lookup ResultCache::find(const std::string& query,
                                      const std::vector<std::string>& segments) {
  const std::string key = cached_query_key(query);
  const base::MutexLock lock(mutex_);
  const Item* const known = touch(key);
  Lookup lookup{.is_repeated = known != nullptr, .results = {}};
  for (const std::string& segment : segments) {
    const Item* item = known ? touch(cached_result_key(known->query_id, segment)) : nullptr;
    lookup.results.push_back(item != nullptr ? item->result : nullptr);
    ++(item != nullptr && !item->result->is_too_large ? stats_.hits : stats_.misses);
  }
  // A query must outlive its results, which cannot be found without it.
  if (touch(key) == nullptr) insert({.key = key, .query_id = ++last_query_id_});
  evict();
  return lookup;
}

void ResultCache::store(const std::string& query, std::string_view segment,
                        SegmentResultPtr result) {
  const std::string key = cached_query_key(query);
  const base::MutexLock lock(mutex_);
  const Item* const known = touch(key);
  if (known == nullptr) return;
  std::string result_key = cached_result_key(known->query_id, segment);
  if (touch(result_key) == nullptr)
    insert({.key = std::move(result_key), .result = std::move(result)});
  touch(key);
  evict();
}

ResultCache::Stats ResultCache::clear() {
  const base::MutexLock lock(mutex_);
  const Stats before = stats_;
  by_key_.clear();
  items_.clear();
  stats_.bytes = stats_.entries = 0;
  return before;
}

ResultCache::Stats ResultCache::stats() const {
  const base::MutexLock lock(mutex_);
  return stats_;
}

const ResultCache::Item* ResultCache::touch(const std::string& key) {
  const auto found = by_key_.find(key);
  if (found == by_key_.end()) return nullptr;
  items_.splice(items_.begin(), items_, found->second);
  return &items_.front();
}

void ResultCache::insert(Item item) {
  constexpr std::size_t kNodeBytes = 128;  // In the list and the table, and the shared pointer's.
  item.bytes = sizeof(Item) + kNodeBytes + item.key.capacity() +
               (item.result ? heap_bytes_of(*item.result) : 0);
  if (item.bytes > stats_.capacity_bytes) return;
  stats_.bytes += item.bytes;
  if (item.result) ++stats_.entries;
  items_.push_front(std::move(item));
  by_key_.emplace(items_.front().key, items_.begin());
}

void ResultCache::evict() {
  while (stats_.bytes > stats_.capacity_bytes) {
    const Item& oldest = items_.back();
    stats_.bytes -= oldest.bytes;
    if (oldest.result) {
      --stats_.entries;
      ++stats_.evictions;
    }
    by_key_.erase(oldest.key);
    items_.pop_back();
  }
}

}  // namespace lynxdb::query
