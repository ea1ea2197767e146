// A store in memory, for tests of the server: everything that the interfaces promise, without disk.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>

#include "ingest/core/testing/memory_sink.h"
#include "server/metrics/store_status.h"
#include "server/query/event_reader.h"

namespace lynxdb::server::testing {

// Thread-safe.
class MemoryStore final : public ingest::testing::MemorySink,
                          public EventReader,
                          public StoreMonitor {
 public:
  Result<std::shared_ptr<QueryView>> view() override;
  StoreStatus status() const override;
  Health health() const override;
  void write_metrics(MetricsText& out) const override;

  // Sources hand out a batch only this long after the one before.
  void slow_down(std::chrono::milliseconds per_batch) { delay_ = per_batch; }
  // Scans without a start in time never end.
  void stall_whole_scans() { stalls_ = true; }
  // Sources that were opened and neither read to their end nor destroyed.
  int open_sources() const { return *open_sources_; }

 private:
  std::atomic<std::chrono::milliseconds> delay_{std::chrono::milliseconds(0)};
  std::atomic<bool> stalls_{false};
  std::shared_ptr<std::atomic<int>> open_sources_ = std::make_shared<std::atomic<int>>(0);
};

}  // namespace lynxdb::server::testing
