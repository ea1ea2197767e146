#include "query/execution/spare_core.h"

#include <algorithm>

namespace lynxdb::query {

SpareCore::SpareCore(std::size_t cores, std::chrono::milliseconds lease, const base::Clock& clock)
    : has_core_to_spare_(cores > 1),
      clock_(clock),
      lane_(has_core_to_spare_ ? cores - 1 : 1, lease, base::PendingWrites::of_process(), clock) {}

void SpareCore::note_backlog(std::string_view tenant) {
  const CpuLane::Time now = clock_.monotonic();
  const base::MutexLock lock(mutex_);
  std::erase_if(backlog_until_, [now](const auto& entry) { return entry.second <= now; });
  backlog_until_[std::string(tenant)] = now + kHold;
}

void SpareCore::note_query(std::string_view tenant, bool is_crowded_out) {
  if (!has_core_to_spare_) return;
  const base::MutexLock lock(mutex_);
  const CpuLane::Time now = clock_.monotonic();
  const auto is_anothers = [&](const auto& entry) {
    return entry.first != tenant && now < entry.second;
  };
  if (is_crowded_out || std::ranges::any_of(backlog_until_, is_anothers)) kept_until_ = now + kHold;
}

// Asked before every heavy turn, so it reads the clock only if a core was ever kept.
bool SpareCore::is_kept() const {
  const CpuLane::Time until = kept_until_;
  return until != CpuLane::Time::min() && clock_.monotonic() < until;
}

bool SpareCore::is_kept_from(std::string_view tenant) const {
  if (!is_kept()) return false;
  const base::MutexLock lock(mutex_);
  const auto found = backlog_until_.find(tenant);
  return found != backlog_until_.end() && clock_.monotonic() < found->second;
}

}  // namespace lynxdb::query
