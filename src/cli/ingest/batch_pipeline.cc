#include "cli/ingest/batch_pipeline.h"

#include <algorithm>
#include <chrono>

#include "platform/base/check.h"

namespace lynxdb::cli {

void BatchPipeline::begin_input(client::Headers labels, BatchSender::BatchId batch_id) {
  LYNXDB_CHECK(flights_.empty());
  sender_options_.labels = std::move(labels);
  batch_id_ = std::move(batch_id);
}

std::unique_ptr<BatchPipeline::Lane> BatchPipeline::take_lane() {
  if (!idle_) idle_ = std::make_unique<Lane>(client_options_, sender_options_);
  idle_->sender.set_labels(sender_options_.labels);
  idle_->sender.set_batch_id(batch_id_);
  return std::move(idle_);
}

void BatchPipeline::push(LineBatch batch) {
  LYNXDB_CHECK(!is_full());
  const Turn turn = flights_.empty() ? Turn() : flights_.back().committed;
  std::promise<bool> committed;
  Flight& flight = flights_.emplace_back(
      Flight{std::move(batch), take_lane(), {}, committed.get_future().share()});
  flight.attempt = std::async(std::launch::async,
                              [this, &flight, turn, committed = std::move(committed)]() mutable {
                                std::optional<BatchSender::Attempt> first = attempt(flight, turn);
                                committed.set_value(first && first->is_committed);
                                return first;
                              });
}

std::optional<BatchSender::Attempt> BatchPipeline::attempt(Flight& flight, const Turn& turn) {
  // The server should not keep half a request for long.
  const std::chrono::milliseconds hold_max(turn.valid() ? 3'000 : 0);
  const auto has_turn = [&](std::chrono::milliseconds within) {
    return !turn.valid() || (turn.wait_for(within) == std::future_status::ready && turn.get());
  };
  bool is_held_back = false;
  const auto may_complete = [&] {
    is_held_back = !has_turn(hold_max);
    const base::MutexLock lock(mutex_);
    return !is_held_back && !stopped_;
  };
  BatchSender::Attempt first = flight.lane->sender.attempt(flight.batch, may_complete, hold_max);
  if (is_held_back || !has_turn({})) return std::nullopt;
  return first;
}

Result<BatchSender::Outcome> BatchPipeline::pop() {
  LYNXDB_CHECK(!flights_.empty());
  Flight& flight = flights_.front();
  std::optional<BatchSender::Attempt> first;
  if (flight.lane) {
    idle_.reset();  // The server may have room for only one connection.
    first = flight.attempt.get();
    if (first && first->is_committed)
      singles_left_ -= std::min<std::size_t>(singles_left_, 1);
    else
      fall_back();
  } else {
    flight.lane = take_lane();
  }
  Result<BatchSender::Outcome> outcome = finish(flight, std::move(first));
  idle_ = std::move(flight.lane);
  flights_.pop_front();
  return outcome;
}

void BatchPipeline::fall_back() {
  constexpr std::size_t kSinglesMax = 1024;
  if (singles_left_ == 0) singles_next_ = std::min(2 * singles_next_, kSinglesMax);
  singles_left_ = singles_next_;
  if (flights_.size() < 2) return;
  Flight& next = flights_.back();
  next.lane->client.cancel();
  next.attempt.wait();
  next.lane.reset();
}

Result<BatchSender::Outcome> BatchPipeline::finish(Flight& flight,
                                                   std::optional<BatchSender::Attempt> first) {
  BatchSender& sender = flight.lane->sender;
  {
    const base::MutexLock lock(mutex_);
    retrying_ = &sender;
    if (stopped_) sender.stop();
  }
  const std::uint64_t retries_before = sender.retries();
  Result<BatchSender::Outcome> outcome = sender.send(flight.batch, std::move(first));
  retries_ += sender.retries() - retries_before;
  refusal_ = sender.refusal();
  const base::MutexLock lock(mutex_);
  retrying_ = nullptr;
  return outcome;
}

void BatchPipeline::stop() {
  const base::MutexLock lock(mutex_);
  stopped_ = true;
  if (retrying_ != nullptr) retrying_->stop();
}

}  // namespace lynxdb::cli
