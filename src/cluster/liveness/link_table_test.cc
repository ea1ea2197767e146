// One end of each broken link withdraws and stays out. Nodes that are slow, dead or old cause
// nothing.
#include "cluster/liveness/link_table.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>
#include <random>
#include <string>
#include <utility>
#include <vector>

namespace lynxdb::cluster {
namespace {

using metadata::NodeId;

class LinkTables : public ::testing::Test {
 protected:
  using Pairs = std::set<std::pair<unsigned, unsigned>>;  // From, to.
  static constexpr int kRoundsToDecide = 18;

  void create(unsigned nodes, unsigned seed = 0) {
    random_.seed(seed);
    tables_.clear();
    selves_.clear();
    cut_ = lossy_ = {};
    mute_ = {};
    for (unsigned id = 1; id <= nodes; ++id) selves_[id].node = NodeId(id);
    run(10);
  }

  static Pairs between(unsigned one, const std::vector<unsigned>& others) {
    Pairs pairs;
    for (const unsigned other : others) pairs.insert({{one, other}, {other, one}});
    return pairs;
  }

  void run_round(unsigned from) {
    std::set<NodeId> peers;
    for (const auto& [id, self] : selves_)
      if (id != from) peers.insert(self.node);
    LinkTable& table = tables_[from];
    table.begin_round(selves_[from], peers);
    for (const NodeId peer : peers) {
      const unsigned to = peer.value();
      const bool arrives = !mute_.contains(to) && !cut_.contains({from, to});
      table.record_small(peer,
                         arrives ? tables_[to].reply_to(table.probe_for(peer)) : std::nullopt);
      if ((round_ + from) % 2 == 0) table.record_large(peer, !lossy_.contains({from, to}));
    }
    table.end_round();
  }

  // Each successive set of withdrawn nodes: "-,3" is nobody at first, then node 3.
  std::string run(int rounds) {
    std::string history = withdrawn();
    std::vector<unsigned> order(selves_.size());
    std::iota(order.begin(), order.end(), 1U);
    for (; rounds > 0; --rounds, ++round_) {
      const std::string before = withdrawn();
      std::ranges::shuffle(order, random_);
      for (const unsigned id : order)
        if (!mute_.contains(id)) run_round(id);
      if (withdrawn() != before) history += "," + withdrawn();
    }
    return history;
  }

  std::string withdrawn() const {
    std::string ids;
    for (const auto& [id, table] : tables_)
      if (table.is_withdrawn()) ids += std::to_string(id);
    return ids.empty() ? "-" : ids;
  }

  bool has_broken_link() const {
    return std::ranges::any_of(
        tables_, [](const auto& entry) { return !entry.second.status().broken.empty(); });
  }

  bool reaches_all_that_serve(unsigned node) const {
    return std::ranges::all_of(tables_, [&](const auto& other) {
      return other.second.is_withdrawn() ||
             !(cut_.contains({node, other.first}) || lossy_.contains({node, other.first}));
    });
  }

