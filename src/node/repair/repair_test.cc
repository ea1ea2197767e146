// A stopped node gets a repair that can lose data only when the findings prove the need.
#include "node/repair/repair.h"

#include <gtest/gtest.h>

#include "node/repair/stopped_node.h"
#include "platform/io/fault_file.h"

namespace lynxdb::node {
namespace {

StoppedNode stopped_raft_node(bool has_data) {
  StoppedNode node;
  node.is_in_cluster = node.uses_raft = true;
  node.has_data = has_data;
  if (has_data)
    node.recovery.emplace();
  else
    node.sources.emplace_back().manifest.cluster_id = "c1";
  return node;
}

TEST(Repair, AStaleNodeIsRecoveredOnlyAfterItsClusterRefusedToRun) {
  StoppedNode node = stopped_raft_node(true);
  node.recovery->is_rolled_back = true;
  EXPECT_EQ(repair_stopped_node(node).command, "server");
  node.refusal.is_rollback = true;
  EXPECT_EQ(repair_stopped_node(node).command, "cluster recover --yes");
  node.recovery->mark = {1, "other"};
  EXPECT_EQ(repair_stopped_node(node).command, "server");
}

TEST(Repair, ADivergedCopyLearnsOfTheClaimBeforeItGivesUpEvents) {
  StoppedNode node = stopped_raft_node(true);
  node.recovery->is_rolled_back = node.recovery->has_diverged = true;
  node.recovery->knows_divergence = true;
  const Repair repair = repair_stopped_node(node);
  EXPECT_EQ(repair.command, "cluster recover --yes --accept-loss");
  EXPECT_NE(repair.before.find("cluster claim"), std::string::npos);
}

TEST(Repair, AnEmptyNodeIsNotRebuiltWhileAPeerRuns) {
  StoppedNode node = stopped_raft_node(false);
  EXPECT_EQ(repair_stopped_node(node).command, "cluster rebuild c1");
  node.peers.push_back({.name = "peer", .is_listening = true});
  EXPECT_EQ(repair_stopped_node(node).command, "server");
}

TEST(Repair, ARebuildDependsOnWhatTheObjectStoreHolds) {
  StoppedNode node = stopped_raft_node(false);
  node.sources[0].unlisted_events = 7;
  EXPECT_EQ(repair_stopped_node(node).command, "cluster rebuild c1 --accept-loss");
  node.sources[0].is_readable = false;
  EXPECT_EQ(repair_stopped_node(node).command, "restore BACKUP_LOCATION --with-keys");
  node.sources.emplace_back().manifest.cluster_id = "c2";
  EXPECT_EQ(repair_stopped_node(node).command, "cluster rebuild --dry-run");
  node.sources[0].goes_on_as = "c2";
  EXPECT_EQ(repair_stopped_node(node).command, "cluster rebuild c2");
}

TEST(Repair, ARefusalOutlastsOtherErrorsUntilItIsCleared) {
  io::FaultFileSystem files;
  ASSERT_TRUE(files.create_directories("/data"));
  ASSERT_TRUE(save_refusal(files, "/data", "start once with --accept-log-damage"));
  ASSERT_TRUE(save_refusal(files, "/data", "the port is in use"));
  EXPECT_TRUE(read_refusal(files, "/data")->is_log_damage);
  ASSERT_TRUE(clear_refusal(files, "/data"));
  EXPECT_FALSE(read_refusal(files, "/data")->is_log_damage);
}

}  // namespace
}  // namespace lynxdb::node
