#include "storage/store/group_commit.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "platform/base/pending_writes.h"
#include "platform/base/rare_path.h"
#include "platform/base/thread.h"
#include "storage/store/log_writes.h"
#include "storage/store/write_scope.h"

namespace lynxdb::storage {
namespace {

// A group is written and copied at once: large enough for every disk, small enough for memory.
constexpr std::size_t kGroupBytesMax = std::size_t{8} << 20U;

// A group that cannot be written now (the disk is full) is tried again after this.
constexpr std::chrono::milliseconds kWriteRetry{100};

// Long enough that healthy disks all sync before an acknowledgement, and short enough that senders
// hardly notice a stalled one.
constexpr std::chrono::milliseconds kSyncPatience{50};

// A write ends this wait.
constexpr std::chrono::seconds kIdleSyncCheck{2};

std::size_t bytes_of(std::span<const LogEntry> group) {
  std::size_t bytes = 0;
  for (const LogEntry& entry : group) bytes += entry.queued_bytes();
  return bytes;
}

bool removes_replica(const LogEntry& entry) {
  return std::holds_alternative<LogRemoved>(entry.step);
}

}  // namespace

GroupCommit::GroupCommit(Wal& wal, const WalOptions& options, const base::Clock& clock,
                         Handlers handlers)
    : wal_(wal), options_(options), clock_(clock), handlers_(std::move(handlers)) {
  thread_ = base::Thread([this] { run(); });
  if (options_.sync_mode == SyncMode::kWrite) {
    sync_thread_ = base::Thread([this] { run_interval_sync(); });
  } else if (syncs_aside()) {
    sync_thread_ = base::Thread([this] { run_group_sync(); });
  }
}

bool GroupCommit::enqueue(std::span<LogEntry> entries) {
  // Queries give way to a follower's writes, too.
  const auto ticket = base::PendingWrites::of_process().begin();
  {
    const base::MutexLock lock(mutex_);
    if (stopping_) return false;
    queued_bytes_ += bytes_of(entries);
    for (LogEntry& entry : entries) {
      entry.ticket = ticket;
      queue_.push_back(std::move(entry));
    }
  }
  WriteScope::defer(this, [this] { ready_.notify_one(); });
  return true;
}

void GroupCommit::drain_to(std::vector<LogEntry>& entries) {
  const base::MutexLock lock(mutex_);
  for (LogEntry& entry : queue_) {
    queued_bytes_ -= entry.queued_bytes();
    entries.push_back(std::move(entry));
  }
  queue_.clear();
}

void GroupCommit::stop() {
  {
    const base::MutexLock lock(mutex_);
    if (stopping_) return;
    stopping_ = true;
    ready_.notify_all();
    paused_.notify_all();
    sync_due_.notify_all();
  }
  thread_.join();
  if (sync_thread_.joinable()) sync_thread_.join();
}

SyncStats GroupCommit::sync_stats() const {
  const base::MutexLock lock(stats_mutex_);
  SyncStats stats = stats_;
  stats.time_max = std::max(stats.time_max, sync_timer_.running_for());
  if (wal_.unsynced_bytes() > 0) stats.unsynced_age = clock_.monotonic() - synced_until_;
  return stats;
}

std::chrono::nanoseconds GroupCommit::writing_for() const {
  if (options_.sync_mode != SyncMode::kFsync) return write_timer_.running_for();
  return std::max(write_timer_.running_for(), sync_timer_.running_for());
}

// --- The commit thread ---------------------------------------------------------------------------

void GroupCommit::run() {
  for (;;) {
    if (const std::vector<LogEnd> overdue = await_overdue(); !overdue.empty()) {
      base::reached<"log: a sync is overdue">();
      handlers_.replicator->overdue(overdue);
      continue;
    }
    std::vector<LogEntry> group = next_group();
    if (group.empty() || !commit(std::move(group))) break;
  }
  // Nothing waits for this one: what was acknowledged is as safe as its mode says without it.
  if (!wal_.broken()) (void)wal_.sync();
}

// While an old group waits for its sync, newer ones are overdue as soon as they are written.
std::vector<LogEnd> GroupCommit::await_overdue() {
  const base::MutexLock lock(mutex_);
  for (;;) {
    const bool waits = !unsynced_.empty() && !unsynced_.back().is_reported;
    const auto overdue_at = waits ? unsynced_.front().overdue_at : base::Clock::Monotonic();
    if (waits && base::steady_now() >= overdue_at) break;
    if (!queue_.empty() || stopping_) return {};
    if (waits) {
      ready_.wait_until(mutex_, overdue_at);
    } else {
      ready_.wait(mutex_);
    }
  }
  std::vector<LogEnd> ends;
  for (Unsynced& group : unsynced_)
    if (!std::exchange(group.is_reported, true))
      ends.insert(ends.end(), group.ends.begin(), group.ends.end());
  return ends;
}

// Empty at the end.
std::vector<LogEntry> GroupCommit::next_group() {
  const base::MutexLock lock(mutex_);
  while (queue_.empty() && !stopping_) ready_.wait(mutex_);
  std::vector<LogEntry> group;
  group.reserve(queue_.size());
  std::size_t bytes = 0;
  const auto continues_slices = [&](const LogEntry& next) {
    return next.shared != nullptr && next.shared == group.back().shared;
  };
  while (!queue_.empty() && (bytes < kGroupBytesMax || continues_slices(queue_.front()))) {
    bytes += queue_.front().queued_bytes();
    group.push_back(std::move(queue_.front()));
    queue_.pop_front();
  }
  return group;
}

// False when the log ends without the group: then nothing may follow it, or offsets would be
// missing in between.
bool GroupCommit::commit(std::vector<LogEntry> group) {
  const std::size_t bytes = bytes_of(group);
  for (;;) {
    const auto written = try_commit(group);
    if (written) break;
    base::reached<"log: write failed">();
    const bool again = handlers_.failed(group, written.error()) && !wal_.broken();
    if (!again) break;
    if (!pause()) return false;
  }
  committed(bytes);
  return true;
}

Result<> GroupCommit::try_commit(std::span<const LogEntry> group) {
  auto written = write(group);
  if (written) handlers_.written(group);
  return written;
}

bool GroupCommit::has_enough_to_sync() const {
  return options_.sync_bytes != 0 && wal_.unsynced_bytes() >= options_.sync_bytes;
}

void GroupCommit::committed(std::size_t bytes) {
  queued_bytes_ -= bytes;
  if (sync_is_idle_ || has_enough_to_sync()) {
    const base::MutexLock lock(mutex_);
    sync_due_.notify_one();
  }
}

bool GroupCommit::pause() {
  const auto until = base::steady_now() + kWriteRetry;
  const base::MutexLock lock(mutex_);
  while (!stopping_ && paused_.wait_until(mutex_, until)) {
  }
  return !stopping_;
}

Result<> GroupCommit::write(std::span<const LogEntry> group) {
  const LogWrites records(group);
  if (wal_.unsynced_bytes() == 0) {
    const base::MutexLock lock(stats_mutex_);
    synced_until_ = clock_.monotonic();
  }
  TRY(write_timer_.time([&] {
    if (std::ranges::any_of(group, removes_replica)) handlers_.before_removal();
    return wal_.append(records.writes());
  }));
  if (options_.sync_mode == SyncMode::kFsync && !syncs_aside()) TRY(timed_sync(&Wal::sync));
  return {};
}

// --- Syncing on a second thread ------------------------------------------------------------------

void GroupCommit::await_sync(std::vector<LogEnd> ends) {
  const base::MutexLock lock(mutex_);
  unsynced_.push_back({std::move(ends), base::steady_now() + kSyncPatience});
  sync_due_.notify_one();
}

// One sync covers all groups that were written during the one before.
void GroupCommit::run_group_sync() {
  for (;;) {
    std::size_t groups = 0;
    {
      const base::MutexLock lock(mutex_);
      while (unsynced_.empty() && !stopping_) sync_due_.wait(mutex_);
      if (stopping_) return;
      groups = unsynced_.size();
    }
    if (auto synced = timed_sync(&Wal::sync_aside); !synced)
      return handlers_.broken(synced.error());
    std::vector<LogEnd> ends;
    {
      const base::MutexLock lock(mutex_);
      for (; groups > 0; --groups, unsynced_.pop_front())
        ends.insert(ends.end(), unsynced_.front().ends.begin(), unsynced_.front().ends.end());
    }
    handlers_.replicator->durable(ends);
  }
}

void GroupCommit::run_interval_sync() {
  for (;;) {
    {
      const base::MutexLock lock(mutex_);
      if (stopping_) return;
      // Set before the log is read: a later write sees the flag.
      sync_is_idle_ = true;
      const bool was_idle = wal_.unsynced_bytes() == 0;
      if (was_idle) sync_due_.wait_until(mutex_, base::steady_now() + kIdleSyncCheck);
      sync_is_idle_ = false;
      if (!stopping_ && !(was_idle && has_enough_to_sync()))
        sync_due_.wait_until(mutex_, base::steady_now() + options_.sync_interval);
      if (stopping_) return;
    }
    if (wal_.unsynced_bytes() == 0 || wal_.broken()) continue;
    if (auto synced = timed_sync(&Wal::sync_aside); !synced) handlers_.broken(synced.error());
  }
}

Result<> GroupCommit::timed_sync(Result<> (Wal::*sync)()) {
  const auto begin = clock_.monotonic();
  auto synced = sync_timer_.time([&] { return (wal_.*sync)(); });
  const auto time = clock_.monotonic() - begin;
  const base::MutexLock lock(stats_mutex_);
  if (synced) synced_until_ = std::max(synced_until_, begin);
  ++stats_.syncs;
  stats_.time += time;
  stats_.time_max = std::max(stats_.time_max, std::chrono::nanoseconds(time));
  return synced;
}

}  // namespace lynxdb::storage
