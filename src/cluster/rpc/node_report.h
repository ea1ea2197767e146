// What only a node itself knows of how it does: the others ask it when somebody wants to see it.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "consensus/metadata/ids.h"
#include "consensus/replication/epoch_history.h"
#include "platform/base/feature_level.h"
#include "platform/base/problems.h"
#include "storage/store/trouble.h"

namespace lynxdb::cluster {

struct NodeReport {
  struct Follower {
    metadata::NodeId node;
    metadata::Offset log_end = 0;  // Durable.
  };
  // Events of one index that are committed and in no segment that all nodes know.
  struct Unflushed {
    std::string index;
    std::uint64_t events = 0;
    // Of them, both included.
    std::int64_t first_ns = 0;
    std::int64_t last_ns = 0;
  };
  // What an election needs of a log that cannot change, because its partition has no leader.
  struct LogAtRest {
    metadata::LeaderEpoch leader_epoch = 0;  // In which there is none.
    metadata::Offset known_committed = 0;
    std::vector<replication::EpochStart> epochs{};
    replication::EpochStart lost_epoch{};
  };
  struct Copy {
    metadata::PartitionId partition;
    metadata::Offset high_watermark = 0;
    metadata::Offset log_end = 0;
    std::vector<Follower> followers;  // Of one that leads: those that go along.
    // Of one that leads: all from `flushed_offset` on, by index.
    metadata::Offset flushed_offset = 0;
    std::vector<Unflushed> unflushed{};
    std::optional<LogAtRest> at_rest{};
  };

  struct Disk {
    bool is_stalling = false;  // As in storage::DiskHealth.
    bool is_slow = false;
    bool is_avoided = false;  // The node asks to be left out of in-sync sets.
  };

  std::uint64_t pending_segments = 0;  // Complete, and not in the object store yet.
  std::uint64_t pending_bytes = 0;
  double pending_seconds = 0;          // How long the oldest has waited.
  std::uint64_t unflushed_events = 0;  // In memory, as leader and follower.
  std::uint64_t wal_bytes = 0;
  std::uint64_t disk_used_bytes = 0;   // Of the file system of its data directory.
  std::uint64_t disk_total_bytes = 0;  // 0: unknown.
  std::vector<Copy> copies;            // By partition.
  bool end_in_doubt = false;           // It started after a power loss, or with a torn log.
  std::int64_t wall_ns = 0;            // By its clock, when it answered.
  std::string retention{};             // Of its configuration: the same text for the same times.
  Disk disk{};
  std::string store_mark{};  // What it put into its object store, to be found by others.
  std::string version{};     // Of the program.
  base::FeatureLevel knows_level = base::kNewestFeatureLevel;  // Up to that one.
  base::FeatureLevel wants_level = base::kNewestFeatureLevel;  // No more, says its owner.
  std::optional<storage::Trouble> trouble{};                   // Why it takes no events.
  std::vector<base::Problem> problems{};
  std::set<metadata::NodeId> unreached_nodes{};  // They sent no report when it last asked.
  // How far that is ahead of the clock of the node that asked: for that node to work out.
  std::int64_t clock_ahead_ns = 0;
};

}  // namespace lynxdb::cluster
