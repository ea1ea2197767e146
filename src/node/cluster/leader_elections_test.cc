// The metadata leader elects from fresh reports, waits where it should and says why, and an
// operator can overrule it.
#include "node/cluster/leader_elections.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/metadata/local_metadata.h"
#include "consensus/replication/testing.h"
#include "node/cluster/partition_recovery.h"
#include "platform/io/fault_file.h"

namespace lynxdb::node {
namespace {

class Electing : public ::testing::Test {
 protected:
  using NodeId = metadata::NodeId;

  Electing() {
    apply(metadata::CreateCluster{"c", 3, 3, 2});
    apply(metadata::RaiseFeatureLevel{base::kFloorFeatureLevel});
    for (std::uint32_t id = 1; id <= 3; ++id) {
      apply(replication::testing::registration(id, 0));
      apply(metadata::UnfenceNode{NodeId(id), 1});
    }
    for (std::uint32_t id = 0; id < 3; ++id)
      apply(metadata::AssignReplicas{
          metadata::PartitionId(id), 1, {NodeId(1), NodeId(2), NodeId(3)}});
    for (std::uint32_t id = 1; id <= 3; ++id) apply(metadata::FenceNode{NodeId(id), 1});
  }

  void apply(const metadata::Command& command) { ASSERT_TRUE(metadata_->propose(command)); }
  void restart(std::uint32_t id, metadata::Offset log_end, metadata::Offset committed = 0) {
    metadata::RegisterNode command = replication::testing::registration(id, 1);
    command.has_restarted = true;
    apply(command);
    apply(metadata::UnfenceNode{NodeId(id), 2});
    for (const auto& [partition, row] : metadata_->state()->partitions)
      reports_[NodeId(id)].copies.push_back({.partition = partition,
                                             .log_end = log_end,
                                             .followers = {},
                                             .at_rest = {{row.leader_epoch, committed, {{2, 0}}}}});
  }
  // 0: none.
  std::vector<std::uint32_t> leaders() const {
    std::vector<std::uint32_t> found;
    for (const auto& [id, row] : metadata_->state()->partitions)
      found.push_back(row.copies.leader.value_or(NodeId()).value());
    return found;
  }
  void wait_out_patience() {
    elections_.step();
    clock_.advance(LeaderElections::kPatience);
    elections_.step();
  }
  Result<PartitionRecovery> recover(std::optional<std::uint32_t> partition = {},
                                    std::optional<NodeId> leader = {}) const {
    return plan_recovery(*metadata_->state(), reports_, partition, leader);
  }

  io::FaultFileSystem disk_;
  std::unique_ptr<metadata::LocalMetadata> metadata_ =
      *metadata::LocalMetadata::open(disk_, {"meta"});
  ReportsByNode reports_;
  base::ManualClock clock_{0};
  bool leads_ = true;
  LeaderElections elections_{{.metadata = *metadata_,
                              .leads = [this] { return leads_; },
                              .reports = [this] { return reports_; },
                              .clock = clock_,
                              .log = [](base::Severity, std::string_view) {}}};
};

TEST_F(Electing, EqualLogsShareThePartitionsAndOnlyTheMetadataLeaderDecides) {
  for (std::uint32_t id = 1; id <= 3; ++id) restart(id, 10);
  leads_ = false;
  elections_.step();
  EXPECT_THAT(leaders(), ::testing::Each(0));
  leads_ = true;
  elections_.step();
  EXPECT_THAT(leaders(), ::testing::UnorderedElementsAre(1, 2, 3));
  EXPECT_TRUE(elections_.problems().empty());
}

TEST_F(Electing, PatienceStartsWhenGoingOnBecomesSafe) {
  restart(1, 5);
  wait_out_patience();
  EXPECT_THAT(elections_.problems().at(0).message,
              ::testing::HasSubstr("3 partitions without n2, n3"));
  restart(2, 10);
  elections_.step();
  EXPECT_THAT(leaders(), ::testing::Each(0));
  EXPECT_THAT(elections_.problems().at(0).message, ::testing::HasSubstr("up to 15 s for n3"));
  wait_out_patience();
  EXPECT_THAT(leaders(), ::testing::Each(2));
}

TEST_F(Electing, AReportOfAnEarlierEpochIsNotCompared) {
  for (std::uint32_t id = 1; id <= 3; ++id) restart(id, 10);
  --reports_[NodeId(3)].copies[0].at_rest->leader_epoch;
  elections_.step();
  EXPECT_EQ(leaders()[0], 0U);
  EXPECT_NE(leaders()[1], 0U);
  EXPECT_EQ(recover(0).error().code, ErrorCode::kUnavailable);
  EXPECT_TRUE(recover(0, NodeId(1)));
  EXPECT_EQ(recover(1).error().code, ErrorCode::kConflict);
  EXPECT_EQ(recover(3).error().code, ErrorCode::kNotFound);
}

TEST_F(Electing, ALostEpochInAReportExposesASupersededTail) {
  restart(1, 34);
  restart(2, 5);
  restart(3, 0, 23);
  reports_[NodeId(3)].copies[0].at_rest->lost_epoch = {3, 9};
  elections_.step();
  EXPECT_THAT(leaders(), ::testing::ElementsAre(0, 1, 1));
  EXPECT_THAT(recover(0, NodeId(1))->describe(true), ::testing::HasSubstr("14 or more"));
}

TEST_F(Electing, AKnownLossWaitsForAnOperator) {
  EXPECT_THAT(recover().error().suggestion, ::testing::HasSubstr("start one of n1, n2, n3"));
  EXPECT_THAT(recover().error().suggestion, ::testing::HasSubstr("with an empty data_dir"));
  for (std::uint32_t id = 1; id <= 3; ++id) restart(id, id, 10);
  wait_out_patience();
  EXPECT_THAT(leaders(), ::testing::Each(0));
  EXPECT_EQ(elections_.problems().at(0).cause, "data_loss");
  EXPECT_THAT(elections_.problems().at(0).message, ::testing::HasSubstr("at least 21 "));
  const PartitionRecovery recovery = recover().value();
  EXPECT_THAT(recovery.describe(true), ::testing::HasSubstr("21 or more acknowledged"));
  apply(recovery.command);
  EXPECT_THAT(leaders(), ::testing::Each(3));
  EXPECT_EQ(partitions_to_salvage(*metadata_->state(), NodeId(1)), 3U);
  EXPECT_EQ(partitions_to_salvage(*metadata_->state(), NodeId(3)), 0U);
  elections_.step();
  EXPECT_TRUE(elections_.problems().empty());
}

}  // namespace
}  // namespace lynxdb::node
