// For tests: a Source over batches in memory.
#pragma once

#include <atomic>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "data/event/event_batch.h"
#include "query/execution/operator.h"

namespace lynxdb::query::testing {

// Thread-safe. Numbers the batches in the order given.
class BatchSource final : public Source {
 public:
  explicit BatchSource(std::vector<event::EventBatch> batches) : batches_(std::move(batches)) {}

  Result<std::optional<event::EventBatch>> next() override {
    const std::size_t at = next_++;
    if (at >= batches_.size()) return std::optional<event::EventBatch>();
    std::optional batch(batches_[at]);
    batch->set_sequence(at);
    return batch;
  }
  Progress progress() const override { return {}; }

 private:
  const std::vector<event::EventBatch> batches_;
  std::atomic<std::size_t> next_{0};
};

}  // namespace lynxdb::query::testing
