#include "query/engine/run/parallel.h"

#include <atomic>
#include <map>
#include <thread>
#include <utility>

#include "platform/base/mutex.h"
#include "platform/base/signal_stack.h"
#include "query/engine/operators/operators.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/rows/pieces.h"
#include "query/execution/allocation_meter.h"
#include "query/execution/cpu_turns.h"
#include "query/execution/scan_memory.h"

namespace lynxdb::query {
namespace {

// One worker's step: the next batch behind the transforms (maybe empty), nullopt at the end.
Result<std::optional<EventBatch>> next_transformed(Source& source,
                                                   const std::vector<TransformPtr>& transforms,
                                                   Execution& execution) {
  TRY(execution.cancellation.check());
  std::optional<EventBatch> batch = TRY(unmetered([&] { return source.next(); }));
  if (!batch) return std::optional<EventBatch>();
  const std::uint64_t sequence = batch->sequence();
  const std::uint64_t next_sequence = batch->next_sequence();
  EventBatch rows = transforms.empty()
                        ? *std::move(batch)
                        : TRY(apply_within(transforms, *std::move(batch), execution));
  rows.set_sequence(sequence, next_sequence);
  return std::optional<EventBatch>(std::move(rows));
}

// The same as a step of its own: what follows may wait for others.
Result<std::optional<EventBatch>> next_in_turn(Source& source,
                                               const std::vector<TransformPtr>& transforms,
                                               Execution& execution) {
  const TurnScope turn(execution.cpu);
  return next_transformed(source, transforms, execution);
}

// Everything in the caller's thread.
class SerialScan final : public Operator {
 public:
  SerialScan(SourcePtr source, std::vector<TransformPtr> transforms, Execution& execution)
      : source_(std::move(source)),
        transforms_(std::move(transforms)),
        execution_(execution),
        memory_(batch_reservation(execution)) {}
  ~SerialScan() override { source_->stop(); }
  SerialScan(const SerialScan&) = delete;
  SerialScan& operator=(const SerialScan&) = delete;

  Result<std::optional<EventBatch>> next() override {
    for (;;) {
      if (std::optional<EventBatch> piece = pieces_.next()) return piece;
      std::optional<EventBatch> batch = TRY(next_in_turn(*source_, transforms_, execution_));
      (void)memory_.resize(batch && execution_.memory.node_pool() != nullptr ? batch->memory_bytes()
                                                                             : 0);
      if (!batch) return batch;
      pieces_.put(*std::move(batch));
    }
  }

 private:
  Pieces pieces_;
  SourcePtr source_;
  std::vector<TransformPtr> transforms_;
  Execution& execution_;
  base::MemoryReservation memory_;
};

// Workers put batches into a map by sequence number; the reader takes them in order. A worker
// starts a batch if the map has room and the query has memory to spare, or if the reader's next
// batch is neither there nor can come from a busy worker. So without memory, one batch is made at a
// time.
class ParallelScan final : public Operator {
 public:
  ParallelScan(SourcePtr source, std::vector<TransformPtr> transforms, Execution& execution,
               bool wants_few)
      : source_(std::move(source)),
        transforms_(std::move(transforms)),
        execution_(execution),
        ready_max_(5 * execution.threads),
        begins_alone_(wants_few),
        memory_(batch_reservation(execution)) {}

  ~ParallelScan() override {
    {
      const base::MutexLock lock(mutex_);
      stopped_ = true;
    }
    source_->stop();
    room_.notify_all();
    for (std::thread& worker : workers_) worker.join();
  }
  ParallelScan(const ParallelScan&) = delete;
  ParallelScan& operator=(const ParallelScan&) = delete;

  Result<std::optional<EventBatch>> next() override EXCLUDES(mutex_) {
    if (std::exchange(begins_alone_, false)) {
      std::optional<EventBatch> first = TRY(next_in_turn(*source_, transforms_, execution_));
      if (!first) return first;
      const base::MutexLock lock(mutex_);
      next_sequence_ = first->next_sequence();
      pieces_.put(*std::move(first));
    }
    for (;;) {
      if (std::optional<EventBatch> piece = pieces_.next()) return piece;
      if (workers_.empty()) start();
      std::optional<EventBatch> batch;
      {
        const base::MutexLock lock(mutex_);
        while (ready_.empty() || ready_.begin()->first != next_sequence_) {
          if (running_ == 0) {
            memory_.clear();
            return failure_ ? Result<std::optional<EventBatch>>(*failure_)
                            : std::optional<EventBatch>();
          }
          TurnScope::leave();  // The workers may be waiting for the reader's slot.
          arrived_.wait(mutex_);
        }
        batch = std::move(ready_.begin()->second.batch);
        read_bytes_ = ready_.begin()->second.bytes;
        ready_bytes_ -= read_bytes_;
        charge();
        ready_.erase(ready_.begin());
        next_sequence_ = batch->next_sequence();
      }
      room_.notify_all();
      pieces_.put(*std::move(batch));
    }
  }

