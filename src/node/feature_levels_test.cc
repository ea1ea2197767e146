// The level rises when all nodes can follow, and whoever looks learns who cannot.
#include "node/feature_levels.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::node {
namespace {

using base::kFloorFeatureLevel;
using metadata::NodeId;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class Outlook : public ::testing::Test {
 protected:
  Outlook() {
    state_.feature_level = kFloorFeatureLevel;
    for (std::uint32_t id = 1; id <= 3; ++id) {
      metadata::NodeEntry& node = state_.nodes[NodeId(id)];
      node.id = NodeId(id);
      node.name = "n" + std::to_string(id);
      node.fenced = false;
      reports_[NodeId(id)].version = "2.0";
    }
  }
  LevelOutlook look() const { return look_ahead(state_, reports_, unregistered_); }

  metadata::State state_;
  ReportsByNode reports_;
  std::vector<std::string> unregistered_;
};

TEST_F(Outlook, AllKnowTheNewest) {
  EXPECT_EQ(look().reachable, base::kNewestFeatureLevel);
  EXPECT_THAT(look().held_by, IsEmpty());
}

TEST_F(Outlook, ALevelIsDueOnlyIfNoNodeHoldsItBack) {
  EXPECT_TRUE(is_level_due(state_, reports_, {}, {}));
  EXPECT_FALSE(is_level_due(state_, reports_, {}, {"absent:9400"}));
  reports_[NodeId(2)].knows_level = kFloorFeatureLevel;
  EXPECT_FALSE(is_level_due(state_, reports_, {}, {}));
  state_.feature_level = base::kNewestFeatureLevel;
  EXPECT_FALSE(is_level_due(state_, {}, {}, {}));
}

TEST_F(Outlook, AMissingReportIsAwaitedUnlessItsNodeIsDown) {
  reports_.erase(NodeId(3));
  ContactsByNode contacts;
  EXPECT_TRUE(is_level_due(state_, reports_, contacts, {}));
  contacts[NodeId(3)].is_silent = true;
  EXPECT_FALSE(is_level_due(state_, reports_, contacts, {}));
  state_.nodes[NodeId(3)].fenced = true;
  EXPECT_FALSE(is_level_due(state_, reports_, {}, {}));
}

TEST_F(Outlook, AnOlderNodeHoldsItBack) {
  reports_[NodeId(2)].knows_level = kFloorFeatureLevel;
  EXPECT_EQ(look().reachable, kFloorFeatureLevel);
  EXPECT_THAT(look().held_by, ElementsAre(HasSubstr("n2 runs an older version (2.0): upgrade it")));
}

TEST_F(Outlook, OneThatIsDownMayComeBackWithAnOlderVersion) {
  state_.nodes[NodeId(3)].fenced = true;
  EXPECT_EQ(look().reachable, kFloorFeatureLevel);
  EXPECT_THAT(look().held_by, ElementsAre(HasSubstr("n3 is down")));
  state_.nodes[NodeId(3)].fenced = false;
  reports_.erase(NodeId(3));
  EXPECT_EQ(look().reachable, kFloorFeatureLevel);
}

TEST_F(Outlook, OneWhoseOwnerWantsAWayBackHoldsAll) {
  reports_[NodeId(1)].wants_level = wanted_level(10);
  EXPECT_EQ(look().reachable, kFloorFeatureLevel);
  EXPECT_THAT(look().held_by, ElementsAre(HasSubstr("cluster.feature_level_max is 10 on n1")));
}

TEST_F(Outlook, SeedsThatNeverCameMayBeOlder) {
  unregistered_ = {"host:9400"};
  EXPECT_EQ(look().reachable, kFloorFeatureLevel);
  EXPECT_THAT(look().held_by, ElementsAre(HasSubstr("host:9400")));
}

TEST_F(Outlook, WhatWasReachedIsKept) {
  state_.feature_level = base::kNewestFeatureLevel;
  reports_.clear();
  EXPECT_EQ(look().reachable, base::kNewestFeatureLevel);
  EXPECT_THAT(look().held_by, IsEmpty());
}

TEST_F(Outlook, OneThatIsAloneIsHeldByItsSetting) {
  EXPECT_THAT(look_ahead_alone(state_).held_by, ElementsAre("cluster.feature_level_max is 10"));
  state_.feature_level = base::kNewestFeatureLevel;
  EXPECT_THAT(look_ahead_alone(state_).held_by, IsEmpty());
}

TEST_F(Outlook, OnlyASettingBelowTheLevelIsAProblem) {
  std::vector<base::Problem> problems;
  check_hold(state_, wanted_level(10), problems);
  state_.feature_level = base::kNewestFeatureLevel;
  check_hold(state_, wanted_level(0), problems);
  EXPECT_THAT(problems, IsEmpty());
  check_hold(state_, wanted_level(10), problems);
  ASSERT_THAT(problems, ElementsAre(::testing::Field(&base::Problem::cause, "late_hold")));
  EXPECT_THAT(problems[0].message, HasSubstr("cluster.feature_level_max has no effect"));
}

TEST(WantedLevel, NoneAndTooMuchAreTheNewest) {
  EXPECT_EQ(wanted_level(0), base::kNewestFeatureLevel);
  EXPECT_EQ(wanted_level(10), kFloorFeatureLevel);
  EXPECT_EQ(wanted_level(999), base::kNewestFeatureLevel);
}

}  // namespace
}  // namespace lynxdb::node
