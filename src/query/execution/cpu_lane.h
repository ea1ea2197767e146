// A queue of query workers for a fixed number of slots, usually one per core (decision 021).
//
// While writes are late, a slot rests between turns: longer the later they are, and the longer its
// last worker had to wait for a core. It never rests for more than kRestFactor times the CPU time
// of that turn, so queries slow down but do not starve.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "platform/base/pending_writes.h"
#include "query/execution/cpu_worker.h"

namespace lynxdb::query {

// Thread-safe.
class CpuLane {
 public:
  using Time = base::Clock::Monotonic;
  using Duration = std::chrono::nanoseconds;

  static constexpr int kRestFactor = 32;
  static constexpr std::chrono::milliseconds kRestMax{1000};
  // Rests grow from nothing at PendingWrites::kLate to their full length at this age of a write.
  static constexpr std::chrono::milliseconds kOverdue{100};
  // A waiting worker checks this often whether it must stop or a turn has expired.
  static constexpr std::chrono::milliseconds kPoll{10};

  struct Turn {
    const CpuWorker* worker = nullptr;
    std::size_t slot = 0;
    std::uint64_t number = 0;
    Time began{};
    Duration cpu_before{};
  };

  // A turn loses its slot once it has used `lease` of CPU time, or is that old and its worker is
  // blocked. A worker that is only waiting for a core keeps it: the machine is overloaded already.
  CpuLane(std::size_t slots, std::chrono::milliseconds lease,
          const base::PendingWrites& writes = base::PendingWrites::of_process(),
          const base::Clock& clock = base::real_clock())
      : lease_(lease), writes_(writes), clock_(clock), slots_(slots) {}

  // First come, first served, except that a worker that `may_pass` goes to the head of the queue.
  // Nullopt once base::must_stop(). The worker must live until it leaves.
  std::optional<Turn> take(bool may_pass, const CpuWorker& worker = CpuWorker::this_thread())
      EXCLUDES(mutex_);
  // Returns the CPU time of the turn. If the worker `returns_soon`, nobody is woken for its slot
  // until the next hand_over() or poll.
  Duration leave(const Turn& turn, bool returns_soon = false) EXCLUDES(mutex_);
  void hand_over() EXCLUDES(mutex_);
  std::size_t waiting() const EXCLUDES(mutex_);

 private:
  struct Slot {
    std::optional<Turn> turn;
    Time left{};
    Duration full_rest{};
  };
  struct Opening {
    std::optional<std::size_t> slot;
    Duration wait = kPoll;  // Without a slot: when to look again.
  };

  Opening find_opening() const REQUIRES(mutex_);
  bool has_expired(const Turn& turn, Time now) const;
  Turn occupy(std::size_t slot, const CpuWorker& worker, Duration cpu_before) REQUIRES(mutex_);
  void wake_first() REQUIRES(mutex_);

  const std::chrono::milliseconds lease_;
  const base::PendingWrites& writes_;
  const base::Clock& clock_;
  mutable base::Mutex mutex_;
  std::vector<Slot> slots_ GUARDED_BY(mutex_);
  std::uint64_t turns_ GUARDED_BY(mutex_) = 0;
  std::deque<base::CondVar*> waiting_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::query
