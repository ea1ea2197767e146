// Events in memory that can be appended and queried, for tests.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>

#include "ingest/core/testing/memory_sink.h"
#include "services/queries/event_reader.h"

namespace lynxdb::queries::testing {

// Thread-safe. It has one partition, in which each batch takes one offset.
class MemoryEvents : public ingest::testing::MemorySink, public EventReader {
 public:
  Result<std::shared_ptr<QueryView>> view() override;

  // Events are unflushed until then. Afterwards each batch is a segment, which has no description.
  void use_segments() { has_segments_ = true; }
  // Sources hand out a batch only this long after the one before.
  void slow_down(std::chrono::milliseconds per_batch) { delay_ = per_batch; }
  // Scans without a start in time never end.
  void stall_whole_scans() { stalls_ = true; }
  // Sources that were opened and neither read to their end nor destroyed.
  int open_sources() const { return *open_sources_; }

 private:
  std::atomic<std::chrono::milliseconds> delay_{std::chrono::milliseconds(0)};
  std::atomic<bool> stalls_{false};
  std::atomic<bool> has_segments_{false};
  std::shared_ptr<std::atomic<int>> open_sources_ = std::make_shared<std::atomic<int>>(0);
};

}  // namespace lynxdb::queries::testing
