// Neither a stranger, nor an outage, nor a damaged file opens the cluster port.
#include "node/trust/port_mode.h"

#include <gtest/gtest.h>

#include "platform/io/fault_file.h"
#include "platform/io/whole_file.h"

namespace lynxdb::node {
namespace {

TEST(PortMode, OpensForAnOlderClusterThatTheStoreKnows) {
  const ClusterSighting plain{.cluster_id = "c", .is_plain = true};
  EXPECT_EQ(choose_port_mode(plain, StoreEvidence{{}, true}, false), PortMode::kOpen);
  EXPECT_EQ(choose_port_mode({.cluster_id = "c", .is_proven = true}, StoreEvidence(), false),
            PortMode::kOpen);
}

TEST(PortMode, BesideAClosedClusterOpensOnlyWithProofOrAHeldLevel) {
  const StoreEvidence store{{"other"}, true};
  const ClusterSighting plain{.cluster_id = "c", .is_plain = true};
  EXPECT_EQ(choose_port_mode(plain, store, false), PortMode::kUndecided);
  EXPECT_EQ(choose_port_mode(plain, store, true), PortMode::kOpen);
  EXPECT_EQ(choose_port_mode({.cluster_id = "c", .is_proven = true}, store, false),
            PortMode::kOpen);
}

TEST(PortMode, AStrangerCannotOpenIt) {
  const ClusterSighting claim{.cluster_id = "c", .is_plain = true};
  for (const bool is_held : {false, true}) {
    EXPECT_EQ(choose_port_mode(claim, StoreEvidence(), is_held), PortMode::kUndecided);
    EXPECT_EQ(choose_port_mode(claim, StoreEvidence{{"c"}, true}, is_held), PortMode::kClosed);
    EXPECT_EQ(choose_port_mode({.is_plain = true}, StoreEvidence{{"c"}, false}, is_held),
              PortMode::kUndecided);
  }
}

TEST(PortMode, AnOutageCannotOpenIt) {
  ClusterSighting own{.cluster_id = "c", .is_proven = true};
  EXPECT_EQ(choose_port_mode(own, std::nullopt, true), PortMode::kUndecided);
  own.has_level_9 = true;
  EXPECT_EQ(choose_port_mode(own, std::nullopt, true), PortMode::kClosed);
  EXPECT_EQ(choose_port_mode(own, StoreEvidence(), true), PortMode::kClosed);
}

TEST(PortMode, OnlyAHeldNodeFoundsAClusterWithOlderOnes) {
  EXPECT_EQ(choose_port_mode({.is_plain = true}, StoreEvidence(), true), PortMode::kOpen);
  EXPECT_EQ(choose_port_mode({.is_plain = true}, StoreEvidence(), false), PortMode::kUndecided);
  EXPECT_EQ(choose_port_mode({}, StoreEvidence(), true), PortMode::kUndecided);
}

TEST(PortMode, IsSavedAndDamageCountsAsUndecided) {
  io::FaultFileSystem files;
  ASSERT_TRUE(files.create_directories("data"));
  EXPECT_EQ(read_port_mode(files, "data").value(), std::nullopt);
  for (const PortMode mode : {PortMode::kUndecided, PortMode::kOpen, PortMode::kClosed}) {
    ASSERT_TRUE(save_port_mode(files, "data", mode));
    EXPECT_EQ(read_port_mode(files, "data").value(), mode);
  }
  for (const std::string& damaged : {std::string(), std::string("ope"), std::string(1000, 'x')}) {
    ASSERT_TRUE(io::replace_file(files, "data/cluster-port", damaged));
    EXPECT_EQ(read_port_mode(files, "data").value(), PortMode::kUndecided);
  }
}

}  // namespace
}  // namespace lynxdb::node
