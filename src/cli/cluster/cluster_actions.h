// The flags and the longer actions of `lynxdb cluster`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/session.h"

namespace lynxdb::cli {

struct ClusterFlags {
  bool under_replicated = false;
  bool cancel = false;
  bool wait_for_drain = false;
  bool ignore_missing = false;
  bool force = false;
  bool accept_loss = false;
  bool with_keys = false;
  std::optional<std::string> node;
  std::optional<std::string> replication_factor;
  std::optional<std::string> min_isr;
};

// Orders it of the cluster with that id, "" when there is but one. Talks to the object store of the
// configuration, not to a server. Gives the exit code.
int rebuild_cluster(const Session& session, const std::string& cluster_id);
// Undoes a rebuild: gives the segments back to the cluster that was taken over.
int reclaim_cluster(const Session& session, const std::string& cluster_id);

// Makes the copy of a cluster that reports `token` the owner of its object store.
int claim_cluster(const Session& session, const std::string& token);

// Works on the stopped node of the configuration, and only previews without --yes. Returns the exit
// code.
int recover_cluster(const Session& session, const std::string& operand);

// `action` is "", "restore" or "discard". Returns the exit code.
int salvage_cluster(const Session& session, const std::string& action);

// How many replicas the node holds, according to the JSON of /cluster/status. nullopt if it is not
// a member.
std::optional<std::uint64_t> replicas_on_node(const std::string& status, const std::string& node);

// Polls until the node has no replicas or has been removed, for at most --timeout (default one
// hour). Failed requests are retried. Returns the exit code.
int wait_until_drained(const Session& session, const std::string& node);

}  // namespace lynxdb::cli
