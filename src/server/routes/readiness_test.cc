// A restarted node waits for replicas that can catch up, and for nothing else.
#include "server/routes/readiness.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace lynxdb::server {
namespace {

ClusterStatus four_nodes_with(std::vector<std::string> replicas, std::vector<std::string> isr) {
  ClusterStatus status;
  status.replication_factor = 3;
  for (const char* name : {"a", "b", "c", "d"}) {
    status.nodes.emplace_back().name = name;
    status.nodes.back().is_alive = true;
  }
  ClusterPartitionStatus& partition = status.partitions.emplace_back();
  partition.leader = "a";
  partition.replicas = std::move(replicas);
  partition.isr = std::move(isr);
  return status;
}

TEST(Readiness, WaitsForARunningReplicaThatIsOutOfSync) {
  EXPECT_EQ(partitions_catching_up(four_nodes_with({"a", "b", "c"}, {"a", "b"})), 1U);
  EXPECT_EQ(partitions_catching_up(four_nodes_with({"a", "b", "c"}, {"a", "b", "c"})), 0U);
}

TEST(Readiness, DoesNotWaitForAnUnreachableNode) {
  ClusterStatus fenced = four_nodes_with({"a", "b", "c"}, {"a", "b"});
  ClusterStatus silent = fenced;
  fenced.nodes[2].is_alive = false;
  silent.nodes[2].is_silent = true;
  EXPECT_EQ(partitions_catching_up(fenced), 0U);
  EXPECT_EQ(partitions_catching_up(silent), 0U);
}

TEST(Readiness, DoesNotWaitForAMoveOrALeaderlessPartition) {
  EXPECT_EQ(partitions_catching_up(four_nodes_with({"a", "b", "c", "d"}, {"a", "b", "c"})), 0U);
  ClusterStatus leaderless = four_nodes_with({"a", "b", "c"}, {});
  leaderless.partitions[0].leader.clear();
  EXPECT_EQ(partitions_catching_up(leaderless), 0U);
}

}  // namespace
}  // namespace lynxdb::server
