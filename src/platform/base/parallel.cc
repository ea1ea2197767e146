#include "platform/base/parallel.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <utility>
#include <vector>

#include "platform/base/stop_scope.h"
#include "platform/base/thread.h"

namespace lynxdb::base {

Result<> run_in_parallel(std::size_t count, std::size_t threads,
                         const std::function<Result<>(std::size_t)>& task) {
  threads = std::min(threads, count);
  if (threads <= 1) {
    for (std::size_t i = 0; i < count; ++i) TRY(task(i));
    return {};
  }
  std::atomic<std::size_t> next{0};
  std::atomic<std::size_t> running{threads};
  std::atomic<bool> has_failed{false};
  std::atomic<bool> is_stopped{must_stop()};
  Result<> outcome;
  const Future<bool> finished;
  const auto work = [&] {
    const auto should_stop = [&] { return has_failed || is_stopped; };
    const StopScope scope(should_stop);
    for (std::size_t i = next++; i < count && !has_failed; i = next++) {
      Result<> done = task(i);
      if (!done && !has_failed.exchange(true)) outcome = std::move(done);
    }
    if (--running == 0) finished.set_value(true);
  };
  std::vector<Thread> workers(threads);
  for (Thread& worker : workers) worker = Thread(work);
  // The caller's stop condition need not be thread-safe, so only the caller evaluates it.
  constexpr std::chrono::milliseconds kStopPoll{20};
  while (!finished.wait_until(steady_now() + kStopPoll))
    if (must_stop()) is_stopped = true;
  workers.clear();
  return outcome;
}

}  // namespace lynxdb::base
