#include "cluster/placement/placement_loop.h"

#include <gtest/gtest.h>

#include <chrono>

#include "cluster/scripted_metadata.h"

namespace lynxdb::cluster {
namespace {

using namespace std::chrono_literals;

class LeadingMetadata : public testing::ScriptedMetadata {
 public:
  using ScriptedMetadata::ScriptedMetadata;
  bool leads() const override { return true; }

  bool await_replicas(std::size_t count) const {
    for (metadata::StatePtr now = state();;) {
      if (now->partitions.at(metadata::PartitionId(0)).copies.replicas.size() == count) return true;
      const metadata::Version seen = now->version;
      now = wait_beyond(seen, 60s);
      if (now->version == seen) return false;
    }
  }
};

TEST(PlacementLoop, LeavesASingleReplicaOnlyAfterADeadNodeWouldBeFenced) {
  constexpr std::chrono::milliseconds kFenceTimeout{200};
  LeadingMetadata cluster(1);
  cluster.assign(0);
  cluster.apply(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel});
  const PlacementLoop loop(cluster,
                           {.placement = {}, .interval = 5ms, .keeps_copy = kFenceTimeout});
  cluster.apply(metadata::SetReplication{2, 1});
  ASSERT_TRUE(cluster.await_replicas(2));

  const auto lowered_at = std::chrono::steady_clock::now();
  cluster.apply(metadata::SetReplication{1, 1});
  ASSERT_TRUE(cluster.await_replicas(1));
  EXPECT_GT(std::chrono::steady_clock::now() - lowered_at, kFenceTimeout);
}

}  // namespace
}  // namespace lynxdb::cluster
