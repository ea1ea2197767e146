// Changes to the metadata state. Each is compare-and-set: it says what it expects, and changes
// nothing when that is no longer so. Applying one is a pure function: no clock, no randomness.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/result.h"

namespace lynxdb::metadata {

// The first command of every log.
struct CreateCluster {
  std::string cluster_id;
  std::uint32_t partition_count = 1;
  std::uint32_t replication_factor = 1;
  std::uint32_t min_isr = 1;
};

// The first command, too: a cluster that goes on from what another one left in the object store. It
// has that one's segments, and its partitions' logs begin where they were flushed; nodes and copies
// are its own.
struct RestoreCluster {
  std::string cluster_id;
  std::uint32_t replication_factor = 1;
  std::uint32_t min_isr = 1;
  std::string left{};  // The State of the other, encoded.
  // Takes over its saved searches too, and so begins at their feature level. Nodes that do not know
  // that level cannot read this command.
  bool with_searches = false;
};

// Events [expected, flushed) of each partition are now in `segments`, all of them, once.
struct CommitFlush {
  struct Advance {
    PartitionId partition;
    LeaderEpoch leader_epoch = 0;
    Offset expected_offset = 0;  // The partition's flushed_offset now.
    Offset flushed_offset = 0;
  };
  std::vector<Advance> partitions;
  std::vector<SegmentEntry> segments;
  std::vector<RecordChange> changes{};  // List their retry ids. From feature level 11.
};

// Compaction: the same events in other segments. Rows of each partition must agree.
struct ReplaceSegments {
  std::vector<SegmentId> removed;
  std::vector<SegmentEntry> added;
};

// From feature level 8 on: a segment loses rows, which count as retired. It keeps its id, so that a
// dropped index still hides it.
struct EraseRows {
  SegmentId segment;
  std::string object_key;               // The one that it has now.
  std::optional<SegmentEntry> rest{};   // Empty: no row is left.
  std::vector<RecordChange> changes{};  // The delete's progress, committed with it.
};

// Retention: the events of these segments are gone on purpose.
struct DropSegments {
  std::vector<SegmentId> removed;
  // immutable_revision() of the state that it was planned from. Unless that is still current, the
  // segments of immutable indexes are refused.
  std::uint64_t immutable_revision = 0;
};

// --- Nodes ---------------------------------------------------------------------------------------

// A node starts: it gets a new epoch and is fenced until it has caught up. Refused while another
// node of that name lives.
struct RegisterNode {
  std::string name;
  std::uint64_t incarnation = 0;
  std::uint8_t roles = 0;
  std::uint64_t raft_id = 0;
  std::string cluster_address;
  std::string http_address;
  // Its epoch before: 0 when it is new. A registration that comes late, or twice, is refused: it
  // would take leadership from a node that lives and may still answer reads by its lease.
  NodeEpoch expected_epoch = 0;
  // Everything that it reported as durable is still in its log. If not, or if its incarnation is
  // new, it is no longer eligible to lead what it had.
  bool log_is_whole = false;
  // From feature level 9 on, with `log_is_whole`: a new process, which knows the log only from its
  // disk and cannot tell whether that lost anything.
  bool has_restarted = false;
};

// It fell silent, or stops: it leaves every ISR, and others lead.
struct FenceNode {
  NodeId node;
  NodeEpoch epoch = 0;
};

// It has caught up with the metadata.
struct UnfenceNode {
  NodeId node;
  NodeEpoch epoch = 0;
};

// For good: its member of the Raft group goes, too. It must be fenced and in no partition's
// replicas.
struct RemoveNode {
  NodeId node;
};

// Its copies shall go to others; or they may stay after all.
struct DrainNode {
  NodeId node;
  bool draining = true;
};

// --- Copies of partitions ------------------------------------------------------------------------

// A leader's proposal: these nodes, itself included, have what is committed.
struct ChangeIsr {
  struct Member {
    NodeId node;
    NodeEpoch epoch = 0;
  };
  PartitionId partition;
  LeaderEpoch leader_epoch = 0;
  std::uint32_t partition_epoch = 0;
  std::vector<Member> isr;
};

// Who shall have a copy. Its leader and enough complete copies must stay. Whoever proposes this for
// a node that lives makes sure that it knows of this partition epoch, and so that it does not lead.
struct AssignReplicas {
  PartitionId partition;
  std::uint32_t partition_epoch = 0;
  std::vector<NodeId> replicas;
};

// To another node of the ISR.
struct MoveLeader {
  PartitionId partition;
  LeaderEpoch leader_epoch = 0;
  NodeId to;
};

// A node that may lack committed events leads, for nobody else is left: a person's decision, or
// that of the cluster after a power loss of all complete copies (Replication::last_complete).
// Only old logs hold it: ElectLeaders has taken its place.
struct AcceptLoss {
  PartitionId partition;
  std::uint32_t partition_epoch = 0;
  NodeId leader;
};

// From feature level 9 on: leaders for partitions that have none, chosen by comparing the logs of
// their replicas. All take effect or none.
struct ElectLeaders {
  struct Election {
    PartitionId partition;
    std::uint32_t partition_epoch = 0;
    NodeId leader;
    NodeEpoch node_epoch = 0;  // In which the leader reported its log.
    Offset log_end = 0;
    std::vector<NodeId> compared{};  // The replicas whose committed events that log covers.
    bool accepts_loss = false;       // An operator's decision; `compared` is then ignored.
    // The compared logs may lack their last commits, so the others must keep all that they hold.
    bool suspects_loss = false;
    EpochStarts epochs{};  // Of the leader's log. From feature level 10 on.
  };
  std::vector<Election> elections;
};

// Copies and leaders shall be spread evenly; or they are.
struct WantRebalance {
  bool wanted = true;
};

// From then on nodes write what that level brings; those that do not know it cannot go on. By one
// level at a time or several, never back.
struct RaiseFeatureLevel {
  base::FeatureLevel level = base::FeatureLevel::kFirst;
  std::int64_t upgraded_ns = 0;  // From level 8 on: the time now, or 0 for a new store.
  // From level 11 on: a new store enforces keys from its first moment (key_mode.h).
  bool enforces_keys = false;
};

// These three from feature level 4 on.
struct CreateKey {
  ApiKey key;
  bool only_as_first = false;  // Of several nodes that start, one makes the first key.
};

// Refused for the last root key. A key that is revoked already, or unknown, stays as it is.
struct RevokeKey {
  std::string hash;
  std::int64_t time_ns = 0;
};

struct NoteKeyUse {
  std::vector<std::string> hashes{};
  std::int64_t time_ns = 0;
};

// These two from feature level 5 on. Refused when the name is taken, or there is no room.
struct SaveSearch {
  SavedSearch search;
  bool replaces = false;  // Whether one with its id is there.
};

// A search that is gone already stays so.
struct DeleteSearch {
  std::string id;
};

// From feature level 8 on: all changes or none. Propose it through change_records().
struct ChangeRecords {
  std::vector<RecordChange> changes;
};

// From feature level 8 on. A node keeps its zone across registrations.
struct SetZone {
  NodeId node;
  NodeEpoch epoch = 0;
  std::string zone;
};

// From feature level 8 on. A higher min_isr waits until every partition has that many replicas in
// sync (replication_policy.h).
struct SetReplication {
  std::uint32_t replication_factor = 1;
  std::uint32_t min_isr = 1;
};

using Command =
    std::variant<CreateCluster, CommitFlush, ReplaceSegments, DropSegments, RegisterNode, FenceNode,
                 UnfenceNode, RemoveNode, ChangeIsr, AssignReplicas, MoveLeader, AcceptLoss,
                 DrainNode, WantRebalance, RestoreCluster, RaiseFeatureLevel, CreateKey, RevokeKey,
                 NoteKeyUse, SaveSearch, DeleteSearch, ChangeRecords, SetZone, SetReplication,
                 EraseRows, ElectLeaders>;

// Of what founds a cluster; "" of other commands.
std::string cluster_id_of(const Command& command);

void encode(const Command& command, std::string& out);
// Errors: kCorruption, kTooNew: nobody may go on without it.
Result<Command> decode_command(std::string_view bytes);

// The state after `command`, one version later. kConflict when the command expects another state
// than this one (stale epoch, moved offset, segment gone, wrong row counts): nothing changes.
Result<State> apply_command(const State& state, const Command& command);

}  // namespace lynxdb::metadata
