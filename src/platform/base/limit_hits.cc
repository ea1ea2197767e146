#include "platform/base/limit_hits.h"

#include <algorithm>
#include <utility>

namespace lynxdb::base {

void LimitHits::note(std::string_view limit, std::string_view tenant, std::string message) {
  const MutexLock lock(mutex_);
  forget_old();
  const auto same = std::ranges::find_if(
      hits_, [&](const LimitHit& hit) { return hit.limit == limit && hit.tenant == tenant; });
  const std::uint64_t before = same == hits_.end() ? 0 : same->count;
  if (same != hits_.end()) hits_.erase(same);
  if (hits_.size() == kHitsMax) hits_.erase(hits_.begin());
  hits_.push_back(
      {std::string(limit), std::string(tenant), std::move(message), before + 1, clock_.wall_ns()});
}

std::vector<LimitHit> LimitHits::recent() {
  const MutexLock lock(mutex_);
  forget_old();
  return {hits_.rbegin(), hits_.rend()};
}

void LimitHits::forget_old() {
  const std::int64_t now_ns = clock_.wall_ns();
  std::erase_if(hits_, [now_ns](const LimitHit& hit) {
    return std::chrono::nanoseconds(now_ns - hit.last_ns) >= kKeptFor;
  });
}

}  // namespace lynxdb::base
