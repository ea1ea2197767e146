// Keeps what a port has read until it is stored. A batch that the store cannot take now is repeated
// under the same id, so it is neither lost nor doubled when a partition changes its leader.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "ingest/core/records.h"
#include "platform/base/backoff.h"
#include "platform/base/generated_id.h"
#include "server/sockets/event_loop.h"
#include "server/sockets/port_report.h"

namespace lynxdb::server::sockets {

// A sender that waits to hear of its batch.
class Waiter {
 public:
  virtual ~Waiter() = default;
  // Errors: the batch can never be stored.
  virtual void hear(const Result<>& stored) = 0;
};

// Belongs to the thread of its loop.
class BatchQueue {
 public:
  struct Options {
    ingest::Origin origin{};
    // Longer would lose more in a crash; shorter would make many small appends.
    std::chrono::nanoseconds linger{std::chrono::milliseconds(200)};
    std::size_t full_bytes = 16U << 20U;
  };

  // `on_room` is called when a batch has left. `ingester` must outlive the appends of its sink.
  BatchQueue(Options options, std::shared_ptr<EventLoop> loop, ingest::Ingester& ingester,
             PortReport& report, std::function<void()> on_room);

  const ingest::IngestLimits& limits() const { return limits_; }
  ingest::SourceNames source_names() const { return ingester_.source_names(); }
  std::int64_t now_ns() const { return limits_.receipt_ns(ingester_.clock().wall_ns()); }
  // The store refuses older events of the shared batch. 0: it refuses none.
  std::chrono::nanoseconds retention() const { return retention_; }

  // Who sent what is added or pushed from now on.
  void set_sender(const std::string& address, const metadata::ApiKeyPtr& key) {
    sender_.address = address;
    sender_.key = key;
  }
  // The batch that all senders share. Call added() after adding up to about 100 KB of theirs.
  ingest::Records& shared();
  void added();
  // A batch of its own, behind all that was added so far.
  void push(ingest::Records records);
  // A batch that is stored at once, beside the others. It is given up when `waiter` is gone.
  // An empty `id` is replaced by a generated one.
  void push_awaited(ingest::Records records, std::string id, std::weak_ptr<Waiter> waiter);

  // Nothing more should be read.
  bool is_full() const;
  // Nothing more should be read from a sender with this key, which has reached a quota.
  bool must_pause(const metadata::ApiKey& key) const;
  // For the last read before the port closes, when senders cannot wait any more.
  void widen();
  void flush();
  bool is_empty() const { return !open_ && in_order_.empty() && awaited_ == 0; }
  // Of which no sender will know that they were not stored.
  std::size_t unanswered_events() const;

 private:
  struct Batch {
    ingest::Records records;
    ingest::Origin origin;
    std::optional<std::weak_ptr<Waiter>> waiter{};
    // However long a quota says to wait, it may be raised at any time.
    base::Backoff backoff{std::chrono::milliseconds(50), std::chrono::seconds(1)};
    shippers::BatchSenders senders{};
    base::IdGenerator::Lease generated_id{};
  };
  using BatchPtr = std::shared_ptr<Batch>;

  BatchPtr make_batch(ingest::Records records, std::string id, shippers::BatchSenders senders = {});
  void enqueue(ingest::Records records, shippers::BatchSenders senders = {});
  void send(const BatchPtr& batch);
  void settle(const BatchPtr& batch, const ingest::RecordsOutcome& outcome);
  void count(const Batch& batch, const ingest::RecordsOutcome& outcome);
  void remove(const BatchPtr& batch);
  void flush_if_due();
  std::size_t bytes() const;

  Options options_;
  const std::shared_ptr<EventLoop> loop_;
  ingest::Ingester& ingester_;
  PortReport& report_;
  const std::function<void()> on_room_;
  ingest::IngestLimits limits_;
  std::chrono::nanoseconds retention_{0};
  std::optional<ingest::Records> open_;
  base::IdGenerator ids_;
  shippers::Sender sender_;
  shippers::BatchSenders open_senders_;
  std::size_t open_counted_ = 0;
  Instant open_until_{};
  bool has_timer_ = false;
  // Only the first is under way, so the events of a sender are stored in their order.
  std::deque<BatchPtr> in_order_;
  std::size_t awaited_ = 0;
  std::size_t batch_bytes_ = 0;
};

}  // namespace lynxdb::server::sockets
