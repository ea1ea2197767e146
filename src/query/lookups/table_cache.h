// Keeps what was built from stored tables, so that live tails, alert rules and dashboards do not
// load them for every query. Keys contain a table's version, so an entry is never stale.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "platform/base/lru.h"
#include "platform/base/mutex.h"

namespace lynxdb::lookups {

// Thread-safe. At its capacity it evicts the least recently used entry.
class TableCache {
 public:
  // Shared by the node's own queries and the fragments that it runs for others.
  static TableCache& of_process();

  void set_capacity(std::size_t bytes) EXCLUDES(mutex_);
  std::size_t bytes() EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    return entries_.cost();
  }
  // Null if there is none. The key determines the type.
  template <typename T>
  std::shared_ptr<const T> find(const std::string& key) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    const auto* value = entries_.use(key);
    return value == nullptr ? nullptr : std::static_pointer_cast<const T>(*value);
  }
  void add(const std::string& key, std::shared_ptr<const void> value, std::size_t bytes)
      EXCLUDES(mutex_);

 private:
  using Entries = base::Lru<std::string, std::shared_ptr<const void>>;

  base::Mutex mutex_;
  std::size_t capacity_bytes_ GUARDED_BY(mutex_) = 0;
  Entries entries_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::lookups
