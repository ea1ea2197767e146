// What cluster.proto says, as plain structs: nothing outside this folder sees gRPC.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "consensus/metadata/ids.h"
#include "consensus/raft/types.h"
#include "platform/base/feature_level.h"

namespace lynxdb::cluster {

inline constexpr std::uint32_t kClusterProtocol = 1;

struct Peer {
  raft::NodeId raft_id;
  std::string address;  // host:port
};

// What a node says of itself.
struct Introduction {
  std::uint32_t protocol = kClusterProtocol;
  std::string node_name;
  std::uint64_t incarnation = 0;
  std::string cluster_id;  // Empty: it belongs to none yet.
  bool in_group = false;   // It has begun to take part in a Raft group.
  std::uint64_t seeds_hash = 0;
  std::int64_t wall_ms = 0;
  std::vector<Peer> members;     // That it knows of, when in_group.
  std::uint64_t process_id = 0;  // Random, of this run; 0 when it was not said.
  raft::NodeId raft_id;          // Its member of the group; kNobody when it was not said.
  base::FeatureLevel feature_level = base::FeatureLevel::kFirst;  // Of its cluster.
  base::FeatureLevel knows_level = base::kNewestFeatureLevel;     // Up to that one.
  raft::EntryId last{};  // The end of its Raft log, when in_group.
  bool has_leader = false;
  bool is_joining = false;  // It has no usable Raft log, and waits to be admitted.
  bool doubts_log = false;  // It has evidence that its Raft log is incomplete.
  // The highest level at which it lets a new cluster begin. 0.11.0 sends none, which reads as 1.
  base::FeatureLevel wants_level = base::kNewestFeatureLevel;
};

struct JoinRequest {
  std::string node_name;
  std::uint64_t incarnation = 0;
  std::string cluster_id;  // Empty: none yet.
  raft::NodeId raft_id;    // Never used before.
  raft::NodeId replaces;   // The id of this seed that it does not have any more, or kNobody.
  std::string address;
  bool meta = false;  // May vote.
  base::FeatureLevel knows_level = base::kNewestFeatureLevel;
};

// A node's sign of life.
struct Heartbeat {
  metadata::NodeId node;
  metadata::NodeEpoch epoch = 0;
};

struct JoinReply {
  std::string cluster_id;
  std::vector<Peer> members;
};

}  // namespace lynxdb::cluster
