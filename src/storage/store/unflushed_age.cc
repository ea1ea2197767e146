#include "storage/store/unflushed_age.h"

#include <algorithm>
#include <utility>

namespace lynxdb::storage {

std::chrono::nanoseconds UnflushedAge::observe(std::span<const PartitionStatus> partitions,
                                               base::Clock::Monotonic now) {
  // At the limit the last sample absorbs new events, which can only overstate their age.
  constexpr std::size_t kSamplesMax = 1024;
  constexpr std::chrono::seconds kResolution{1};
  const base::MutexLock lock(mutex_);
  auto previous = std::exchange(samples_, {});
  base::Clock::Monotonic oldest = now;
  for (const PartitionStatus& partition : partitions) {
    const Offset end = partition.high_watermark;
    if (end <= partition.flushed_offset) continue;
    std::vector<Sample>& samples = samples_[partition.id] = std::move(previous[partition.id]);
    samples.erase(samples.begin(),
                  std::ranges::upper_bound(samples, partition.flushed_offset, {}, &Sample::end));
    if (samples.empty() || (end > samples.back().end && samples.size() < kSamplesMax &&
                            now - samples.back().time >= kResolution))
      samples.push_back({end, now});
    samples.back().end = std::max(samples.back().end, end);
    oldest = std::min(oldest, samples.front().time);
  }
  return now - oldest;
}

}  // namespace lynxdb::storage
