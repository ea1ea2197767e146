// What a seed decides before a run starts: the cluster, its load, and a schedule of faults and
// operator actions. Each seed uses only some kinds of steps, since a mix of all hides most bugs.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tests/simulation/scheduler.h"

namespace lynxdb::simulation {

enum class Action : std::uint8_t {
  kKill,
  kPowerCut,
  kRestart,
  kPause,
  kSuspendAll,
  kPartition,
  kBreakLink,
  kDeposeLeaders,
  kSlowNetwork,
  kResetConnections,
  kSlowDisk,
  kFullDisk,
  kFailWrite,
  kFailSync,
  kDamageLog,
  kDamageMostLogs,
  kDamageMetadata,
  kLoseDisk,
  kRollBackDisk,
  kJumpClock,
  kJumpClockWhileDown,
  kBucketOutage,
  kBadBucket,
  kLoseObject,
  kAddNode,
  kDrainNode,
  kReplaceNode,
  kChangeReplication,
  kChangeRetention,
  kRaiseLevel,
  kFlush,
  kDelete,
  kDeleteAndUndo,
  kBackup,
  kSlowBackup,
  kWriteTable,
  kBurst,
};
inline constexpr std::size_t kActionCount = static_cast<std::size_t>(Action::kBurst) + 1;

std::string_view name_of(Action action);

// A single fault in a healthy cluster, after all others, so that its exact effect can be checked.
enum class Drill : std::uint8_t { kNone, kBreakLink, kStopVoters, kRollBackAll, kClone };

struct Step {
  Time at{};
  Action action{};
  std::uint64_t seed = 0;  // For its details, so that leaving out other steps does not change them.
};

struct Plan {
  std::uint64_t seed = 0;
  std::size_t nodes = 0;
  std::uint32_t partitions = 0;
  std::uint32_t replication_factor = 0;
  std::uint32_t min_isr = 0;
  bool syncs_every_write = false;
  bool starts_at_floor = false;
  std::map<std::string, std::string> settings{};  // Of every node.
  std::uint64_t log_file_bytes = 0;
  std::uint64_t l2_target_bytes = 0;
  double drift_max = 0;
  Scheduler::Options scheduling{};
  std::size_t writers = 0;
  Time write_interval{};  // Of each writer, on average.
  Time duration{};        // Of the faults.
  Time patience{};        // How long a step waits for the earlier ones, and for recovery.
  bool checks_garbage = false;
  bool rebuilds = false;
  bool has_views = false;
  Drill drill = Drill::kNone;
  std::vector<Step> steps{};  // By time.

  bool has(Action action) const;
  bool has_clock_jumps() const {
    return has(Action::kJumpClock) || has(Action::kJumpClockWhileDown);
  }
};

Plan make_plan(std::uint64_t seed);
std::string describe(const Plan& plan);

}  // namespace lynxdb::simulation
