#include "platform/base/memory_gate.h"

#include "platform/base/runtime.h"
#include "platform/base/stop_scope.h"

namespace lynxdb::base {

bool MemoryGate::admits(std::uint64_t bytes) const {
  return used_bytes_ == 0 || used_bytes_ + bytes <= limit_bytes_ ||
         (patience_.count() > 0 && steady_now() - moved_at_ >= patience_);
}

std::shared_ptr<const void> MemoryGate::reserve(std::uint64_t bytes) {
  constexpr std::chrono::milliseconds kStopCheckInterval{20};
  {
    const MutexLock lock(mutex_);
    const auto place = waiting_.insert(waiting_.end(), bytes);
    bool is_stopped = false;
    while (!is_stopped && (place != waiting_.begin() || !admits(bytes))) {
      if (patience_.count() == 0) {
        changed_.wait(mutex_);
      } else {
        (void)changed_.wait_until(mutex_, steady_now() + kStopCheckInterval);
        is_stopped = must_stop();
      }
    }
    waiting_.erase(place);
    changed_.notify_all();
    if (is_stopped) return nullptr;
    used_bytes_ += bytes;
    moved_at_ = steady_now();
  }
  return {this, [this, bytes](const void*) {
            const MutexLock lock(mutex_);
            used_bytes_ -= bytes;
            moved_at_ = steady_now();
            changed_.notify_all();
          }};
}

std::uint64_t MemoryGate::used_bytes() const {
  const MutexLock lock(mutex_);
  return used_bytes_;
}

}  // namespace lynxdb::base
