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
  entries_.trim(capacity_bytes_);
}

void TableCache::add(const std::string& key, std::shared_ptr<const void> value, std::size_t bytes) {
  bytes += 2 * (key.size() + sizeof(Entries::Entry));
  const base::MutexLock lock(mutex_);
  if (bytes > capacity_bytes_ || entries_.contains(key)) return;
  entries_.add(key, std::move(value), bytes);
  entries_.trim(capacity_bytes_);
}

}  // namespace lynxdb::lookups
