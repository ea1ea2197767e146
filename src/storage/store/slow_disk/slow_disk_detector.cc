#include "storage/store/slow_disk/slow_disk_detector.h"

#include <algorithm>

namespace lynxdb::storage {
namespace {

// For operations that acknowledgements wait for, and for syncs that run in the background.
constexpr std::chrono::milliseconds kForegroundLimit{200};
constexpr std::chrono::milliseconds kBackgroundLimit{400};
// A disk that takes this much is busy rather than slow, and its queue explains long waits.
constexpr std::uint64_t kBusyBytesPerSecond = std::uint64_t{10} << 20U;
constexpr std::chrono::milliseconds kBusyLimit{5000};

constexpr std::size_t kStallWindowSeconds = 5;
constexpr std::size_t kStallSeconds = 3;
constexpr std::size_t kSlowWindowSeconds = 12;
constexpr std::size_t kSlowSeconds = 10;
constexpr std::uint64_t kRecoverySecondsMin = 15;
constexpr std::uint64_t kRecoverySecondsMax = 480;
constexpr std::uint64_t kRelapseSeconds = 600;

}  // namespace

void SlowDiskDetector::add(const DiskSample& sample) {
  seconds_.push_front({.written_bytes = sample.written_bytes});
  if (seconds_.size() > kSlowWindowSeconds) seconds_.pop_back();
  if (exceeds_limits(sample)) {
    seconds_.front().is_slow = true;
    last_slow_ = sample;
  } else {
    ++fast_seconds_;
  }
  if (is_stalling() && seconds_.front().is_slow) fast_seconds_ = 0;
  if (is_slow_) {
    is_slow_ = fast_seconds_ < recovery_seconds_;
  } else if (slow_among_last(kSlowWindowSeconds) >= kSlowSeconds) {
    become_slow();
  } else {
    ++healthy_seconds_;
  }
}

void SlowDiskDetector::become_slow() {
  if (healthy_seconds_ > kRelapseSeconds) recovery_seconds_ = 0;
  recovery_seconds_ = std::clamp(2 * recovery_seconds_, kRecoverySecondsMin, kRecoverySecondsMax);
  healthy_seconds_ = 0;
  is_slow_ = true;
}

bool SlowDiskDetector::exceeds_limits(const DiskSample& sample) const {
  std::uint64_t bytes = 0;
  for (const Second& second : seconds_) bytes += second.written_bytes;
  if (bytes >= kBusyBytesPerSecond * seconds_.size())
    return std::max(sample.write, sample.sync) > kBusyLimit;
  return sample.write > kForegroundLimit ||
         sample.sync > (sync_mode_ == SyncMode::kFsync ? kForegroundLimit : kBackgroundLimit);
}

std::size_t SlowDiskDetector::slow_among_last(std::size_t seconds) const {
  std::size_t slow = 0;
  for (std::size_t i = 0; i < std::min(seconds, seconds_.size()); ++i)
    slow += seconds_[i].is_slow ? 1 : 0;
  return slow;
}

bool SlowDiskDetector::is_stalling() const {
  return slow_among_last(kStallWindowSeconds) >= kStallSeconds;
}

bool SlowDiskDetector::is_in_doubt() const {
  return is_slow_ || slow_among_last(kStallWindowSeconds) > 0;
}

}  // namespace lynxdb::storage