 private:
  void start() EXCLUDES(mutex_) {
    {
      const base::MutexLock lock(mutex_);
      running_ = execution_.threads;
    }
    for (std::size_t i = 0; i < execution_.threads; ++i)
      workers_.emplace_back([this, meter = AllocationMeter::current()] {
        const base::SignalStack signal_stack;
        const MeterScope metered(meter);
        work();
      });
  }

  void work() EXCLUDES(mutex_) {
    for (bool goes_on = await_room(); goes_on; goes_on = await_room()) {
      Result<std::optional<EventBatch>> batch = next_in_turn(*source_, transforms_, execution_);
      MeterScope::poll();  // Before the reader can free the batch.
      const std::size_t bytes = batch && *batch ? counted_bytes(**batch) : 0;
      const base::MutexLock lock(mutex_);
      --busy_;
      if (!batch && !failure_) failure_ = batch.error();
      if (failure_) stopped_ = true;
      if (stopped_ || !*batch) break;
      deliver(std::move(**batch), bytes);
    }
    const base::MutexLock lock(mutex_);
    --running_;
    room_.notify_all();
    arrived_.notify_all();
  }

  // Without a pool to share, small batches are not worth the look at each of their values.
  std::size_t counted_bytes(const EventBatch& batch) const {
    constexpr std::size_t kFewCells = 64U << 10U;
    const bool is_small = transforms_.empty() && batch.rows() * batch.field_count() < kFewCells;
    return is_small && execution_.memory.node_pool() == nullptr ? 0 : batch.memory_bytes();
  }

  // False when nobody wants more.
  bool await_room() EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    while (!stopped_ && (busy_ > 0 || ready_.contains(next_sequence_)) && !has_room())
      room_.wait(mutex_);
    if (!stopped_) ++busy_;
    return !stopped_;
  }

  // Most of the memory is for the operators, and for the batches of other queries.
  bool has_room() const REQUIRES(mutex_) {
    const std::size_t bytes = ready_bytes_ + ((busy_ + 1) * last_bytes_);
    return ready_.size() + busy_ < ready_max_ && bytes <= spare_bytes(execution_) / 4;
  }

  void deliver(EventBatch batch, std::size_t bytes) REQUIRES(mutex_) {
    const std::uint64_t sequence = batch.sequence();
    last_bytes_ = bytes;
    if (batch.rows() == 0 && sequence == next_sequence_) {
      go_to(batch.next_sequence());
    } else {
      ready_bytes_ += bytes;
      ready_.emplace(sequence, Ready{std::move(batch), bytes});
      charge();
    }
    if (ready_.contains(next_sequence_)) arrived_.notify_one();
    if (has_room()) room_.notify_all();
  }

  // The batches exist already. If the pool refuses them it is full, and no further ones are made.
  void charge() REQUIRES(mutex_) { (void)memory_.resize(ready_bytes_ + read_bytes_); }

  // The reader is not woken for batches without rows.
  void go_to(std::uint64_t sequence) REQUIRES(mutex_) {
    next_sequence_ = sequence;
    while (!ready_.empty() && ready_.begin()->first == next_sequence_ &&
           ready_.begin()->second.batch.rows() == 0) {
      next_sequence_ = ready_.begin()->second.batch.next_sequence();
      ready_bytes_ -= ready_.begin()->second.bytes;
      ready_.erase(ready_.begin());
    }
  }

  SourcePtr source_;
  std::vector<TransformPtr> transforms_;
  Execution& execution_;
  const std::size_t ready_max_;
  bool begins_alone_;
  Pieces pieces_;

  base::Mutex mutex_;
  base::CondVar arrived_;
  base::CondVar room_;
  struct Ready {
    EventBatch batch;
    std::size_t bytes = 0;
  };
  std::map<std::uint64_t, Ready> ready_ GUARDED_BY(mutex_);
  std::size_t ready_bytes_ GUARDED_BY(mutex_) = 0;
  std::size_t read_bytes_ GUARDED_BY(mutex_) = 0;  // Of the batch that the reader has.
  std::size_t last_bytes_ GUARDED_BY(mutex_) = 0;  // Of the batch that was made last.
  std::size_t busy_ GUARDED_BY(mutex_) = 0;        // Workers that are making a batch.
  base::MemoryReservation memory_ GUARDED_BY(mutex_);
  std::uint64_t next_sequence_ GUARDED_BY(mutex_) = 0;
  std::size_t running_ GUARDED_BY(mutex_) = 0;
  bool stopped_ GUARDED_BY(mutex_) = false;
  std::optional<Error> failure_ GUARDED_BY(mutex_);
  std::vector<std::thread> workers_;
};

// Runs the aggregation at the first pull, then hands out its rows.
class ParallelAggregation final : public Operator {
 public:
  ParallelAggregation(SourcePtr source, std::vector<TransformPtr> transforms, StagePtr stage,
                      Execution& execution, RemoteGroups* remote)
      : stage_(std::move(stage)),
        execution_(execution),
        source_(std::move(source)),
        transforms_(std::move(transforms)),
        remote_(remote) {}
  ~ParallelAggregation() override { source_->stop(); }
  ParallelAggregation(const ParallelAggregation&) = delete;
  ParallelAggregation& operator=(const ParallelAggregation&) = delete;

