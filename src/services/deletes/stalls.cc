#include "services/deletes/stalls.h"

#include <algorithm>
#include <utility>

namespace lynxdb::deletes {

void Stalls::block(const std::string& step, Error reason) {
  const base::MutexLock lock(mutex_);
  const auto entry = stalls_.try_emplace(step, Stall{clock_.monotonic(), clock_.wall_ns(), reason});
  entry.first->second.reason = std::move(reason);
}

void Stalls::unblock(const std::string& step) {
  const base::MutexLock lock(mutex_);
  stalls_.erase(step);
}

void Stalls::keep_only(const std::set<std::string>& steps) {
  const base::MutexLock lock(mutex_);
  std::erase_if(stalls_, [&](const auto& entry) { return !steps.contains(entry.first); });
}

void Stalls::report(std::vector<base::Problem>& out) const {
  const base::MutexLock lock(mutex_);
  const auto overdue_at = [](const auto& entry) {
    const bool waits_for_reader = entry.second.reason.code == ErrorCode::kOverloaded;
    return entry.second.since + (waits_for_reader ? kPatienceWithReaders : kPatience);
  };
  const auto oldest = std::ranges::min_element(stalls_, {}, overdue_at);
  if (oldest == stalls_.end() || clock_.monotonic() < overdue_at(*oldest)) return;
  const auto& [step, stall] = *oldest;
  const std::string& advice = stall.reason.suggestion;
  out.push_back({.cause = "erasure_stuck",
                 .message = step + " is stuck: " + stall.reason.message,
                 .advice = advice.empty() ? "see `lynxdb deletes`" : advice,
                 .since_ns = stall.since_ns});
}

}  // namespace lynxdb::deletes
