// While this node leads the metadata, it proposes what plan_placement() says, again and again: new
// partitions get their copies, copies of nodes that are gone are made anew, load is evened out.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <set>

#include "cluster/liveness/cluster_metadata.h"
#include "cluster/placement/placement.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"

namespace lynxdb::cluster {

struct PlacementLoopOptions {
  PlacementOptions placement;
  std::chrono::milliseconds interval{100};
  // A node that was fenced for so long is not waited for.
  std::chrono::milliseconds gone_after{10'000};
  // A copy is not taken from a live node so soon after its partition's leader changed: until its
  // lease is over, and it has heard of it, it may believe that it still leads. This is also the
  // time in which a dead node is fenced.
  std::chrono::milliseconds keeps_copy{6'000};
  // Gives PlacementOptions::badly_linked. Optional.
  std::function<std::set<metadata::NodeId>()> badly_linked{};
};

class PlacementLoop {
 public:
  PlacementLoop(ClusterMetadata& metadata, PlacementLoopOptions options);

  // Takes effect with the next plan.
  void set_balances(bool balances) EXCLUDES(mutex_);
  // The same: PlacementOptions::refusing.
  void set_refusing(std::set<metadata::NodeId> refusing) EXCLUDES(mutex_);
  // Idempotent.
  void stop() { thread_.stop(); }

 private:
  using Clock = std::chrono::steady_clock;
  struct WantedSince {
    metadata::LeaderEpoch epoch = 0;
    std::uint32_t replication_factor = 0;
    Clock::time_point since;
  };
  struct LedSince {
    metadata::LeaderEpoch epoch = 0;
    Clock::time_point since;
  };

  // Everything that a plan depends on.
  struct Inputs {
    metadata::Version version = 0;
    std::set<metadata::NodeId> gone;
    std::set<metadata::NodeId> refusing;
    std::set<metadata::NodeId> badly_linked;
    bool balances = false;

    friend bool operator==(const Inputs&, const Inputs&) = default;
  };

  void look();
  std::set<metadata::NodeId> gone(const metadata::State& state);
  void note_leaders(const metadata::State& state);
  bool takes_too_soon(const metadata::State& state, const metadata::Command& command) const;
  void forget_outdated_waits(const metadata::State& state);
  bool may_leave_only_the_dead(const metadata::State& state, const metadata::Command& command);

  ClusterMetadata& metadata_;
  const PlacementLoopOptions options_;
  // The thread's; forgotten when this node does not lead.
  std::map<metadata::NodeId, Clock::time_point> fenced_since_;
  std::map<metadata::PartitionId, LedSince> led_since_;
  std::map<metadata::PartitionId, WantedSince> single_replica_;
  Inputs settled_;  // Of the last empty plan.

  base::Mutex mutex_;
  bool balances_ GUARDED_BY(mutex_);
  std::set<metadata::NodeId> refusing_ GUARDED_BY(mutex_);

  base::PeriodicThread thread_;
};

}  // namespace lynxdb::cluster
