// What a node has concluded about the speed of the disk that holds its write-ahead log.
#pragma once

#include <string>

namespace lynxdb::storage {

struct DiskHealth {
  bool is_stalling = false;  // Most of the last few seconds were slow. Too early to act on.
  bool is_slow = false;      // Slow for a while, and not yet fast for long enough since.
  bool is_hung = false;      // One write or sync has been running for many seconds.
  std::string symptom{};     // While it is slow, such as "writes to /data/wal take 2.0 s".
};

}  // namespace lynxdb::storage
