#include "cli/batch_pipeline.h"

#include <utility>

#include "base/check.h"

namespace lynxdb::cli {

void BatchPipeline::begin_input(const client::Headers& labels,
                                const BatchSender::BatchId& batch_id) {
  LYNXDB_CHECK(under_way_ == 0);
  for (Lane& lane : lanes_) {
    lane.sender.set_labels(labels);
    lane.sender.set_batch_id(batch_id);
  }
}

void BatchPipeline::push(LineBatch batch) {
  LYNXDB_CHECK(!is_full());
  std::promise<bool> committed;
  BatchSender::Turn turn = std::exchange(newest_, committed.get_future().share());
  if (under_way_ == 0) turn = {};
  Lane& lane = lanes_[(oldest_ + under_way_++) % lanes_.size()];
  lane.outcome = std::async(std::launch::async, [&lane, batch = std::move(batch), turn,
                                                 committed = std::move(committed)]() mutable {
    Result<BatchSender::Outcome> outcome = lane.sender.send(batch, turn);
    committed.set_value(outcome.has_value());
    return outcome;
  });
}

Result<BatchSender::Outcome> BatchPipeline::pop() {
  LYNXDB_CHECK(under_way_ > 0);
  Lane& lane = lanes_[oldest_];
  Result<BatchSender::Outcome> outcome = lane.outcome.get();
  // Batches that go one at a time stay on one connection.
  if (--under_way_ > 0) oldest_ = (oldest_ + 1) % lanes_.size();
  if (outcome.has_value()) return outcome;
  refusal_ = lane.sender.refusal();
  if (std::exchange(under_way_, 0) > 0) {
    lanes_[oldest_].client.cancel();
    lanes_[oldest_].outcome.wait();
  }
  return outcome;
}

std::uint64_t BatchPipeline::retries() const {
  return lanes_[0].sender.retries() + lanes_[1].sender.retries();
}

void BatchPipeline::stop() {
  for (Lane& lane : lanes_) lane.sender.stop();
}

}  // namespace lynxdb::cli
