#include "ingest/core/linger.h"

#include <utility>

#include "platform/base/check.h"
#include "platform/base/rare_path.h"

namespace lynxdb::ingest {

Linger::Linger(const base::Clock& clock, const LingerOptions& options, Dispatch dispatch)
    : clock_(clock), options_(options), dispatch_(std::move(dispatch)) {}

bool Linger::try_hold(const Arrival& arrival, Task& task) {
  if (arrival.sender == 0) return false;
  const base::MutexLock lock(mutex_);
  const base::Clock::Monotonic now = clock_.monotonic();
  if (!has_paused(arrival.sender, now) || arrival.bytes > options_.request_bytes_max) return false;
  if (!joins_crowd(now) || stopping_ || is_full()) return false;
  if (group_.empty()) {
    const auto elapsed = std::chrono::nanoseconds(clock_.wall_ns()) % options_.interval;
    const base::SteadyTime end = base::steady_now() + options_.interval - elapsed;
    dispatcher_.submit([this, end] { dispatch_(await_group(end)); });
  }
  group_.push_back(std::move(task));
  group_bytes_ += arrival.bytes;
  if (is_full()) ended_early_.notify_one();
  return true;
}

// A new sender has not paused, and neither has one that another pushed out of the table.
bool Linger::has_paused(std::uint64_t sender, base::Clock::Monotonic now) {
  constexpr std::size_t kSlots = std::size_t{1} << 15U;
  senders_.resize(kSlots);
  const LastSeen last = std::exchange(senders_[sender % kSlots], {sender, now});
  return last.sender == sender && now - last.time >= options_.sender_pause_min;
}

bool Linger::joins_crowd(base::Clock::Monotonic now) {
  crowd_.push_back(now);
  if (crowd_.size() > options_.crowd_size) crowd_.pop_front();
  return crowd_.size() == options_.crowd_size && now - crowd_.front() <= options_.crowd_window;
}

bool Linger::is_full() const {
  return group_.size() >= options_.group_requests_max || group_bytes_ >= options_.group_bytes_max;
}

std::vector<Linger::Task> Linger::await_group(base::SteadyTime end) {
  const base::MutexLock lock(mutex_);
  while (!stopping_ && !is_full() && ended_early_.wait_until(mutex_, end)) {
  }
  LYNXDB_CHECK(!group_.empty());  // Each group is awaited once.
  if (group_.size() > 1) base::reached<"ingest: several requests are written together">();
  group_bytes_ = 0;
  return std::exchange(group_, {});
}

void Linger::stop() {
  {
    const base::MutexLock lock(mutex_);
    stopping_ = true;
    ended_early_.notify_one();
  }
  dispatcher_.stop();
}

}  // namespace lynxdb::ingest
