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
  const Item* const known = items_.use(key);
  Lookup lookup{.is_repeated = known != nullptr, .results = {}};
  for (const std::string& segment : segments) {
    const Item* item = known ? items_.use(cached_result_key(known->query_id, segment)) : nullptr;
    lookup.results.push_back(item != nullptr ? item->result : nullptr);
    ++(item != nullptr && !item->result->is_too_large ? stats_.hits : stats_.misses);
  }
  // A query must outlive its results, which cannot be found without it.
  if (items_.use(key) == nullptr) insert(key, {.query_id = ++last_query_id_});
  evict();
  return lookup;
}

void ResultCache::store(const std::string& query, std::string_view segment, SegmentResultPtr result,
                        std::optional<std::uint64_t> segment_id) {
  const std::string key = cached_query_key(query);
  const base::MutexLock lock(mutex_);
  const Item* const known = items_.use(key);
  if (known == nullptr) return;
  std::string result_key = cached_result_key(known->query_id, segment);
  if (items_.use(result_key) == nullptr)
    insert(std::move(result_key), {.result = std::move(result), .segment_id = segment_id});
  items_.use(key);
  evict();
}

void ResultCache::forget(const std::set<std::uint64_t>& segment_ids) {
  if (segment_ids.empty()) return;
  const base::MutexLock lock(mutex_);
  for (auto next = items_.begin(); next != items_.end();) {
    const auto entry = next++;
    if (!entry->value.segment_id || !segment_ids.contains(*entry->value.segment_id)) continue;
    items_.erase(entry);
    --stats_.entries;
  }
  stats_.bytes = items_.cost();
}

ResultCache::Stats ResultCache::clear() {
  const base::MutexLock lock(mutex_);
  const Stats before = stats_;
  items_.trim(0);
  stats_.bytes = stats_.entries = 0;
  return before;
}

ResultCache::Stats ResultCache::stats() const {
  const base::MutexLock lock(mutex_);
  return stats_;
}

void ResultCache::insert(std::string key, Item item) {
  constexpr std::size_t kNodeBytes = 128;  // In the list and the table, and the shared pointer's.
  const std::size_t bytes = sizeof(Items::Entry) + kNodeBytes + key.capacity() +
                            (item.result ? heap_bytes_of(*item.result) : 0);
  if (bytes > stats_.capacity_bytes) return;
  if (item.result) ++stats_.entries;
  items_.add(std::move(key), std::move(item), bytes);
}

void ResultCache::evict() {
  while (items_.cost() > stats_.capacity_bytes) {
    if (items_.oldest()->value.result) {
      --stats_.entries;
      ++stats_.evictions;
    }
    items_.erase(items_.oldest());
  }
  stats_.bytes = items_.cost();
}

}  // namespace lynxdb::query
