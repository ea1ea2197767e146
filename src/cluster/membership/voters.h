// Which members of the Raft group should vote: a pure function that the leader calls repeatedly.
//
// A group has an odd number of voters, five at most. From feature level 8 on, they are also spread
// across zones, and voters without the meta role are replaced. New voters are promoted before old
// ones are demoted, and demotions never leave fewer than three.
#pragma once

#include <optional>

#include "consensus/metadata/state.h"
#include "consensus/raft/configuration.h"

namespace lynxdb::cluster {

// The next promotion or demotion. Empty if the voters are right, or a node has to return first.
// If it demotes `leader`, that member should hand over its leadership instead.
std::optional<raft::MembershipChange> plan_voters(const metadata::State& state,
                                                  const raft::Configuration& members,
                                                  raft::NodeId leader);

}  // namespace lynxdb::cluster
