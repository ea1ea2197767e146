// Connects a store to the node's retention manager.
#pragma once

#include <algorithm>
#include <functional>

#include "services/indexes/retention_manager.h"
#include "storage/store/store.h"

namespace lynxdb::node {

// `manager` must outlive the store.
inline void use_retention(storage::StoreOptions& options, indexes::RetentionManager& manager) {
  options.current_retention = [&manager] { return manager.policy(); };
  options.current_time = [&manager] { return manager.now(); };
  options.on_deletion = std::bind_front(&indexes::RetentionManager::note_deletion, &manager);
}

// Call before the store accepts events. It must outlive the manager's stop().
inline void detect_new_store(const storage::Store& store, indexes::RetentionManager& manager) {
  const auto has_events = [&store, &manager] {
    const auto is_used = [](const storage::PartitionStatus& each) { return each.log_end > 0; };
    return !manager.state()->segments.empty() || std::ranges::any_of(store.partitions(), is_used);
  };
  if (!has_events()) manager.mark_new_store();
  manager.watch_store(has_events);
}

}  // namespace lynxdb::node