  std::map<unsigned, LinkTable> tables_;
  std::map<unsigned, LinkTable::Self> selves_;
  Pairs cut_;
  Pairs lossy_;
  std::set<unsigned> mute_;  // They neither send nor answer probes.
  unsigned round_ = 0;
  std::mt19937 random_{round_};
};

TEST_F(LinkTables, QueryNodesDoNotOutnumberAllIngestNodes) {
  create(7);
  for (unsigned id = 4; id <= 7; ++id) {
    selves_[id].is_ingest = false;
    lossy_.merge(between(id, {1, 2, 3}));
  }
  run(kRoundsToDecide);
  EXPECT_EQ(run(60), "4567");
}

TEST_F(LinkTables, OnlyTheNodeWithTheWrongMtuWithdrawsAndReturns) {
  for (unsigned seed = 0; seed < 50; ++seed) {
    create(3, seed);
    lossy_ = seed % 2 == 0 ? between(1, {2, 3}) : Pairs{{2, 1}, {3, 1}};
    ASSERT_EQ(run(kRoundsToDecide), "-,1") << seed;
    ASSERT_EQ(run(100), "1") << seed;
    lossy_.clear();
    ASSERT_EQ(run(15), "1,-") << seed;
    ASSERT_FALSE(has_broken_link()) << seed;
  }
}

TEST_F(LinkTables, OneEndOfACutWithdrawsAndAllKnowIt) {
  for (const Pairs& cut : {between(2, {3}), Pairs{{2, 3}}, Pairs{{3, 2}}}) {
    create(3);
    cut_ = cut;
    EXPECT_EQ(run(kRoundsToDecide), "-,3");
    EXPECT_EQ(run(100), "3");
    EXPECT_EQ(tables_[2].status().broken.at(NodeId(3)).fault, LinkFault::kCut);
    for (const auto& [id, table] : tables_)
      EXPECT_EQ(table.status().withdrawn, std::set{NodeId(3)});
  }
}

TEST_F(LinkTables, ANodeWithAFirewalledPortWithdraws) {
  create(3);
  cut_ = {{2, 1}, {3, 1}};
  EXPECT_EQ(run(100), "-,1");
}

TEST_F(LinkTables, TheEndWithoutALeaseWithdrawsAndTheChoiceSticks) {
  create(3);
  cut_ = between(2, {3});
  selves_[2].has_lease = false;
  EXPECT_EQ(run(kRoundsToDecide), "-,2");
  selves_[3].has_lease = false;
  EXPECT_EQ(run(100), "2");
}

TEST_F(LinkTables, ANodeReturnsWhenTheOtherEndIsUnfitOrDead) {
  create(3);
  cut_ = between(2, {3});
  EXPECT_EQ(run(kRoundsToDecide), "-,3");
  selves_[2].is_fit = false;
  EXPECT_EQ(run(5), "3,-");
  selves_[2].is_fit = true;
  EXPECT_EQ(run(kRoundsToDecide), "-,3");
  mute_ = {2};
  EXPECT_EQ(run(8), "3,-");
}

TEST_F(LinkTables, IrreplaceableNodesStayAndTheirLinkBecomesOverdue) {
  create(3);
  selves_[2].is_irreplaceable = selves_[3].is_irreplaceable = true;
  cut_ = between(2, {3});
  run(10);
  EXPECT_FALSE(tables_[2].status().broken.at(NodeId(3)).is_overdue);
  EXPECT_EQ(run(15), "-");
  EXPECT_TRUE(tables_[2].status().broken.at(NodeId(3)).is_overdue);
  EXPECT_FALSE(tables_[2].status().broken.at(NodeId(3)).is_peer_isolated);
  for (const auto& [id, table] : tables_)
    EXPECT_EQ(table.status().badly_linked, (std::set{NodeId(2), NodeId(3)})) << id;
}

TEST_F(LinkTables, AnIrreplaceableNodeThatNobodyReachesIsIsolated) {
  create(3);
  for (auto& [id, self] : selves_) self.is_irreplaceable = true;
  lossy_ = between(1, {2, 3});
  EXPECT_EQ(run(30), "-");
  for (const unsigned other : {2U, 3U}) {
    EXPECT_TRUE(tables_[other].status().broken.at(NodeId(1)).is_peer_isolated);
    EXPECT_FALSE(tables_[1].status().broken.at(NodeId(other)).is_peer_isolated);
  }
}

TEST_F(LinkTables, RestartingTheFaultyNodeDrivesNoOtherOut) {
  for (unsigned seed = 0; seed < 50; ++seed) {
    create(3, seed);
    lossy_ = between(1, {2, 3});
    run(kRoundsToDecide);
    tables_[1] = {};
    ASSERT_EQ(run(50), "-,1") << seed;
  }
}

TEST_F(LinkTables, ALinkThatKeepsFailingIsHeldLonger) {
  create(3);
  std::string last;
  for (int relapse = 0; relapse < 4; ++relapse) {
    cut_ = between(2, {3});
    run(kRoundsToDecide);
    cut_.clear();
    last = run(30);
  }
  EXPECT_EQ(last, "3");
  EXPECT_TRUE(tables_[3].status().broken.at(NodeId(2)).is_recovering);
  EXPECT_EQ(run(15), "3,-");
}

TEST_F(LinkTables, NodesThatStallOrNeverAnswerBreakNoLink) {
  create(4);
  for (int round = 0; round < 5000; ++round) {
    const auto node = static_cast<unsigned>(1 + (random_() % 20));
    if (mute_.erase(node) == 0) mute_.insert(node);
    mute_.insert(4);  // Like an older release.
    run(1);
    ASSERT_FALSE(has_broken_link()) << round;
  }
}

TEST_F(LinkTables, ANodeThatKeepsStallingDoesNotBlameItsLinks) {
  create(3);
  selves_[1].has_stalled = true;
  cut_ = {{2, 1}, {3, 1}};
  EXPECT_EQ(run(100), "-");
  EXPECT_FALSE(has_broken_link());
}

TEST_F(LinkTables, LargeProbesProveNothingWhileSmallOnesAreLateToo) {
  create(3);
  lossy_ = between(1, {2, 3});
  for (int round = 0; round < 100; ++round) {
    cut_ = round % 5 == 0 ? lossy_ : Pairs();
    run(1);
    ASSERT_FALSE(has_broken_link()) << round;
  }
}

TEST_F(LinkTables, AfterRandomFaultsExactlyThoseServeThatCan) {
  for (unsigned seed = 0; seed < 100; ++seed) {
    create(6, seed);
    // Node 6 remains as a witness.
    for (int fault = 0; fault < 4; ++fault) {
      const auto one = static_cast<unsigned>(random_() % 5);
      const auto other = static_cast<unsigned>((one + 1 + (random_() % 4)) % 5);
      (fault % 2 == 0 ? cut_ : lossy_).merge(between(one + 1, {other + 1}));
      run(static_cast<int>(random_() % 8));
    }
    run(40);
    const std::string settled = withdrawn();
    ASSERT_EQ(run(40), settled) << seed;
    for (const auto& [id, table] : tables_)
      ASSERT_NE(table.is_withdrawn(), reaches_all_that_serve(id)) << seed;
  }
}

TEST_F(LinkTables, ProbesAreBoundedAndAnsweredOnlyByTheirAddressee) {
  create(30);
  for (unsigned id = 3; id <= 30; ++id) mute_.insert(id);
  run(1);
  const Probe probe = tables_[1].probe_for(NodeId(2));
  EXPECT_EQ(probe.unreachable.size(), kProbeNodesMax);
  EXPECT_TRUE(tables_[2].reply_to(probe));
  EXPECT_FALSE(tables_[3].reply_to(probe));
}

}  // namespace
}  // namespace lynxdb::cluster
