#include "platform/s3/backoff.h"

#include <algorithm>

#include "platform/base/backoff.h"
#include "platform/base/stop_scope.h"

namespace lynxdb::s3 {

using std::chrono::milliseconds;

namespace {

// How often somebody looks whether it is waited for still.
constexpr milliseconds kLook{100};

}  // namespace

milliseconds Backoff::length(int attempt, milliseconds first, milliseconds longest,
                             std::uint64_t random) {
  const auto doublings = static_cast<std::uint32_t>(std::max(attempt - 1, 0));
  return base::with_jitter(base::exponential_pause(first, longest, doublings), random);
}

bool Backoff::pause(int attempt, milliseconds at_least) {
  const base::MutexLock lock(mutex_);
  const milliseconds pause =
      std::max(length(attempt, first_, longest_, random_()), std::min(at_least, longest_));
  const auto end = std::chrono::steady_clock::now() + pause;
  while (!cancelled_ && !base::must_stop()) {
    const auto now = std::chrono::steady_clock::now();
    if (now >= end) return true;
    changed_.wait_until(mutex_, std::min(end, now + kLook));
  }
  return false;
}

void Backoff::cancel() {
  const base::MutexLock lock(mutex_);
  cancelled_ = true;
  changed_.notify_all();
}

}  // namespace lynxdb::s3
