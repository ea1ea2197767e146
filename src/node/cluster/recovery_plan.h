// What `lynxdb cluster recover` would keep and lose, and whether it is safe to run. Pure functions
// of what survivor_recovery.h has found.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/membership/forced_group.h"
#include "cluster/rpc/messages.h"
#include "platform/base/result.h"
#include "storage/store/manifest/recovery_mark.h"
#include "storage/store/wal/wal_extents.h"

namespace lynxdb::node {

// Another node of the cluster, or a seed.
struct ProbedNode {
  std::string name;  // Its address, if no node is registered there.
  std::optional<cluster::Introduction> answer{};
  bool is_stopped = false;    // Its machine refused the connection.
  bool is_listening = false;  // Without an answer too, as when its TLS does not trust this node.
};

// Where the metadata is kept.
enum class RecoveredEngine : std::uint8_t { kRaft, kEtcd, kSingleServer };

struct RecoveryFindings {
  RecoveredEngine engine = RecoveredEngine::kRaft;
  cluster::Survivor survivor;
  cluster::SurvivingMetadata metadata;
  // Of the survivor's Raft log; empty if that is unusable.
  raft::NodeId member;
  raft::EntryId last;
  raft::Configuration members;
  bool log_was_cut = false;
  storage::WalExtents wal;
  std::vector<ProbedNode> nodes;
  bool is_seed = true;
  // From the object store.
  storage::RecoveryMark mark;
  std::vector<std::string> lease_holders;
  std::string successor;
  // The object store has a history that this metadata lacks. One stale Raft member looks the same.
  bool is_rolled_back = false;
  bool has_diverged = false;      // And this copy may have accepted events since.
  bool knows_divergence = false;  // The cluster itself has recorded that, so it is not just stale.
  std::uint64_t given_up_events = 0;  // At least so many were flushed only by this copy.
};

struct RecoveryPreview {
  std::uint64_t flushed_events = 0;
  std::uint64_t unflushed_events = 0;  // In the survivor's log.
  // Flushed by the lost nodes, but named neither in the survivor's metadata nor in the manifest; or
  // flushed by a copy whose history is given up.
  std::uint64_t lost_events = 0;
  std::vector<metadata::PartitionId> at_risk;  // Without an in-sync replica on the survivor.
  std::vector<std::string> warnings;
};

struct RecoveryConsent {
  bool force = false;
  bool accept_loss = false;
};

// The survivor is already the only voter of the newest generation.
bool is_recovered(const RecoveryFindings& found);
RecoveryPreview preview_recovery(const RecoveryFindings& found);
// kConflict: it would split the cluster, or lose more than necessary.
Result<> check_recovery(const RecoveryFindings& found, RecoveryConsent consent);

}  // namespace lynxdb::node
