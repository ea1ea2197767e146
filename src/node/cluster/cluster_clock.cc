#include "node/cluster/cluster_clock.h"

#include <algorithm>

#include "cluster/boot_time.h"

namespace lynxdb::node {

std::int64_t ClusterClock::machine_offset_ns() {
  return base::real_clock().wall_ns() - cluster::boot_time_ns();
}

std::int64_t ClusterClock::wall_ns() const {
  return is_known() ? cluster::boot_time_ns() + offset_ns_.load() : base::real_clock().wall_ns();
}

void ClusterClock::compare(std::vector<std::int64_t> offsets_ns, std::size_t nodes) {
  const std::int64_t own_ns = machine_offset_ns();
  offsets_ns.push_back(own_ns);
  std::ranges::sort(offsets_ns);
  const std::size_t most = nodes / 2 + 1;
  for (std::size_t first = 0; first + most <= offsets_ns.size(); ++first) {
    const std::int64_t earliest = offsets_ns[first];
    const std::int64_t latest = offsets_ns[first + most - 1];
    if (latest - earliest > kCloseNs) continue;
    const bool is_ours_right = latest >= own_ns - kCloseNs && earliest <= own_ns + kCloseNs;
    offset_ns_ = is_ours_right ? own_ns : offsets_ns[first + most / 2];
    is_known_ = true;
    is_agreed_ = true;
    return;
  }
  is_agreed_ = false;
}

}  // namespace lynxdb::node
