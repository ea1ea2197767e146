#include "query/lookups/table_cache.h"

#include <utility>

namespace lynxdb::lookups {

TableCache& TableCache::of_process() {
  static TableCache cache;
  return cache;
}

void TableCache::set_capacity(std::size_t bytes) {
  const base::MutexLock lock(mutex_);
  capacity_bytes_ = bytes;
  evict();
}

std::shared_ptr<const void> TableCache::find_any(const std::string& key) {
  const base::MutexLock lock(mutex_);
  const auto found = by_key_.find(key);
  if (found == by_key_.end()) return nullptr;
  entries_.splice(entries_.begin(), entries_, found->second);
  return found->second->value;
}

void TableCache::add(const std::string& key, std::shared_ptr<const void> value, std::size_t bytes) {
  bytes += 2 * (key.size() + sizeof(Entry));
  const base::MutexLock lock(mutex_);
  if (bytes > capacity_bytes_ || by_key_.contains(key)) return;
  entries_.push_front({key, std::move(value), bytes});
  by_key_[key] = entries_.begin();
  used_bytes_ += bytes;
  evict();
}

void TableCache::evict() {
  while (used_bytes_ > capacity_bytes_) {
    used_bytes_ -= entries_.back().bytes;
    by_key_.erase(entries_.back().key);
    entries_.pop_back();
  }
}

}  // namespace lynxdb::lookups
