// Keeps queries from taking all processors. Their workers take turns, batch by batch, in two lanes
// with a place for each core: one for queries that have computed little so far, one for the others.
// So a light query never waits for a heavy one, and however many queries run, ingest, flushes and
// heartbeats share a core with two workers at most. When writes are late even so, places rest
// between turns (decision 021).
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <deque>
#include <list>
#include <optional>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/base/pending_writes.h"

namespace lynxdb::query {

// Thread-safe.
class CpuLane {
 public:
  using Time = std::chrono::steady_clock::time_point;
  using Turn = std::list<Time>::iterator;

  // A turn that lasts longer than `lease` gives its place to the next: whatever its thread may wait
  // for, nobody waits for ever.
  CpuLane(std::size_t places, std::chrono::milliseconds lease,
          const base::PendingWrites& writes = base::PendingWrites::of_process())
      : places_(places), lease_(lease), writes_(writes) {}

  // In the order of arrival; who `may_pass` takes a free place before those that wait. Nullopt once
  // base::must_stop().
  std::optional<Turn> take(bool may_pass) EXCLUDES(mutex_);
  // For the time of `rest`, the place is closed whenever writes are late.
  void leave(Turn turn, std::chrono::nanoseconds rest = {}) EXCLUDES(mutex_);
  std::size_t waiting() const EXCLUDES(mutex_);

 private:
  std::size_t resting_places() const REQUIRES(mutex_);
  bool has_room() const REQUIRES(mutex_);
  void wake_first() REQUIRES(mutex_);

  const std::size_t places_;
  const std::chrono::milliseconds lease_;
  const base::PendingWrites& writes_;
  mutable base::Mutex mutex_;
  std::vector<Time> rest_ends_ GUARDED_BY(mutex_);  // At most one per place.
  std::list<Time> leases_ GUARDED_BY(mutex_);  // When each turn has lasted too long; ascending.
  std::deque<base::CondVar*> waiting_ GUARDED_BY(mutex_);
};

struct CpuLanes {
  // For all queries of this process, also the parts that it runs for other nodes.
  static CpuLanes& of_process();

  CpuLane light;
  CpuLane heavy;
};

// What the workers of one query have computed. Thread-safe.
class CpuShare {
 public:
  static constexpr std::chrono::milliseconds kLightMax{25};

  explicit CpuShare(CpuLanes& lanes = CpuLanes::of_process()) : lanes_(lanes) {}

  void add(std::chrono::nanoseconds used) { used_ns_ += used.count(); }
  bool is_heavy() const { return std::chrono::nanoseconds(used_ns_.load()) > kLightMax; }
  // A query on trial stands still from when it is heavy until the trial is over.
  void set_on_trial(bool is_on_trial) EXCLUDES(mutex_);

 private:
  friend class TurnScope;

  // Null once base::must_stop().
  CpuLane* lane() EXCLUDES(mutex_);

  CpuLanes& lanes_;
  std::atomic<std::chrono::nanoseconds::rep> used_ns_{0};
  base::Mutex mutex_;
  base::CondVar admitted_;
  bool is_on_trial_ GUARDED_BY(mutex_) = false;
};

// A worker's step from one batch to the next. Its source takes the turn when it has something to
// compute, and the scope's end leaves it.
class TurnScope {
 public:
  explicit TurnScope(CpuShare* share);  // Null: no turns are taken.
  ~TurnScope();
  TurnScope(const TurnScope&) = delete;
  TurnScope& operator=(const TurnScope&) = delete;

  // These are for the innermost scope of this thread, and do nothing without one.
  // Waits for a turn, or until base::must_stop().
  static void take();
  // Before waiting for something else than the processor. The step goes on without a turn.
  static void leave();

 private:
  CpuShare* const share_;
  TurnScope* const outer_;
  CpuLane* lane_ = nullptr;  // While it has a turn.
  CpuLane::Turn turn_{};
  std::chrono::nanoseconds cpu_before_{};
  CpuLane::Time began_{};
};

}  // namespace lynxdb::query