  NextBatch next() override {
    if (rows_ == nullptr) rows_ = stage_->finish(TRY(consume()), execution_);
    TRY(execution_.cancellation.check());
    return rows_->next();
  }

 private:
  Result<AggregationParts> consume() {
    AggregationParts parts = TRY(aggregate_rows(*source_, transforms_, stage_->spec(), execution_));
    if (remote_ == nullptr) return parts;
    const auto aggregate = [this, meter = AllocationMeter::current()](Source& rows) {
      const MeterScope metered(meter);
      return aggregate_rows(rows, transforms_, stage_->spec(), execution_);
    };
    const MeterScope suspended(nullptr);  // It fills the result cache.
    for (auto& part : TRY(remote_->collect(stage_->spec(), aggregate)))
      parts.push_back(std::move(part));
    return parts;
  }

  StagePtr stage_;
  Execution& execution_;
  OperatorPtr rows_;
  SourcePtr source_;
  std::vector<TransformPtr> transforms_;
  RemoteGroups* remote_;
};

Result<> aggregate_share(Source& source, const std::vector<TransformPtr>& transforms,
                         PartialAggregation& part, Execution& execution) {
  for (;;) {
    const TurnScope turn(execution.cpu);
    const std::optional<EventBatch> batch = TRY(next_transformed(source, transforms, execution));
    if (!batch) return {};
    if (batch->rows() > 0) TRY(part.consume(*batch));
  }
}

}  // namespace

OperatorPtr make_parallel_scan(SourcePtr source, std::vector<TransformPtr> transforms,
                               Execution& execution, bool wants_few) {
  if (execution.threads <= 1)
    return std::make_unique<SerialScan>(std::move(source), std::move(transforms), execution);
  return std::make_unique<ParallelScan>(std::move(source), std::move(transforms), execution,
                                        wants_few);
}

OperatorPtr make_after(OperatorPtr first, OperatorPtr second) {
  return make_operator(
      [first = std::move(first), second = std::move(second)]() mutable -> NextBatch {
        while (first != nullptr)
          if (!TRY(first->next())) first.reset();
        return second->next();
      });
}

Result<AggregationParts> aggregate_rows(Source& source, const std::vector<TransformPtr>& transforms,
                                        const std::shared_ptr<const AggregationSpec>& spec,
                                        Execution& execution) {
  AggregationParts parts = make_parts(spec, execution, execution.threads);
  if (parts.size() == 1) {
    TRY(aggregate_share(source, transforms, *parts.front(), execution));
    return parts;
  }
  // The others need not finish when one failed; their reads then end as cancelled. So the first
  // failure is the query's.
  std::vector<Result<>> results(parts.size());
  const std::size_t none = parts.size();
  std::atomic<std::size_t> failed_first{none};
  const auto work = [&, meter = AllocationMeter::current()](std::size_t i) {
    const MeterScope metered(meter);
    results[i] = aggregate_share(source, transforms, *parts[i], execution);
    if (results[i]) return;
    std::size_t expected = none;
    failed_first.compare_exchange_strong(expected, i);
    source.stop();
  };
  std::vector<std::thread> workers;
  for (std::size_t i = 1; i < parts.size(); ++i) workers.emplace_back(work, i);
  work(0);
  for (std::thread& worker : workers) worker.join();
  if (failed_first != none) return results[failed_first].error();
  return parts;
}

OperatorPtr make_parallel_aggregation(SourcePtr source, std::vector<TransformPtr> transforms,
                                      StagePtr stage, Execution& execution, RemoteGroups* remote) {
  return std::make_unique<ParallelAggregation>(std::move(source), std::move(transforms),
                                               std::move(stage), execution, remote);
}

OperatorPtr make_aggregation(OperatorPtr input, StagePtr stage, Execution& execution) {
  return make_lazy(
      execution,
      [input = std::move(input), stage = std::move(stage), &execution]() -> Result<OperatorPtr> {
        AggregationParts parts = make_parts(stage->spec(), execution, 1);
        std::uint64_t sequence = 0;
        while (std::optional<EventBatch> batch = TRY(input->next())) {
          TRY(execution.cancellation.check());
          batch->set_sequence(sequence++);  // Operators may have dropped or split batches.
          TRY(parts.front()->consume(*batch));
        }
        return stage->finish(std::move(parts), execution);
      });
}

}  // namespace lynxdb::query
