#include "node/cluster/contacts.h"

#include <gtest/gtest.h>

namespace lynxdb::node {
namespace {

constexpr metadata::NodeId kNode(2);

TEST(Contacts, ANodeIsSilentOnceItHasNotAnsweredForLong) {
  Contacts contacts(std::chrono::milliseconds(6000));
  contacts.answered(kNode, 1000, {});
  contacts.missed(kNode, 2000);
  contacts.missed(kNode, 7999);
  EXPECT_FALSE(contacts.all().at(kNode).is_silent);
  contacts.missed(kNode, 8000);
  EXPECT_TRUE(contacts.all().at(kNode).is_silent);
  EXPECT_EQ(contacts.all().at(kNode).heard_ms, 1000);
  contacts.answered(kNode, 9000, {});
  EXPECT_FALSE(contacts.all().at(kNode).is_silent);
}

TEST(Contacts, ANodeIsUnreachedFromItsFirstMissUntilItReportsAgain) {
  Contacts contacts(std::chrono::milliseconds(6000));
  contacts.answered(kNode, 1000, {});
  EXPECT_FALSE(contacts.all().at(kNode).is_unreached());
  contacts.missed(kNode, 2000);
  EXPECT_TRUE(contacts.all().at(kNode).is_unreached());
  contacts.starts(kNode, 3000);
  EXPECT_TRUE(contacts.all().at(kNode).is_unreached());
  contacts.answered(kNode, 4000, {});
  EXPECT_FALSE(contacts.all().at(kNode).is_unreached());
}

TEST(Contacts, WhoSleptBlamesNobody) {
  Contacts contacts(std::chrono::milliseconds(6000));
  contacts.answered(kNode, 1000, {});
  contacts.missed(kNode, 100'000);
  EXPECT_FALSE(contacts.all().at(kNode).is_silent);
}

TEST(Contacts, OfANodeThatNeverAnsweredNobodyKnowsSinceWhen) {
  Contacts contacts(std::chrono::milliseconds(10));
  contacts.missed(kNode, 0);
  contacts.missed(kNode, 10);
  EXPECT_TRUE(contacts.all().at(kNode).is_silent);
  EXPECT_FALSE(contacts.all().at(kNode).heard_ms);
}

TEST(Contacts, WhatASilentNodeLackedIsForgottenAndSoAreRemovedNodes) {
  Contacts contacts(std::chrono::milliseconds(10));
  contacts.answered(kNode, 0, storage::Trouble{storage::kDiskFull, {}});
  contacts.missed(kNode, 1);
  EXPECT_TRUE(contacts.all().at(kNode).trouble);
  contacts.missed(kNode, 11);
  EXPECT_FALSE(contacts.all().at(kNode).trouble);
  contacts.compare({});
  EXPECT_TRUE(contacts.all().empty());
}

TEST(Contacts, WithoutAMajorityThoseWhoAreMissingAreSilentAtOnce) {
  metadata::State state;
  for (std::uint32_t i = 1; i <= 3; ++i) {
    metadata::NodeEntry& node = state.nodes[metadata::NodeId(i)];
    node.id = metadata::NodeId(i);
    node.roles = metadata::kAllRoles;
    node.fenced = false;
  }
  Contacts contacts(std::chrono::milliseconds(6000));
  const auto is_silent = [&](std::uint32_t node) {
    return contacts.all().at(metadata::NodeId(node)).is_silent;
  };
  const auto miss = [&](std::uint32_t node, std::int64_t ms) {
    contacts.missed(metadata::NodeId(node), ms);
    contacts.compare(state);
  };
  contacts.answered(metadata::NodeId(2), 0, {});
  contacts.answered(metadata::NodeId(3), 0, {});
  miss(2, 1000);
  EXPECT_TRUE(contacts.is_in_doubt());
  miss(2, 1250);
  EXPECT_FALSE(is_silent(2));  // The others can go on without it.
  miss(3, 1250);
  EXPECT_FALSE(is_silent(3));  // It may be a delay.
  miss(3, 1500);
  EXPECT_TRUE(is_silent(2));
  EXPECT_TRUE(is_silent(3));
  EXPECT_FALSE(contacts.is_in_doubt());
}

TEST(Contacts, AReplacedNodeDoesNotCountAgainstTheMajority) {
  metadata::State state;
  for (std::uint32_t i = 1; i <= 4; ++i) {
    metadata::NodeEntry& node = state.nodes[metadata::NodeId(i)];
    node.id = metadata::NodeId(i);
    node.roles = metadata::kAllRoles;
    node.fenced = i == 2;
  }
  Contacts contacts(std::chrono::milliseconds(6000));
  const auto is_silent_after_two_misses = [&](std::uint32_t node) {
    for (const std::int64_t ms : {1000, 1250}) contacts.missed(metadata::NodeId(node), ms);
    contacts.compare(state);
    return contacts.all().at(metadata::NodeId(node)).is_silent;
  };
  EXPECT_FALSE(is_silent_after_two_misses(2));
  EXPECT_FALSE(is_silent_after_two_misses(3));
  EXPECT_TRUE(is_silent_after_two_misses(4));
}

}  // namespace
}  // namespace lynxdb::node
