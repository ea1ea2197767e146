// A node finds out by itself where the others reach it, on machines as they are installed.
#include "node/cluster/cluster_settings.h"

#include <gtest/gtest.h>

namespace lynxdb::node {
namespace {

config::ServerConfig config_with(std::vector<config::Address> seeds) {
  config::ServerConfig config;
  config.cluster.listen = {.host = "", .port = 9400};
  config.cluster.seeds = std::move(seeds);
  return config;
}

// Debian's installer writes "127.0.1.1 node-1.example.com node-1" into /etc/hosts.
TEST(ClusterAddress, IsTheSeedWhoseNameMeansThisMachineOnlyHere) {
  const OwnAddress own = cluster_address(config_with({{"192.0.2.1", 9400}, {"127.0.1.1", 9400}}));
  EXPECT_EQ(own.text, "127.0.1.1:9400");
  EXPECT_FALSE(own.is_guess);
}

TEST(ClusterAddress, IsNotThatOfAnotherNodeOnThisMachine) {
  const OwnAddress own = cluster_address(config_with({{"127.0.0.1", 9401}, {"127.0.0.1", 9400}}));
  EXPECT_EQ(own.text, "127.0.0.1:9400");
}

TEST(ClusterAddress, IsOnlyAGuessWhenNoSeedIsThisMachine) {
  const OwnAddress own = cluster_address(config_with({{"192.0.2.1", 9400}, {"127.0.0.1", 9401}}));
  EXPECT_TRUE(own.is_guess);
}

TEST(ClusterAddress, IsWhatWasConfigured) {
  config::ServerConfig config = config_with({{"127.0.0.1", 9400}});
  config.cluster.advertise = "elsewhere:1";
  EXPECT_EQ(cluster_address(config).text, "elsewhere:1");
  EXPECT_FALSE(cluster_address(config).is_guess);
}

TEST(ClusterSettings, RefuseToAdvertiseEveryAddress) {
  config::ServerConfig config;
  config.cluster.node_id = "n";
  config.cluster.seeds = {{.host = "a", .port = 1}};
  config.data_dir = "d";
  config.storage.object_store = "file:///o";
  ASSERT_TRUE(check_cluster(config));
  config.cluster.advertise = "0.0.0.0:9400";
  ASSERT_FALSE(check_cluster(config));
  config.cluster.advertise = "host:9400";
  config.cluster.advertise_http = "[::]:3100";
  EXPECT_FALSE(check_cluster(config));
}

// As /etc/hosts of Debian has it: the machine's own name is at a loopback address.
TEST(ClusterSettings, ANodeThatCannotReachItselfByNameKnowsWhichSeedItIs) {
  config::ServerConfig config = config_with({{"192.0.2.1", 9400}, {"localhost", 9400}});
  EXPECT_EQ(raft_metadata_options(config).own_seed, "");
  config.cluster.listen.host = "192.0.2.7";
  EXPECT_EQ(raft_metadata_options(config).own_seed, "localhost:9400");
  config.cluster.listen.host = "127.0.0.1";
  EXPECT_EQ(raft_metadata_options(config).own_seed, "");
}

}  // namespace
}  // namespace lynxdb::node
