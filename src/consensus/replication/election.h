// Chooses a leader for a partition whose complete replicas have all restarted. None of them can
// know that its disk kept everything, so their logs are compared
// (docs/decisions/010-replication.md).
//
// A *witness* is a replica that acknowledged the partition's last commit; the metadata lists them
// in `elr` and `restarted`. An intact witness holds every committed event. The newest log of any
// two witnesses is therefore complete even if one disk is bad, and that of all witnesses is
// complete if one disk is good.
//
// Pure functions: the caller collects the logs and proposes the result.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "consensus/metadata/command.h"
#include "consensus/replication/epoch_history.h"

namespace lynxdb::replication {

// Taken after the replica learned that the partition has no leader, so the log cannot change.
struct LogSummary {
  Offset end = 0;
  Offset known_committed = 0;  // Above `end` if the replica knows that it lost records.
  EpochHistory epochs{};
  bool end_in_doubt = false;  // A power loss or a torn write may have cut it short.
  EpochStart lost_epoch{};    // Of the last committed record that it lost. Epoch 0: none.
};

using LogSummaries = std::map<NodeId, LogSummary>;  // Of running replicas.

struct ElectionResult {
  enum class Outcome : std::uint8_t {
    kElected,
    kPrefersToWait,    // Safe against one bad disk, but `awaited` may still come.
    kNeedsReplicas,    // Unsafe without `awaited`.
    kNoWitnessIsLeft,  // All have lost their disks.
    kLogsAreShort,     // Even the best log lacks `missing_events` committed events.
  };
  Outcome outcome = Outcome::kNeedsReplicas;
  std::optional<NodeId> best{};  // The most complete log, whatever the outcome.
  std::vector<NodeId> awaited{};
  std::uint64_t missing_events = 0;
};

// `is_overdue`: the absent replicas have had their time, so kPrefersToWait becomes kElected. Of
// equal logs, that of the node with the lowest `load` wins.
ElectionResult compare_logs(const metadata::State& state, PartitionId partition,
                            const LogSummaries& logs, bool is_overdue,
                            const std::map<NodeId, std::size_t>& load = {});

// How many events that some replica knows to be committed are missing from the log of `leader`.
std::uint64_t missing_events(const metadata::PartitionState& row, const LogSummaries& logs,
                             NodeId leader);

// The entry of ElectLeaders that makes `leader`, which has one of `logs`, the partition's leader.
metadata::ElectLeaders::Election election_of(const metadata::State& state, PartitionId partition,
                                             const LogSummaries& logs, NodeId leader);

}  // namespace lynxdb::replication
