// Which nodes shall have copies of which partitions, and lead them: a pure function of the
// metadata. The node that leads the metadata asks it again and again and proposes what it says;
// every answer is a small step that leaves each partition as well copied as it was.
//
//   new partitions   on the nodes that have least, leaders spread evenly
//   a node is gone   its copies are made anew elsewhere; nothing else moves
//   nodes fell       a partition that lacks so many live copies that nothing is committed gets more
//   silent           at once: they may come back, but writes need not wait for that
//   a link breaks    a partition whose leader is cut off from all its followers gets a copy on a
//                    third node: with the only complete one, the leader could not withdraw
//   a node is new    others give copies away one by one, until nobody has two more than it: first
//                    the new copy joins the ISR, then the old one goes
//   a node drains    its copies are made anew elsewhere first, as many at a time as for balance;
//                    once it has none and has stopped it is forgotten
//   zones            a partition's replicas are spread across zones as evenly as the live nodes
//                    allow, even if balancing is off; balancing never makes that spread worse
//   a node loses     its replicas move away as if it were draining
//   the ingest role
//   leaders          move within the ISR until nobody leads two more than another
//   a node takes     others lead what it led, at once; it keeps its copies, and gets new ones only
//   no events        when nobody else is left
#pragma once

#include <cstddef>
#include <set>
#include <vector>

#include "consensus/metadata/command.h"

namespace lynxdb::cluster {

struct PlacementOptions {
  // Partitions on the move at a time, for balance. Copies of gone nodes are not counted: they are
  // missing already.
  std::size_t moves_max = 2;
  // Commands of one plan.
  std::size_t commands_max = 64;
  // cluster.rebalance_enabled: false leaves what is complete where it is, unless a person asked for
  // balance (State::rebalance_wanted).
  bool balances = true;
  // Live nodes that take no events for now: their disks are nearly full, for example. Also
  // those whose disks are slow.
  std::set<metadata::NodeId> refusing{};
  // The ends of broken links between live nodes.
  std::set<metadata::NodeId> badly_linked{};
};

// `gone`: nodes that were silent for so long that they are not waited for. All of the commands fit
// the state when they are proposed in this order. Empty: all is as it should be, or has to wait.
std::vector<metadata::Command> plan_placement(const metadata::State& state,
                                              const std::set<metadata::NodeId>& gone,
                                              const PlacementOptions& options);

// The state that these plans lead to, if every live follower catches up. Segments are left out.
metadata::State placed(metadata::State state, const std::set<metadata::NodeId>& gone);

}  // namespace lynxdb::cluster
