#include "ingest/core/ingester.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "ingest/core/control.h"
#include "platform/base/check.h"
#include "platform/base/pending_writes.h"

namespace lynxdb::ingest {
namespace {

constexpr std::size_t kWaitingMax = 256;
// A group takes one place in the queue, however many requests it has.
constexpr std::size_t kWaitingGroupsMax = 8;
// Up to here, waking a worker costs a good part of what the request itself does.
constexpr std::size_t kSmallRequestBytes = std::size_t{32} << 10U;

// When the task that this thread runs was submitted.
thread_local std::optional<base::Clock::Monotonic> task_arrival;

void leave_out_dropped(IngestBatch& batch) {
  if (batch.dropped.empty()) return;
  std::vector<std::uint32_t> left_out;
  std::ranges::set_union(batch.expired, batch.dropped, std::back_inserter(left_out));
  batch.expired = std::move(left_out);
}

// The sender hears that dropped rows are stored, or it would send them again. So does a retry
// whose first attempt dropped more.
void acknowledge_dropped(std::uint64_t fresh_rows, Ingested& stored) {
  std::uint64_t left_out = stored.duplicate_rows.size();
  for (const RefusedRows& refused : stored.refused) left_out += refused.rows.size();
  stored.stored = std::max(stored.stored, fresh_rows - std::min(left_out, fresh_rows));
}

}  // namespace

Ingester::Ingester(EventSink& sink, const base::Clock& clock, IngestLimits limits,
                   std::size_t threads)
    : sink_(sink),
      clock_(clock),
      limits_(std::move(limits)),
      workers_(threads, kWaitingMax),
      linger_(clock, LingerOptions(), std::bind_front(&Ingester::submit_group, this)) {}

void Ingester::stop() {
  {
    const base::MutexLock lock(mutex_);
    stopping_ = true;
    while (running_here_ > 0) none_running_here_.wait(mutex_);
  }
  linger_.stop();
  workers_.stop();
}

void Ingester::set_limits(IngestLimits limits) {
  const base::MutexLock lock(mutex_);
  limits_ = std::move(limits);
}

IngestLimits Ingester::limits() const {
  const base::MutexLock lock(mutex_);
  IngestLimits limits = limits_;
  limits.keeps_copies = sink_.upgrade_status().has_level_11;
  if (limits.current_retention) limits.retention = limits.current_retention();
  if (!limits.current_time) return limits;
  const retention::Now now = limits.current_time();
  if (now.earliest_ns() < now.latest_ns()) limits.expiry_max_ns = now.earliest_ns();
  if (now.wall_ns < now.trusted_ns) limits.receipt_min_ns = now.trusted_ns;
  return limits;
}

SourceNames Ingester::source_names() const {
  const bool is_new_store = sink_.upgrade_status().left_level_7_ns == 0;
  const base::MutexLock lock(mutex_);
  return limits_.container_sources.value_or(is_new_store) ? SourceNames::kContainer
                                                          : SourceNames::kLegacy;
}

std::optional<Refusal> Ingester::submit(std::string_view client, std::function<void()> task,
                                        const Arrival& arrival) {
  ++counters_.requests;
  const std::uint64_t rate = limits().requests_per_second;
  if (rate > 0 && !rates_.allow(client, rate, clock_.monotonic())) {
    ++counters_.refused;
    return Refusal{.reason = Reason::kRateLimited,
                   .error = {ErrorCode::kOverloaded,
                             "more than " + std::to_string(rate) + " requests a second",
                             "send more events in each request"}};
  }
  task = [task = std::move(task), now = clock_.monotonic()] {
    task_arrival = now;
    task();
    task_arrival.reset();
  };
  // A request that waits on purpose is no reason for queries to give way, so it has no ticket yet.
  if (sink_.gains_from_groups() && workers_.waiting() < kWaitingGroupsMax &&
      linger_.try_hold(arrival, task))
    return std::nullopt;
  const bool is_small = arrival.sender != 0 && arrival.bytes <= kSmallRequestBytes;
  if (is_small && try_run_here(task)) return std::nullopt;
  auto tracked = [task = std::move(task), ticket = base::PendingWrites::of_process().begin()] {
    task();
  };
  if (workers_.try_submit(std::move(tracked))) return std::nullopt;
  ++counters_.refused;
  return Refusal{.reason = Reason::kBusy,
                 .error = {ErrorCode::kOverloaded, "too many requests are waiting"}};
}

// The caller serves other connections too. A small request can still be slow, for its compression
// or its pipeline, so after a slow one all go to the workers for a hundred times as long.
bool Ingester::try_run_here(Linger::Task& task) {
  constexpr std::chrono::milliseconds kSlow{20};
  constexpr int kPauseFactor = 100;
  if (!sink_.has_ample_room() || (control_ != nullptr && control_->may_wait())) return false;
  const base::Clock::Monotonic begin = clock_.monotonic();
  {
    const base::MutexLock lock(mutex_);
    if (stopping_ || begin < workers_only_until_) return false;
    ++running_here_;
  }
  std::vector<Linger::Task> tasks;
  tasks.push_back(std::move(task));
  sink_.append_together(std::move(tasks));
  const auto time = clock_.monotonic() - begin;
  const base::MutexLock lock(mutex_);
  if (time >= kSlow) workers_only_until_ = begin + kPauseFactor * time;
  LYNXDB_CHECK(running_here_ > 0);
  if (--running_here_ == 0 && stopping_) none_running_here_.notify_all();
  return true;
}

void Ingester::submit_group(std::vector<Linger::Task> tasks) {
  ++counters_.groups;
  counters_.grouped_requests += tasks.size();
  workers_.submit([this, tasks = std::move(tasks),
                   ticket = base::PendingWrites::of_process().begin()]() mutable {
    sink_.append_together(std::move(tasks));
  });
}

void Ingester::run_soon(const std::function<void()>& task) {
  if (!workers_.try_submit(task)) task();
}

void Ingester::append(IngestBatch batch, IngestDone done) {
  const std::int64_t now_ns = clock_.wall_ns();
  const std::size_t fresh = batch.batch.rows() - batch.expired.size();
  const bool may_drop = batch.may_drop || !batch.dropped.empty();
  leave_out_dropped(batch);
  if (batch.shared_id) batch.shared_id->workers = &workers_;
  const std::size_t rows = batch.batch.rows() - batch.expired.size();
  auto listeners = std::move(batch.on_outcome);
  sink_.append(std::move(batch),
               [this, fresh, may_drop, rows, now_ns, listeners = std::move(listeners),
                done = std::move(done), arrived = task_arrival.value_or(clock_.monotonic()),
                ticket = base::PendingWrites::of_process().begin()](Result<Ingested> stored) {
                 for (const auto& listener : listeners) listener(stored ? &*stored : nullptr);
                 if (!stored.has_value())
                   return run_soon([done, stored = std::move(stored)] { done(stored); });
                 count(*stored, rows, now_ns);
                 if (control_ != nullptr)
                   control_->acknowledgements.add(clock_.monotonic() - arrived);
                 if (may_drop) acknowledge_dropped(fresh, *stored);
                 done(std::move(stored));
               });
}

Refusal Ingester::refusal(const Error& error) {
  Refusal refusal{.reason = reason_of(error), .error = error};
  if (refusal.reason == Reason::kBusy || refusal.reason == Reason::kUnavailable)
    ++counters_.refused;
  refusal.retry_after = std::max(std::chrono::seconds(1), sink_.retry_after());
  return refusal;
}

void Ingester::count(const Ingested& stored, std::size_t rows, std::int64_t now_ns) {
  if (stored.is_retry) {
    ++counters_.retries;
    return;
  }
  std::size_t left_out = stored.duplicate_rows.size();
  for (const RefusedRows& refused : stored.refused) {
    left_out += refused.rows.size();
    if (!refused.failure) counters_.failed_events += refused.rows.size();
  }
  counters_.events += rows - left_out;
  counters_.rate.add(rows - left_out, now_ns);
}

}  // namespace lynxdb::ingest
