// With invariant checks on, a command that leaves the state inconsistent ends the process.
#include <cstdlib>
#include <string>

#include <gtest/gtest.h>

#include "consensus/metadata/command.h"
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

}  // namespace
}  // namespace lynxdb::metadata
