// Which members of the Raft group should vote: a pure function that the leader calls repeatedly.
//
// A group has an odd number of voters, five at most. They are also spread
// across zones, and voters without the meta role are replaced. New voters are promoted before old
// ones are demoted, and demotions never leave fewer than three.
//
// An absent voter is the exception. It is demoted first, which never makes a majority harder to
// reach, whereas a fourth voter would have to answer for anything to be committed.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>

#include "consensus/metadata/state.h"
#include "consensus/raft/configuration.h"

namespace lynxdb::cluster {

// The next promotion or demotion. Empty if the voters are right, or a node has to return first.
// If it demotes `leader`, that member should hand over its leadership instead.
std::optional<raft::MembershipChange> plan_voters(const metadata::State& state,
                                                  const raft::Configuration& members,
                                                  raft::NodeId leader,
                                                  const std::set<raft::NodeId>& absent = {});

// Finds the voters that have been fenced or unregistered for longer than a restart takes. For one
// thread.
class AbsentVoters {
 public:
  static constexpr std::chrono::seconds kPatience{20};

  // To be called regularly on every member, so that a new leader need not start counting again.
  std::set<raft::NodeId> update(const metadata::State& state, const raft::Configuration& members,
                                std::chrono::steady_clock::time_point now);

 private:
  std::map<raft::NodeId, std::chrono::steady_clock::time_point> away_since_;
};

}  // namespace lynxdb::cluster
