// The level rises when all nodes can follow, and whoever looks learns who cannot.
#include "node/feature_levels.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::node {
namespace {

using base::FeatureLevel;
using metadata::NodeId;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class Outlook : public ::testing::Test {
 protected:
  Outlook() {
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
  state_.feature_level = FeatureLevel::kKeys;
  EXPECT_TRUE(is_level_due(state_, reports_, {}, {}));
  EXPECT_FALSE(is_level_due(state_, reports_, {}, {"absent:9400"}));
  reports_[NodeId(2)].knows_level = FeatureLevel::kKeys;
  EXPECT_FALSE(is_level_due(state_, reports_, {}, {}));
  state_.feature_level = base::kNewestFeatureLevel;
  EXPECT_FALSE(is_level_due(state_, {}, {}, {}));
}

TEST_F(Outlook, AMissingReportIsAwaitedUnlessItsNodeIsDown) {
  state_.feature_level = FeatureLevel::kKeys;
  reports_.erase(NodeId(3));
  ContactsByNode contacts;
  EXPECT_TRUE(is_level_due(state_, reports_, contacts, {}));
  contacts[NodeId(3)].is_silent = true;
  EXPECT_FALSE(is_level_due(state_, reports_, contacts, {}));
  state_.nodes[NodeId(3)].fenced = true;
  EXPECT_FALSE(is_level_due(state_, reports_, {}, {}));
}

TEST_F(Outlook, ANewClusterGetsItsLevelWithoutAMissingSeed) {
  EXPECT_TRUE(is_level_due(state_, reports_, {}, {"absent:9400"}));
  reports_[NodeId(1)].wants_level = FeatureLevel::kFirst;
  EXPECT_FALSE(is_level_due(state_, reports_, {}, {}));
}

TEST_F(Outlook, AClusterIsFoundedAtWhatAllFoundersKnowAndWant) {
  EXPECT_EQ(founding_level(state_, reports_, false, {}), base::kNewestFeatureLevel);
  reports_[NodeId(2)].knows_level = FeatureLevel::kLevel9;
  EXPECT_EQ(founding_level(state_, reports_, false, {}), FeatureLevel::kLevel9);
  reports_[NodeId(3)].wants_level = FeatureLevel::kKeys;
  EXPECT_EQ(founding_level(state_, reports_, false, {}), FeatureLevel::kKeys);
  reports_[NodeId(1)].unflushed_events = 1;
  EXPECT_EQ(founding_level(state_, reports_, false, {}), std::nullopt);
}

TEST_F(Outlook, AnAbsentFounderDelaysTheFoundingOnlyForSeconds) {
  using std::chrono::seconds;
  EXPECT_EQ(founding_level(state_, reports_, true, seconds(1)), std::nullopt);
  reports_.erase(NodeId(3));
  EXPECT_EQ(founding_level(state_, reports_, false, seconds(1)), std::nullopt);
  EXPECT_EQ(founding_level(state_, reports_, true, seconds(5)), base::kNewestFeatureLevel);
  EXPECT_EQ(founding_level(state_, {}, false, seconds(5)), std::nullopt);
}

TEST_F(Outlook, AnOlderNodeHoldsItBack) {
  reports_[NodeId(2)].knows_level = FeatureLevel::kFirst;
  reports_[NodeId(2)].version = "";  // As the first versions answer.
  EXPECT_EQ(look().reachable, FeatureLevel::kFirst);
  EXPECT_THAT(look().held_by, ElementsAre(HasSubstr("n2 runs an older version: upgrade it")));
}

TEST_F(Outlook, OneThatIsDownMayComeBackWithAnOlderVersion) {
  state_.nodes[NodeId(3)].fenced = true;
  EXPECT_EQ(look().reachable, FeatureLevel::kFirst);
  EXPECT_THAT(look().held_by, ElementsAre(HasSubstr("n3 is down")));
  state_.nodes[NodeId(3)].fenced = false;
  reports_.erase(NodeId(3));
  EXPECT_EQ(look().reachable, FeatureLevel::kFirst);
}

TEST_F(Outlook, OneWhoseOwnerWantsAWayBackHoldsAll) {
  reports_[NodeId(1)].wants_level = wanted_level(1);
  EXPECT_EQ(look().reachable, FeatureLevel::kFirst);
  EXPECT_THAT(look().held_by, ElementsAre(HasSubstr("cluster.feature_level_max is 1 on n1")));
}

TEST_F(Outlook, SeedsThatNeverCameMayBeOlder) {
  unregistered_ = {"host:9400"};
  EXPECT_EQ(look().reachable, FeatureLevel::kFirst);
  EXPECT_THAT(look().held_by, ElementsAre(HasSubstr("host:9400")));
}

TEST_F(Outlook, WhatWasReachedIsKept) {
  state_.feature_level = base::kNewestFeatureLevel;
  reports_.clear();
  EXPECT_EQ(look().reachable, base::kNewestFeatureLevel);
  EXPECT_THAT(look().held_by, IsEmpty());
}

TEST_F(Outlook, OneThatIsAloneIsHeldByItsSetting) {
  EXPECT_THAT(look_ahead_alone(state_).held_by, ElementsAre("cluster.feature_level_max is 1"));
  state_.feature_level = base::kNewestFeatureLevel;
  EXPECT_THAT(look_ahead_alone(state_).held_by, IsEmpty());
}

TEST_F(Outlook, ASettingThatComesTooLateIsSaid) {
  EXPECT_EQ(late_hold(state_, 1), "");
  state_.feature_level = base::kNewestFeatureLevel;
  EXPECT_THAT(late_hold(state_, 1), HasSubstr("cluster.feature_level_max has no effect"));
  EXPECT_EQ(late_hold(state_, 0), "");
}

TEST(WantedLevel, NoneAndTooMuchAreTheNewest) {
  EXPECT_EQ(wanted_level(0), base::kNewestFeatureLevel);
  EXPECT_EQ(wanted_level(1), FeatureLevel::kFirst);
  EXPECT_EQ(wanted_level(999), base::kNewestFeatureLevel);
}

}  // namespace
}  // namespace lynxdb::node
