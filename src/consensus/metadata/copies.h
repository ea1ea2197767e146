// Who leads a partition, and who may. No unclean election: whoever leads has every committed event.
#pragma once

#include <string>

#include "consensus/metadata/state.h"

namespace lynxdb::metadata {

// What a node that left still has of its logs.
enum class LeftLog : std::uint8_t {
  kWhole,       // All of it.
  kUnverified,  // All of it, if its disk can be trusted.
  kCutOff,      // Damage or a power loss may have taken its end.
  kNothing,     // Its disk is another one.
};

// Whether a replica that restarted leads only after a comparison of the logs.
inline bool compares_logs(const State& state) {
  return state.feature_level >= base::FeatureLevel::kLevel9;
}

// `node` has left: out of the ISR and into the ELR (below feature level 9 only when fewer than
// min_isr are left), and no leader any more. With an unverified log it moves on to `restarted`.
// Without all of its log it is in neither.
void leave(State& state, PartitionState& partition, NodeId node, LeftLog log);

// Makes sure that a live node of ISR or ELR leads, if there is one: of several in the ISR the one
// that leads the fewest partitions. Both epochs grow when the leader changes.
void elect(const State& state, PartitionState& partition);

// Gives the partition this ISR. Those who left it stay eligible when it is smaller than min_isr.
void set_isr(const State& state, PartitionState& partition, std::vector<NodeId> isr);

// A new leader, or none: both epochs grow.
void set_leader(PartitionState& partition, std::optional<NodeId> leader);

// "has ..." when a rule is broken, else "".
std::string find_fault(const State& state, const PartitionState& partition);

}  // namespace lynxdb::metadata
