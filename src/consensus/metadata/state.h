// What the cluster (or a single node) has agreed on: how far each partition is flushed, and which
// segments hold the flushed events. One applied state is one consistent manifest: every event below
// a partition's `flushed_offset` that retention has not dropped is in exactly one of its segments.
//
// In a cluster also: which nodes there are, which of them have a copy of each partition's log, and
// who leads it.
//
//   I9   for each partition: rows in segments' parts + retired_rows == flushed_offset
//   I11  offsets and segments change together, in one command
//   I15  what names an old node epoch or leader epoch changes nothing
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/api_key.h"
#include "consensus/metadata/ids.h"
#include "consensus/metadata/node.h"
#include "consensus/metadata/persistent_map.h"
#include "consensus/metadata/records.h"
#include "consensus/metadata/saved_search.h"
#include "consensus/metadata/segments.h"
#include "platform/base/feature_level.h"
#include "platform/base/result.h"

namespace lynxdb::metadata {

// The leader epochs of a log's unflushed batches, by the offsets where they begin.
using EpochStarts = std::map<Offset, LeaderEpoch>;

// A leader was elected without regard to one replica's log. Whatever that log holds from `offset`
// on, in epochs before `leader_epoch`, is not part of the partition any more.
struct LogFork {
  LeaderEpoch leader_epoch = 0;
  Offset offset = 0;
  bool is_loss = false;  // Committed events may well be missing from the leader's log.
  // Of the leader's log below `offset`, where the logs may part too. From feature level 10 on.
  EpochStarts epochs{};

  friend bool operator==(const LogFork&, const LogFork&) = default;
};

// Where the log of a partition is (Kafka's model: KIP-497, KIP-903, KIP-966). Empty on a single
// node, which leads everything.
struct Replication {
  std::vector<NodeId> replicas;  // Whoever shall have a copy; the first is the preferred leader.
  std::optional<NodeId> leader;
  std::vector<NodeId> isr;  // Have every committed event. Ascending, like elr.
  // Left the ISR, and nothing has been committed since. Below feature level 9 that is known only
  // while the ISR is smaller than min_isr. From level 9 on, a leader commits without them only
  // after a ChangeIsr has cleared this list and the next.
  std::vector<NodeId> elr;
  // From level 9 on: like `elr`, but restarted since, so their disks may have lost events. They
  // lead only after the logs have been compared (replication/election.h). Ascending.
  std::vector<NodeId> restarted;
  // From level 9 on. An entry stays until its node is in sync again.
  std::map<NodeId, LogFork> forks;
  // Every replica that was complete has reported that its log may be cut off, and this one was the
  // last of them. Whoever has the newest log may lead once it is back.
  std::optional<NodeId> last_complete;
  // How often it was led by a copy that may lack events.
  std::uint32_t losses_accepted = 0;

  friend bool operator==(const Replication&, const Replication&) = default;
};

struct PartitionState {
  LeaderEpoch leader_epoch = 1;
  std::uint32_t partition_epoch = 1;  // Grows at every change of `copies`.
  Offset flushed_offset = 0;          // Everything below it is in committed segments, or retired.
  std::uint64_t retired_rows = 0;     // Expired, erased, or summarized (summaries.h).
  Replication copies;

  friend bool operator==(const PartitionState&, const PartitionState&) = default;
};

// Each command makes a new state beside those that are read: they share what it leaves alone.
using Partitions = PersistentMap<PartitionId, PartitionState>;
using ApiKeys = PersistentMap<std::string, ApiKeyPtr>;             // By their hashes.
using SavedSearches = PersistentMap<std::string, SavedSearchPtr>;  // By their ids.

struct State {
  Version version = 0;
  std::string cluster_id;  // Random; given when the cluster was created.
  base::FeatureLevel feature_level = base::FeatureLevel::kFirst;
  SegmentId next_segment_id{1};
  std::uint32_t replication_factor = 1;
  std::uint32_t min_isr = 1;  // Events are committed while so many nodes have them.
  NodeId next_node_id{1};
  // Ordered, so that equal states have equal bytes.
  std::map<NodeId, NodeEntry> nodes;
  // Members of the Raft group that were removed with their nodes: they never come back.
  std::set<std::uint64_t> removed_members;
  // A person's wish: copies and leaders are spread evenly once, whatever the settings say.
  bool rebalance_wanted = false;
  Partitions partitions;
  Segments segments;
  ApiKeys keys;
  SavedSearches searches;
  Records records;
  // When a store that was in use reached feature level 8. 0: not yet, or it was created there.
  std::int64_t upgraded_ns = 0;
};

// Null when there is none.
const NodeEntry* find_node(const State& state, std::string_view name);

using StatePtr = std::shared_ptr<const State>;

// The state as bytes, versioned and checksummed (docs/formats/metadata-log.md). Equal states have
// equal bytes: nodes compare state_hash(). Errors: kCorruption, kTooNew.
void encode(const State& state, std::string& out);
Result<State> decode_state(std::string_view bytes);
std::uint64_t state_hash(const State& state);
// The least log that is worth a snapshot of `state`. Keeps the cost per command independent of the
// number of segments.
std::uint64_t log_bytes_per_snapshot(const State& state);

// A description of the first broken rule, or "" when `state` keeps I9 and its own order.
std::string find_fault(const State& state);

}  // namespace lynxdb::metadata
