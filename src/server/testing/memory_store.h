// A store in memory, for tests of the server: everything that the interfaces promise, without disk.
#pragma once

#include "server/metrics/store_status.h"
#include "services/queries/testing/memory_events.h"

namespace lynxdb::server::testing {

// Thread-safe.
class MemoryStore final : public queries::testing::MemoryEvents, public StoreMonitor {
 public:
  StoreStatus status() const override;
  Health health() const override;
  void write_metrics(metrics::MetricsText& out) const override;
};

}  // namespace lynxdb::server::testing
