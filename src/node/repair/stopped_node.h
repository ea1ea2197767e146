// Inspects a node that is not running: its data_dir, its peers and the object store.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/cluster/rebuild.h"
#include "node/cluster/recovery_plan.h"
#include "node/repair/refusal.h"
#include "platform/config/server_config.h"

namespace lynxdb::node {

struct StoppedNode {
  bool is_in_cluster = false;
  bool uses_raft = false;
  bool has_data = false;
  Refusal refusal;
  std::string metadata_damage;  // Of both copies of a single server.
  std::string log_damage;
  std::vector<ProbedNode> peers;
  std::optional<RecoveryFindings> recovery;  // Needs data and a shared object store.
  // These two are read only if the node has no usable metadata.
  bool is_rebuild_ordered = false;
  std::vector<RebuildSource> sources;
};

// Whether a server has stored anything there.
bool has_node_data(const std::string& directory);

// Changes no data. Errors: those of the disk and the object store.
Result<StoppedNode> inspect_stopped_node(const config::ServerConfig& config);

}  // namespace lynxdb::node
