#include "server/testing/memory_store.h"

#include <algorithm>
#include <map>

namespace lynxdb::server::testing {

using event::EventBatch;
using ingest::testing::index_of;

StoreStatus MemoryStore::status() const {
  StoreStatus status;
  status.retention = "7d";
  std::map<std::string, IndexStatus> indexes;
  for (const EventBatch& batch : batches()) {
    IndexStatus& index = indexes[index_of(batch, 0)];
    index.name = index_of(batch, 0);
    index.events += batch.rows();
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      const std::int64_t ns = (*batch.find(event::kTime))->view(row).as_int();
      index.first_ns = std::min(index.first_ns.value_or(ns), ns);
      index.last_ns = std::max(index.last_ns.value_or(ns), ns);
    }
    status.events += batch.rows();
  }
  status.memtable_events = status.events;
  for (auto& [name, index] : indexes) status.indexes.push_back(std::move(index));
  return status;
}

Health MemoryStore::health() const {
  const std::optional<Error> failure = this->failure();
  if (!failure) return {};
  const bool may_retry = failure->code == ErrorCode::kOverloaded;
  return {may_retry ? HealthState::kDegraded : HealthState::kUnhealthy, failure->message};
}

void MemoryStore::write_metrics(metrics::MetricsText& out) const {
  out.gauge("memory_store_events", "Events of the store in memory.", events());
}

}  // namespace lynxdb::server::testing
