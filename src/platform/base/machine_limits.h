// What this process may use of the machine: all of it, or less in a container or a systemd unit
// with a limit.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace lynxdb::base {

// 0: unknown.
std::uint64_t usable_memory_bytes();
// At least 1, and as it was at the first call. More busy threads than this would use up a quota
// early in each period, and then all threads stand still, those of heartbeats too.
std::size_t usable_cores();

// The lowest limits of the control groups of `membership`, which is written as /proc/self/cgroup
// is, below `root` (/sys/fs/cgroup); of version 1 and 2. The largest number there is when there is
// none. A part of a core counts as one.
std::uint64_t memory_limit_bytes(const std::string& membership, const std::string& root);
std::uint64_t core_limit(const std::string& membership, const std::string& root);

}  // namespace lynxdb::base
