// Why a store takes no events for longer than a moment. In a cluster others should lead meanwhile.
#pragma once

#include <string>

#include "platform/base/error.h"

namespace lynxdb::storage {

inline constexpr const char* kLogFails = "log_fails";        // It cannot be written.
inline constexpr const char* kDiskFull = "disk_full";        // storage.disk_high_percent is used.
inline constexpr const char* kUploadsWait = "uploads_wait";  // storage.staging_max_bytes of them.
inline constexpr const char* kTakenOver = "taken_over";      // Another cluster owns the segments.
// Not the store's verdict but its node's, which still takes events.
inline constexpr const char* kSlowDisk = "slow_disk";

struct Trouble {
  std::string cause;  // One of these: for machines.
  base::Error error;
};

}  // namespace lynxdb::storage
