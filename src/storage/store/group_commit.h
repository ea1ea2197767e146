// The thread that writes the log: everything that has come while one group was written is the next
// group, so a slow disk gets large groups and a fast one short waits. Callers never write
// themselves: any write can block, and they may be serving a peer's stream.
//
// A replica in kFsync syncs on a second thread, so it keeps writing while a sync hangs.
#pragma once

#include <atomic>
#include <chrono>
#include <deque>
#include <functional>
#include <span>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "platform/base/thread.h"
#include "storage/store/log_entry.h"
#include "storage/store/slow_disk/disk_timer.h"
#include "storage/store/wal/wal.h"

namespace lynxdb::storage {

struct SyncStats {
  std::uint64_t syncs = 0;
  std::chrono::nanoseconds time{};
  std::chrono::nanoseconds time_max{};  // Including the running sync.
  // How long ago the oldest write that a power cut would lose was made.
  std::chrono::nanoseconds unsynced_age{};
};

class GroupCommit {
 public:
  // Called by the log's thread, without locks.
  struct Handlers {
    // The group is written. In kFsync it is synced too, unless syncs_aside().
    std::function<void(std::span<const LogEntry>)> written;
    // It is not. True: try the same again in a while, unless the log is broken.
    std::function<bool(std::vector<LogEntry>&, const Error&)> failed;
    // A sync between two groups failed: the log is broken. On another thread.
    std::function<void(const Error&)> broken;
    // A group that removes a replica is about to be written. Counts as part of the write.
    std::function<void()> before_removal = [] {};
    // Hears what becomes of the ends given to await_sync(). Null on a single server.
    Replicator* replicator = nullptr;
  };

  // Log and clock must outlive this.
  GroupCommit(Wal& wal, const WalOptions& options, const base::Clock& clock, Handlers handlers);
  ~GroupCommit() { stop(); }
  GroupCommit(const GroupCommit&) = delete;
  GroupCommit& operator=(const GroupCommit&) = delete;

  // False (and nothing done) once it stops.
  bool enqueue(std::span<LogEntry> entries) EXCLUDES(mutex_);
  bool syncs_aside() const {
    return options_.sync_mode == SyncMode::kFsync && handlers_.replicator != nullptr;
  }
  // If so, `written` passes the ends that its group has reached.
  void await_sync(std::vector<LogEnd> ends) EXCLUDES(mutex_);
  // Takes back all that is queued and not begun, behind `entries`.
  void drain_to(std::vector<LogEntry>& entries) EXCLUDES(mutex_);
  std::size_t queued_bytes() const { return queued_bytes_.load(); }
  SyncStats sync_stats() const EXCLUDES(stats_mutex_);
  // How long the disk has been at one group; 0 when it is at none.
  std::chrono::nanoseconds writing_for() const;
  DiskTimer& write_timer() { return write_timer_; }
  DiskTimer& sync_timer() { return sync_timer_; }

  // Writes what is queued, syncs the log and ends the thread. Idempotent.
  void stop() EXCLUDES(mutex_);

 private:
  struct Unsynced {
    std::vector<LogEnd> ends;
    base::Clock::Monotonic overdue_at;
    bool is_reported = false;  // As overdue.
  };

  void run() EXCLUDES(mutex_);
  void run_group_sync() EXCLUDES(mutex_);
  // Waits for entries, or for stop(), and then returns nothing.
  std::vector<LogEnd> await_overdue() EXCLUDES(mutex_);
  void run_interval_sync() EXCLUDES(mutex_);
  std::vector<LogEntry> next_group() EXCLUDES(mutex_);
  Result<> try_commit(std::span<const LogEntry> group);
  bool has_enough_to_sync() const;
  void committed(std::size_t bytes) EXCLUDES(mutex_);
  bool commit(std::vector<LogEntry> group);
  Result<> write(std::span<const LogEntry> group) EXCLUDES(stats_mutex_);
  // False when it stops first.
  bool pause() EXCLUDES(mutex_);
  Result<> timed_sync(Result<> (Wal::*sync)()) EXCLUDES(stats_mutex_);

  Wal& wal_;
  const WalOptions options_;
  const base::Clock& clock_;
  const Handlers handlers_;

  base::Mutex mutex_;
  base::CondVar ready_;
  base::CondVar sync_due_;
  base::CondVar paused_;
  std::deque<LogEntry> queue_ GUARDED_BY(mutex_);
  std::deque<Unsynced> unsynced_ GUARDED_BY(mutex_);
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::atomic<bool> sync_is_idle_{false};  // The sync thread waits for a write.
  std::atomic<std::size_t> queued_bytes_{0};
  DiskTimer write_timer_{clock_};
  DiskTimer sync_timer_{clock_};

  mutable base::Mutex stats_mutex_;
  SyncStats stats_ GUARDED_BY(stats_mutex_);
  // Everything written before then is synced.
  base::Clock::Monotonic synced_until_ GUARDED_BY(stats_mutex_) = clock_.monotonic();

  base::Thread thread_;
  base::Thread sync_thread_;  // In kWrite, and if syncs_aside().
};

}  // namespace lynxdb::storage
