// With invariant checks on, a command that leaves the state inconsistent ends the process.
#include <cstdlib>
#include <string>

#include <gtest/gtest.h>

#include "consensus/metadata/command.h"
#include "consensus/metadata/transitions.h"
#include "platform/base/invariants.h"

namespace lynxdb::metadata {
namespace {

TEST(InvariantCheck, StopsAnInconsistentStateWhenEnabled) {
  State state = apply_command({}, CreateCluster{std::string(32, 'a'), 1}).value();
  state.partitions.edit(PartitionId(0))->flushed_offset = 5;  // No segment has these events.
  const RaiseFeatureLevel command{base::kNewestFeatureLevel};

  // ctest sets the variable, so this also covers the release build.
  if (base::enables_invariant_checks(std::getenv("LYNXDB_CHECK_INVARIANTS")))
    ASSERT_TRUE(base::checks_invariants());
  if (base::checks_invariants())
    EXPECT_DEATH((void)apply_command(state, command), "partition 0 is flushed to 5");
  else
    EXPECT_TRUE(apply_command(state, command).has_value());
}

TEST(InvariantCheck, OffsetsAndEpochsOnlyRise) {
  const State before = apply_command({}, CreateCluster{"c", 1}).value();
  State after = before;
  after.partitions.edit(PartitionId(0))->copies.leader = NodeId(1);
  EXPECT_EQ(find_transition_fault(before, after),
            "partition 0: its leader changed within an epoch");
  ++after.partitions.edit(PartitionId(0))->leader_epoch;
  EXPECT_EQ(find_transition_fault(before, after), "");
  EXPECT_EQ(find_transition_fault(after, before), "partition 0: its leader epoch fell");
  after.partitions.edit(PartitionId(0))->flushed_offset = 5;
  EXPECT_EQ(find_transition_fault(after, before), "partition 0: its flushed offset fell");
}

}  // namespace
}  // namespace lynxdb::metadata
