#include "server/sockets/batch_queue.h"

#include <algorithm>
#include <utility>

#include "ingest/core/control.h"
#include "platform/base/hash.h"

namespace lynxdb::server::sockets {
namespace {

constexpr std::size_t kSharedBatchBytes = 4U << 20U;
constexpr std::size_t kBytesBesideText = 200;  // What an event takes while it is stored.
// Half of the queue of the workers, which HTTP uses too.
constexpr std::size_t kAwaitedMax = 128;
constexpr std::size_t kClosingBytes = 256U << 20U;

void credit_sender(const shippers::Sender& sender, ingest::Records& records) {
  records.credit_to(sender.key == nullptr ? std::string_view() : sender.key->name);
}

std::size_t weight_of(const ingest::Records& records) {
  return records.bytes() + records.size() * kBytesBesideText;
}

}  // namespace

BatchQueue::BatchQueue(Options options, std::shared_ptr<EventLoop> loop, ingest::Ingester& ingester,
                       PortReport& report, std::function<void()> on_room)
    : options_(std::move(options)),
      loop_(std::move(loop)),
      ingester_(ingester),
      report_(report),
      on_room_(std::move(on_room)),
      limits_(ingester.limits()) {}

ingest::Records& BatchQueue::shared() {
  if (open_) return *open_;
  limits_ = ingester_.limits();
  const std::string& index = options_.origin.index;
  retention_ = limits_.retention->configured.period_of(index.empty() ? "main" : index);
  // It is no body: however small those must be, it is never too large.
  ingest::IngestLimits limits = limits_;
  limits.body_bytes_max = kClosingBytes;
  return open_.emplace(limits, source_names());
}

void BatchQueue::added() {
  if (!open_) return;
  if (open_->size() == 0) return open_.reset();
  open_senders_.extend(sender_, open_->size());
  credit_sender(sender_, *open_);
  if (open_counted_ == 0) open_until_ = std::chrono::steady_clock::now() + options_.linger;
  report_.counters().received += open_->size() - std::exchange(open_counted_, open_->size());
  report_.counters().waiting_bytes = bytes();
  if (weight_of(*open_) >= std::min(kSharedBatchBytes, options_.full_bytes)) return flush();
  if (!has_timer_) flush_if_due();
}

// While a batch is under way the next one goes on growing.
void BatchQueue::flush_if_due() {
  if (!open_ || !in_order_.empty()) return;
  const auto left = open_until_ - std::chrono::steady_clock::now();
  if (left.count() <= 0) return flush();
  if (std::exchange(has_timer_, true)) return;
  loop_->after(left, [this] {
    has_timer_ = false;
    flush_if_due();
  });
}

void BatchQueue::flush() {
  if (!open_) return;
  ingest::Records records = *std::exchange(open_, std::nullopt);
  report_.counters().received += records.size() - std::exchange(open_counted_, 0);
  enqueue(std::move(records), std::exchange(open_senders_, {}));
}

void BatchQueue::push(ingest::Records records) {
  flush();
  credit_sender(sender_, records);
  report_.counters().received += records.size();
  enqueue(std::move(records));
}

void BatchQueue::push_awaited(ingest::Records records, std::string id,
                              std::weak_ptr<Waiter> waiter) {
  report_.counters().received += records.size();
  credit_sender(sender_, records);
  const BatchPtr batch = make_batch(std::move(records), std::move(id));
  batch->waiter = std::move(waiter);
  ++awaited_;
  send(batch);
}

void BatchQueue::enqueue(ingest::Records records, shippers::BatchSenders senders) {
  if (records.size() == 0) return;
  in_order_.push_back(make_batch(std::move(records), "", std::move(senders)));
  if (in_order_.size() == 1) send(in_order_.front());
}

BatchQueue::BatchPtr BatchQueue::make_batch(ingest::Records records, std::string id,
                                            shippers::BatchSenders senders) {
  batch_bytes_ += weight_of(records);
  report_.counters().waiting_bytes = bytes();
  ingester_.counters().bytes += records.bytes();
  auto batch = std::make_shared<Batch>(Batch{std::move(records), options_.origin});
  if (id.empty()) {
    batch->generated_id = ids_.next();
    id = *batch->generated_id;
  } else {
    batch->origin.wire_crc = base::crc32c(id);  // The id is a hash of what was sent.
  }
  batch->origin.batch_id = std::move(id);
  batch->senders = std::move(senders);
  batch->senders.extend(sender_, batch->records.size());
  return batch;
}

// The store may answer when the port is gone; what is posted then never runs.
void BatchQueue::send(const BatchPtr& batch) {
  if (batch->waiter && batch->waiter->expired()) return remove(batch);
  ++ingester_.counters().requests;
  const auto done = [this, batch, weak = std::weak_ptr(loop_)](const ingest::RecordsOutcome& told) {
    if (const auto loop = weak.lock()) loop->post([this, batch, told] { settle(batch, told); });
  };
  ingester_.run_soon([&ingester = ingester_, batch, done] {
    ingest::store_records(ingester, batch->records, batch->origin, done);
  });
}

void BatchQueue::settle(const BatchPtr& batch, const ingest::RecordsOutcome& outcome) {
  report_.track(batch->senders, batch->origin.index, outcome);
  const std::optional<ingest::Refusal>& refusal = outcome.refusal;
  if (refusal && ingest::is_for_now(refusal->reason)) {
    report_.warn(PortReport::Topic::kStore,
                 Error(refusal->error).in("events are waiting to be stored"));
    loop_->after(batch->backoff.next(), [this, batch] { send(batch); });
    return;
  }
  count(*batch, outcome);
  if (const auto waiter = batch->waiter ? batch->waiter->lock() : nullptr) {
    // An id is made of what was sent: under it the same is stored, read with other limits.
    const bool is_stored = !refusal || refusal->reason == ingest::Reason::kBatchConflict;
    waiter->hear(is_stored ? Result<>() : refusal->error);
  }
  remove(batch);
}

void BatchQueue::count(const Batch& batch, const ingest::RecordsOutcome& outcome) {
  PortCounters& counters = report_.counters();
  if (outcome.refusal) {
    counters.refused += batch.records.size();
    report_.warn(PortReport::Topic::kEvent, Error(outcome.refusal->error).in("refused a batch"));
    return;
  }
  counters.stored += outcome.stored;
  counters.refused += outcome.refused;
  if (outcome.first_refused)
    report_.warn(PortReport::Topic::kEvent,
                 {ErrorCode::kInvalidArgument, "refused: " + outcome.first_refused->message});
}

void BatchQueue::remove(const BatchPtr& batch) {
  batch_bytes_ -= weight_of(batch->records);
  if (batch->waiter) {
    --awaited_;
  } else {
    in_order_.pop_front();
    if (!in_order_.empty()) send(in_order_.front());
    flush_if_due();
  }
  report_.counters().waiting_bytes = bytes();
  on_room_();
}

std::size_t BatchQueue::bytes() const { return batch_bytes_ + (open_ ? weight_of(*open_) : 0); }

bool BatchQueue::is_full() const {
  return bytes() >= options_.full_bytes || awaited_ >= kAwaitedMax;
}

bool BatchQueue::must_pause(const metadata::ApiKey& key) const {
  return ingester_.control() != nullptr && ingester_.control()->must_pause(key.name);
}

void BatchQueue::widen() { options_.full_bytes = std::max(options_.full_bytes, kClosingBytes); }

std::size_t BatchQueue::unanswered_events() const {
  std::size_t events = open_ ? open_->size() : 0;
  for (const BatchPtr& batch : in_order_) events += batch->records.size();
  return events;
}

}  // namespace lynxdb::server::sockets
