// Which nodes the leader of the metadata believes dead (REPLICATION E1, E2): a pure function of
// what it heard and when. A node that falls silent is given the fence time; one whose machine
// answers that nobody listens at its port any more is known to be dead at once. Who did not look
// for a while, because it slept, begins anew: what it did not hear proves nothing.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "consensus/metadata/command.h"
#include "consensus/metadata/state.h"

namespace lynxdb::cluster {

struct FailureDetectorOptions {
  std::chrono::milliseconds fence_timeout{6000};
  // So many times in a row nobody listened: a restart closes the port for a moment, too.
  unsigned refusals_max = 2;
  // Where others can lead without this node's help: who hears less than half of the nodes is cut
  // off itself, and fences nobody for silence. (Who leads a Raft group is heard by a majority.)
  bool needs_others = false;
};

// Times are of one clock that counts suspended time (CLOCK_BOOTTIME), in ms. One thread.
class FailureDetector {
 public:
  explicit FailureDetector(FailureDetectorOptions options) : options_(options) {}

  // This node leads from now on: everybody gets the full time again. `is_unopposed`: others could
  // have led and did not, so whoever is silent is dead.
  void lead(bool is_unopposed = false);
  // Nodes that are not fenced, as the state has them. A new life begins with the full time. To be
  // called several times within the fence time: a longer gap is a pause of this node.
  void update(const metadata::State& state, std::int64_t now_ms);
  // False: it is being fenced, and must not be told that it still counts.
  bool heard(metadata::NodeId node, metadata::NodeEpoch epoch, std::int64_t now_ms);
  // Its port was knocked at.
  void refused(metadata::NodeId node);
  void answered(metadata::NodeId node);
  // It will be fenced, even if it speaks in the meantime: the command may be on record already.
  void condemn(const metadata::FenceNode& fence) { condemned_[fence.node] = fence.epoch; }
  // This life has been fenced: if the node comes back with it, it gets the full time.
  void fenced(const metadata::FenceNode& fence);

  // Whom to fence now.
  std::vector<metadata::FenceNode> dead(std::int64_t now_ms) const;
  // Another node should lead.
  bool is_cut_off(std::int64_t now_ms) const;

 private:
  struct Life {
    metadata::NodeEpoch epoch = 0;
    std::int64_t heard_ms = 0;
    unsigned refusals = 0;
  };

  bool is_condemned(metadata::NodeId node, metadata::NodeEpoch epoch) const;
  bool is_silent(const Life& life, std::int64_t now_ms) const {
    return now_ms - life.heard_ms >= options_.fence_timeout.count();
  }

  FailureDetectorOptions options_;
  std::map<metadata::NodeId, Life> lives_;
  std::map<metadata::NodeId, metadata::NodeEpoch> condemned_;
  std::map<metadata::NodeId, std::int64_t> silenced_ms_;  // Fenced for silence, lately.
  std::int64_t updated_ms_ = 0;
  bool is_unopposed_ = false;         // Until half of the nodes are heard.
  std::set<metadata::NodeId> heard_;  // Since this node leads.
};

}  // namespace lynxdb::cluster
