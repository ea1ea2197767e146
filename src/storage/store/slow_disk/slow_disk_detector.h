// Decides from one sample a second whether a disk is slow. Pure: no clock, thread or file.
//
// A second is slow if a write or sync exceeded its limit in it. The disk becomes slow when 10 of
// the last 12 seconds were, and recovers after 15 fast seconds. Each relapse doubles that time, so
// a disk that fails only under load does not make the cluster flap.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>

#include "storage/store/options.h"

namespace lynxdb::storage {

struct DiskSample {
  // The longest of this second.
  std::chrono::nanoseconds write{};
  std::chrono::nanoseconds sync{};
  std::uint64_t written_bytes = 0;  // By the whole process.
};

class SlowDiskDetector {
 public:
  explicit SlowDiskDetector(SyncMode sync_mode) : sync_mode_(sync_mode) {}

  void add(const DiskSample& sample);

  bool is_stalling() const;
  bool is_slow() const { return is_slow_; }
  // Every second needs evidence now, even if nothing is being written.
  bool is_in_doubt() const;
  // The latest sample that was slow.
  const DiskSample& last_slow() const { return last_slow_; }

 private:
  struct Second {
    bool is_slow = false;
    std::uint64_t written_bytes = 0;
  };

  bool exceeds_limits(const DiskSample& sample) const;
  std::size_t slow_among_last(std::size_t seconds) const;
  void become_slow();

  const SyncMode sync_mode_;
  std::deque<Second> seconds_;  // Newest first.
  DiskSample last_slow_;
  bool is_slow_ = false;
  std::uint64_t fast_seconds_ = 0;      // Since it last stalled.
  std::uint64_t healthy_seconds_ = 0;   // Since it last recovered.
  std::uint64_t recovery_seconds_ = 0;  // Zero if it was never slow.
};

}  // namespace lynxdb::storage
