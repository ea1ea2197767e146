// What two nodes exchange when one tests its link to the other (liveness/link_table.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "consensus/metadata/ids.h"

namespace lynxdb::cluster {

// Keeps a probe and its reply within one small packet, however large the cluster is.
inline constexpr std::size_t kProbeNodesMax = 16;

enum class LinkFault : std::uint8_t { kNone = 0, kCut = 1, kDropsLargePackets = 2 };

// What decides which end of a broken link withdraws.
struct NodeStanding {
  metadata::NodeId node;
  std::uint32_t broken_links = 0;
  std::uint32_t priority = 0;  // Of two otherwise equal nodes, the higher one stays.
  bool is_withdrawn = false;
  bool is_fit = true;      // Its log works.
  bool is_steady = false;  // Set by a witness: it has answered all recent probes in time.

  bool operator==(const NodeStanding&) const = default;
};

struct Probe {
  metadata::NodeId from;
  metadata::NodeId to;
  std::vector<metadata::NodeId> unreachable{};  // Does the receiver reach these?
};

struct ProbeReply {
  NodeStanding standing;
  LinkFault fault = LinkFault::kNone;     // What the receiver's own probes to the sender show.
  std::vector<NodeStanding> witnessed{};  // Those of `unreachable` that it reaches.
};

}  // namespace lynxdb::cluster
