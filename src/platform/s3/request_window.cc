#include "platform/s3/request_window.h"

#include <algorithm>

#include "platform/base/stop_scope.h"

namespace lynxdb::s3 {

bool RequestWindow::enter() {
  constexpr std::chrono::milliseconds kStopCheck{100};
  const base::MutexLock lock(mutex_);
  const auto place = waiting_.emplace(waiting_.end());
  const auto may_enter = [&]() REQUIRES(mutex_) {
    return size_ >= size_max_ || (place == waiting_.begin() && inside_ + 1 <= size_) ||
           clock_.monotonic() - served_at_ > kSilence;
  };
  bool has_place = may_enter();
  for (; !has_place && !base::must_stop(); has_place = may_enter())
    place->wait_until(mutex_, std::chrono::steady_clock::now() + kStopCheck);
  waiting_.erase(place);
  if (has_place) ++inside_;
  if (!waiting_.empty()) waiting_.front().notify_one();
  return has_place;
}

void RequestWindow::leave() {
  const base::MutexLock lock(mutex_);
  --inside_;
  if (!waiting_.empty()) waiting_.front().notify_one();
}

void RequestWindow::note_refused() {
  const base::MutexLock lock(mutex_);
  size_ = std::max(1.0, size_ - 1);
}

void RequestWindow::note_served() {
  constexpr double kGrowth = 1.0 / 3;
  const base::MutexLock lock(mutex_);
  size_ = std::min(size_max_, size_ + kGrowth);
  ++served_;
  served_at_ = clock_.monotonic();
}

std::uint64_t RequestWindow::served() const {
  const base::MutexLock lock(mutex_);
  return served_;
}

std::size_t RequestWindow::size() const {
  const base::MutexLock lock(mutex_);
  return static_cast<std::size_t>(size_);
}

bool RequestWindow::is_narrowed() const {
  const base::MutexLock lock(mutex_);
  return size_ < size_max_;
}

}  // namespace lynxdb::s3
