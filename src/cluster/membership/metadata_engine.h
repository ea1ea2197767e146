// A metadata store of a cluster together with this node's membership: what a node is built on,
// whichever engine agrees on the metadata.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/liveness/cluster_metadata.h"
#include "cluster/rpc/data_handlers.h"
#include "cluster/rpc/peer_links.h"
#include "consensus/metadata/command.h"
#include "platform/base/log.h"

namespace lynxdb::cluster {

using base::Log;
using base::Severity;

// The command that founds a cluster, from the one that creates an empty one; called again until it
// succeeds. May block for seconds.
using Founding = std::function<Result<metadata::Command>(metadata::CreateCluster)>;
inline Result<metadata::Command> found_empty(metadata::CreateCluster create) {
  return metadata::Command(std::move(create));
}

// Thread-safe.
class MetadataEngine : public ClusterMetadata {
 public:
  // Once this node is a member of a cluster that has been created; or why that is not so yet.
  virtual Result<metadata::StatePtr> wait_formed(Deadline deadline) = 0;

  // Of the data directory.
  virtual std::uint64_t incarnation() const = 0;
  // metadata::NodeEntry::raft_id of this node: never that of a node that was removed.
  virtual std::uint64_t member_id() const = 0;
  // By which others reach the cluster port of this node. May change when it learns better.
  virtual std::string address() const = 0;
  // Of the node that leads; empty when that is not known.
  virtual std::string leader_address() const = 0;
  // What keeps this node from the metadata for longer than a moment, where the engine knows; with
  // a suggestion where that is outside of the nodes.
  virtual std::optional<Error> problem() const { return std::nullopt; }

  // See ClusterServer.
  virtual void set_data_handlers(DataHandlers* handlers) = 0;
  virtual int port() const = 0;
  virtual PeerLinks& links() = 0;

  // While this node leads, and once every member of the group has registered a node: one that has
  // not may be too old. Below the floor, no node registers and none is needed. Errors: those of
  // propose().
  virtual Result<> raise_feature_level(metadata::RaiseFeatureLevel raise) = 0;
  // Where members live that have not.
  virtual std::vector<std::string> unregistered_members() const { return {}; }
  // The NodeEntry::raft_id of each voter. Empty if the quorum is external.
  virtual std::optional<std::set<std::uint64_t>> voters() const { return std::nullopt; }

  // Starts to move leadership away from this node, which stays eligible, and returns at once. An
  // engine may ignore the suggested member.
  virtual void pass_leadership(std::uint64_t /*member_id*/) { give_way(); }
  // To another node, when this one leads. Errors: kUnavailable, kTimeout.
  virtual Result<> hand_over(Deadline deadline) = 0;
  // Takes part no more. Idempotent.
  virtual void stop() = 0;
};

}  // namespace lynxdb::cluster
