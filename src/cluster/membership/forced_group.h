// Makes one surviving node the only voter of its cluster, after a majority has lost its metadata.
// Works offline, on the files of a stopped node (docs/decisions/011-forming.md).
#pragma once

#include <map>
#include <string>

#include "cluster/membership/generation.h"
#include "cluster/membership/member_files.h"
#include "consensus/metadata/state.h"
#include "platform/base/result.h"
#include "platform/io/file.h"

namespace lynxdb::cluster {

struct SurvivingMetadata {
  metadata::State state;
  // The manifest has changes that the node's log lacks. Who was in sync may then be out of date.
  bool was_behind = false;
};

// The newest metadata that the node's log and the manifest add up to. Either may be null.
// Errors: kNotFound, neither has a cluster; those of replay_member_log.
Result<SurvivingMetadata> surviving_metadata(const MemberFiles* member,
                                             const metadata::State* manifest);

// The manifest's segments and definitions, with the nodes and replicas of `logged`.
// Errors: kCorruption, they are of different clusters.
Result<SurvivingMetadata> adopt_manifest(const metadata::State& logged,
                                         const metadata::State& manifest);

struct Survivor {
  Identity identity;
  std::uint8_t roles = 0;
  std::string cluster_address;
  // The first offset in its write-ahead log, for each partition that it has there.
  std::map<metadata::PartitionId, metadata::Offset> log_starts{};
};

// What the new group starts from: every node fenced, every earlier member retired, and versions and
// epochs beyond any that the lost nodes can have used. Events between a partition's flushed offset
// and the start of the survivor's log are given up. `members` are those of the old group.
metadata::State state_after_recovery(metadata::State state, const Survivor& survivor,
                                     const raft::Configuration& members, raft::NodeId new_member);

// The same without a change of members, for etcd and for a single server, which has no nodes.
metadata::State state_after_rollback(metadata::State state, const Survivor& survivor);

// Replaces the node's Raft files. Atomic: after an interruption, the node's log still gives the
// same surviving_metadata() or the new group is complete. Errors: kIo, kCorruption.
Result<> force_group(io::FileSystem& files, const std::string& data_directory,
                     const metadata::State& state, const Survivor& survivor, Generation generation);

}  // namespace lynxdb::cluster
