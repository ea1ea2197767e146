// Routes writes and leadership around nodes with slow disks (docs/decisions/036-slow-disks.md).
//
// A slow node decides for itself whether to be avoided, and says so in its report. It asks for that
// only if at least half of the ingest nodes are fine, since moving helps nobody otherwise.
// Partition leaders then keep it out of their ISR, placement moves its partitions' leadership away,
// and the node passes on the leadership of the metadata.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "cluster/rpc/node_report.h"
#include "consensus/metadata/state.h"
#include "platform/base/clock.h"
#include "storage/store/slow_disk/disk_health.h"
#include "storage/store/trouble.h"

namespace lynxdb::node {

using DisksByNode = std::map<metadata::NodeId, cluster::NodeReport::Disk>;

// step() is for one thread, the rest for any.
class SlowDiskRouting {
 public:
  struct Options {
    std::string own_name;
    const base::Clock* clock = &base::real_clock();
    std::function<storage::DiskHealth()> own_disk;
    std::function<void(std::set<metadata::NodeId>)> set_avoided;
    std::function<bool()> leads_metadata;
    // As in cluster::MetadataEngine.
    std::function<std::optional<std::set<std::uint64_t>>()> voters;
    std::function<void(std::uint64_t)> pass_leadership;
  };

  explicit SlowDiskRouting(Options options);

  // About once a second, with what the other live nodes last reported.
  void step(const metadata::State& state, DisksByNode disks);

  cluster::NodeReport::Disk report() const;
  // While this node is avoided. It makes placement move leadership away, in older releases too.
  std::optional<storage::Trouble> trouble() const;
  // This disk and most others are stalling or slow.
  bool is_widespread() const { return is_widespread_; }

 private:
  void decide(const metadata::State& state, const DisksByNode& disks, metadata::NodeId own);
  void pass_on_metadata(const metadata::State& state, const DisksByNode& disks);

  const Options options_;
  std::atomic<bool> is_avoided_{false};
  std::atomic<bool> is_widespread_{false};
  std::size_t handovers_ = 0;  // Attempts since this node has been avoided.
  base::Clock::Monotonic next_handover_{};
};

}  // namespace lynxdb::node
