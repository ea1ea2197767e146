// Plans `lynxdb cluster recover-partition`: an operator lets partitions without a leader continue
// from the logs that are left, although those may lack acknowledged events.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "consensus/metadata/command.h"
#include "node/cluster/cluster_reports.h"
#include "platform/base/result.h"

namespace lynxdb::node {

struct PartitionRecovery {
  metadata::ElectLeaders command{};
  std::size_t recovered = 0;
  std::size_t unavailable = 0;       // Partitions without a running replica; they stay as they are.
  std::uint64_t missing_events = 0;  // Known to be committed, and not in the new leaders' logs.

  std::string describe(bool dry_run) const;
};

// `partition`: empty for all that have no leader. `leader`: empty for the most complete log.
// Errors: kNotFound; kConflict, there is nothing to recover or no replica to do it with;
// kUnavailable, a running replica has not reported its log yet.
Result<PartitionRecovery> plan_recovery(const metadata::State& state, const ReportsByNode& reports,
                                        std::optional<std::uint32_t> partition,
                                        std::optional<metadata::NodeId> leader);

// How many partitions continued without this node's log although it may hold events that they lack.
std::size_t partitions_to_salvage(const metadata::State& state, metadata::NodeId node);

}  // namespace lynxdb::node
