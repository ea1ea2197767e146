// Holds small requests back for a moment, so that a node forwards, logs, replicates and
// acknowledges many of them together. A request waits only if its sender pauses between requests
// anyway, and only while many such senders are active. See docs/decisions/026-write-cost.md.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "platform/base/thread_pool.h"

namespace lynxdb::ingest {

struct Arrival {
  std::uint64_t sender = 0;  // A hash. 0: unknown, so the request never waits.
  std::size_t bytes = 0;
};

struct LingerOptions {
  // Groups end at multiples of this on the wall clock, so that nodes send at the same time.
  std::chrono::milliseconds interval{80};
  // A sender that returns sooner may be waiting for each answer, and a delay would slow it down.
  std::chrono::milliseconds sender_pause_min{500};
  // Requests wait while at least `crowd_size` that could wait have arrived within `crowd_window`.
  std::size_t crowd_size = 16;
  std::chrono::milliseconds crowd_window{500};
  std::size_t request_bytes_max = std::size_t{128} << 10U;
  // A group that reaches either limit ends at once.
  std::size_t group_requests_max = 64;
  std::size_t group_bytes_max = std::size_t{1} << 20U;
};

// Thread-safe. Holds two groups at most, and 512 KB for the times of senders.
class Linger {
 public:
  using Task = std::function<void()>;
  // Gets one group at a time, in the order of arrival. It may block.
  using Dispatch = std::function<void(std::vector<Task>)>;

  // `clock` must outlive it.
  Linger(const base::Clock& clock, const LingerOptions& options, Dispatch dispatch);
  ~Linger() { stop(); }

  // Takes `task` if the request should wait. Otherwise the caller has to run it.
  bool try_hold(const Arrival& arrival, Task& task) EXCLUDES(mutex_);
  // Dispatches what waits, and holds nothing afterwards. Idempotent.
  void stop() EXCLUDES(mutex_);

 private:
  struct LastSeen {
    std::uint64_t sender = 0;
    base::Clock::Monotonic time{};
  };

  bool has_paused(std::uint64_t sender, base::Clock::Monotonic now) REQUIRES(mutex_);
  bool joins_crowd(base::Clock::Monotonic now) REQUIRES(mutex_);
  bool is_full() const REQUIRES(mutex_);
  std::vector<Task> await_group(base::SteadyTime end) EXCLUDES(mutex_);

  const base::Clock& clock_;
  const LingerOptions options_;
  const Dispatch dispatch_;
  base::Mutex mutex_;
  base::CondVar ended_early_;
  std::vector<LastSeen> senders_ GUARDED_BY(mutex_);
  std::deque<base::Clock::Monotonic> crowd_ GUARDED_BY(mutex_);
  std::vector<Task> group_ GUARDED_BY(mutex_);
  std::size_t group_bytes_ GUARDED_BY(mutex_) = 0;
  bool stopping_ GUARDED_BY(mutex_) = false;
  base::ThreadPool dispatcher_{1};
};

}  // namespace lynxdb::ingest
