// A layout that would not survive the loss of a zone is reported with the reason and a remedy.
#include "node/cluster/zone_problem.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/placement/placement.h"
#include "cluster/placement/testing.h"

namespace lynxdb::node {
namespace {

using ZoneVoters = std::optional<std::set<std::uint64_t>>;

// One node for each letter, which is its zone; '-' has none. Without voters, etcd has the metadata.
std::string zone_report(std::string_view zones, const ZoneVoters& voters,
                        std::uint32_t factor = 3) {
  metadata::State state;
  const auto commit = [&](const metadata::Command& command) {
    state = metadata::apply_command(state, command).value();
  };
  commit(metadata::CreateCluster{"c", 6, factor, 2});
  commit(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel});
  for (const char zone : zones)
    for (const auto& command : cluster::testing::joining_commands(
             state.next_node_id, metadata::kAllRoles, zone == '-' ? "" : std::string(1, zone)))
      commit(command);
  state = cluster::placed(state, {});
  const auto problem = zone_problem({.state = state,
                                     .own_name = {},
                                     .trouble = {},
                                     .contacts = {},
                                     .seeds = {},
                                     .voters = voters});
  return problem ? problem->message + "; " + problem->advice : "";
}

TEST(ZoneReport, IsEmptyWithoutZonesOrWithASafeLayout) {
  EXPECT_EQ(zone_report("---", {{1, 2, 3}}), "");
  EXPECT_EQ(zone_report("aabbcc", {{1, 2, 3, 4, 5}}), "");
  EXPECT_EQ(zone_report("aabb", std::nullopt, 4), "");
}

TEST(ZoneReport, NamesNodesWithoutAZone) {
  EXPECT_THAT(zone_report("a-c-", {{1, 2, 3}}), ::testing::HasSubstr("not set on node-2, node-4;"));
}

TEST(ZoneReport, NamesTheZoneThatTheMetadataDependsOn) {
  EXPECT_THAT(zone_report("aabbcc", {{1, 3, 4}}),
              ::testing::HasSubstr("zone b would stop the cluster: it has 2 of 3"));
  EXPECT_THAT(zone_report("aaa", std::nullopt), ::testing::HasSubstr("it has all meta nodes"));
}

TEST(ZoneReport, CountsPartitionsThatWouldStop) {
  EXPECT_EQ(zone_report("aab", std::nullopt),
            "losing zone a would leave 6 of 6 partitions with too few replicas for min_isr 2; run "
            "ingest nodes in more zones: a zone may hold at most 1 of 3 replicas");
  EXPECT_THAT(zone_report("abc", {{1, 2, 3}}, 2), ::testing::HasSubstr("higher than min_isr"));
}

}  // namespace
}  // namespace lynxdb::node
