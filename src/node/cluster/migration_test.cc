// A cluster below the floor waits for its nodes, but not for ever, and a new one begins at the
// level that all founders can follow.
#include "node/cluster/migration.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/replication/testing.h"
#include "platform/io/fault_file.h"

namespace lynxdb::node {
namespace {

class RaisePlanning : public ::testing::Test {
 protected:
  static constexpr std::int64_t kPlannedNs = 1'768'472'000'000'000'000;

  cluster::Introduction& answers(const std::string& name) {
    cluster::Introduction peer;
    peer.node_name = name;
    peer.cluster_id = "c";
    attendance_.answers.push_back({name + ":9400", peer});
    return *attendance_.answers.back().introduction;
  }
  // Nodes n1 to n4, with replicas that may hold events.
  void use_old_cluster() { state_ = replication::testing::Cluster().state(); }
  RaisePlan plan() const { return plan_raise(state_, attendance_, kPlannedNs); }

  metadata::State state_ = metadata::apply_command({}, metadata::CreateCluster{"c", 1}).value();
  Attendance attendance_{.own_name = "n1", .patience = std::chrono::minutes(1)};
};

TEST_F(RaisePlanning, ANewClusterBeginsAtWhatAllFoundersKnowAndAllow) {
  cluster::Introduction& other = answers("n2");
  EXPECT_EQ(plan().command.value().level, base::kNewestFeatureLevel);
  EXPECT_EQ(plan().command.value().upgraded_ns, 0);
  other.wants_level = base::kFloorFeatureLevel;
  EXPECT_EQ(plan().command.value().level, base::kFloorFeatureLevel);
  attendance_.answers.clear();
  attendance_.own_limit = base::kFloorFeatureLevel;
  EXPECT_EQ(plan().command.value().level, base::kFloorFeatureLevel);
}

TEST_F(RaisePlanning, AFounderOfTheLatestReleaseLeavesTheClusterNewAndAtTheFloor) {
  use_old_cluster();
  cluster::Introduction& other = answers("n2");
  other.knows_level = base::kFloorFeatureLevel;
  other.wants_level = base::FeatureLevel::kFirst;  // It does not say.
  EXPECT_EQ(plan().command.value().level, base::kFloorFeatureLevel);
  EXPECT_EQ(plan().command.value().upgraded_ns, 0);
}

TEST_F(RaisePlanning, AnAbsentFounderDelaysANewClusterOnlyForSeconds) {
  attendance_.unregistered_members = {"n2:9400", "n3:9400"};
  answers("n2");
  EXPECT_FALSE(plan().command);
  EXPECT_THAT(plan().missing, ::testing::ElementsAre("n3:9400"));
  attendance_.waited = std::chrono::seconds(3);
  EXPECT_EQ(plan().command.value().level, base::kNewestFeatureLevel);
}

TEST_F(RaisePlanning, AnOldClusterRisesToTheFloorOnceAllNodesAreThere) {
  use_old_cluster();
  answers("n2");
  answers("n3").cluster_id = "another";
  attendance_.answers.push_back({"n4:9400", std::nullopt});
  EXPECT_FALSE(plan().command);
  EXPECT_THAT(plan().missing, ::testing::ElementsAre("n3", "n4"));
  answers("n3");
  answers("n4");
  EXPECT_EQ(plan().command.value().level, base::kFloorFeatureLevel);
  EXPECT_EQ(plan().command.value().upgraded_ns, kPlannedNs);
}

TEST_F(RaisePlanning, AnOldClusterGoesOnWithoutANodeThatStaysAway) {
  use_old_cluster();
  attendance_.waited = std::chrono::seconds(59);
  EXPECT_FALSE(plan().command);
  attendance_.waited = std::chrono::seconds(60);
  EXPECT_EQ(plan().command.value().level, base::kFloorFeatureLevel);
  EXPECT_THAT(plan().missing, ::testing::ElementsAre("n2", "n3", "n4"));
}

TEST_F(RaisePlanning, NobodyWaitsForAMemberThatARecoveryRemoved) {
  use_old_cluster();
  answers("n2");
  answers("n3");
  state_.nodes.at(metadata::NodeId(4)).raft_id = 4;
  state_.removed_members.insert(4);
  EXPECT_TRUE(plan().command);
}

TEST(FloorMark, NamesTheFloorAndIsWrittenOnce) {
  io::FaultFileSystem files;
  config::ServerConfig config;
  config.data_dir = "data";
  ASSERT_TRUE(files.create_directories("data"));
  ASSERT_TRUE(mark_floor_reached(config, files));
  EXPECT_EQ(files.contents("data/feature-floor"), "10\n");
  files.stop_after(0);
  EXPECT_TRUE(mark_floor_reached(config, files));  // It is not written again.
}

}  // namespace
}  // namespace lynxdb::node
