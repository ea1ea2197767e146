// Two copies of a cluster never both publish or delete, and one cluster never conflicts with
// itself.
#include "storage/store/manifest/lineage.h"

#include <gtest/gtest.h>

#include <functional>
#include <list>
#include <memory>
#include <random>

#include "consensus/metadata/state_delta.h"
#include "consensus/metadata/testing.h"
#include "platform/base/random_id.h"
#include "platform/io/local_object_store.h"
#include "platform/io/memory_file.h"
#include "platform/io/testing.h"
#include "storage/store/manifest/manifest_mirror.h"
#include "storage/store/manifest/rollback_check.h"

namespace lynxdb::storage {
namespace {

// A node that may lead. It sees what others have committed only when it proposes or catches up.
struct LineageNode final : metadata::MetadataStore, io::testing::ForwardingObjectStore {
  LineageNode(metadata::State& agreed_state, io::ObjectStore& bucket, const base::Clock& clock)
      : ForwardingObjectStore(bucket),
        agreed(agreed_state),
        mirror(*this, *this, {}, std::chrono::hours(1), true, clock) {
    catch_up();
  }

  void catch_up() { applied = std::make_shared<const metadata::State>(agreed); }
  void flush() {
    const auto end = agreed.partitions.at(metadata::PartitionId(0)).flushed_offset;
    const auto segment = metadata::segment_of(base::random_id(), end, end + 1);
    agreed = apply_command(agreed, metadata::flush_of(end, end + 1, {segment})).value();
    catch_up();
  }
  Result<> publish() {
    flush();
    return mirror.update();
  }
  LineageRecord record() const { return lineage_of(agreed).value(); }

  Result<metadata::StatePtr> propose(const metadata::Command& command) override {
    TRY(step());
    agreed = TRY(apply_command(agreed, command));
    TRY(step());
    catch_up();
    return applied;
  }
  Result<> health() const override { return {}; }
  metadata::StatePtr state() const override { return applied; }
  metadata::StatePtr wait_beyond(metadata::Version /*version*/,
                                 std::chrono::milliseconds /*timeout*/) const override {
    return applied;
  }
  Result<> reading() override { return step(); }
  Result<> changing(const std::function<Result<>()>& change) override {
    TRY(step());
    TRY(change());
    return step();
  }

  metadata::State& agreed;
  metadata::StatePtr applied;
  std::function<Result<>()> step = [] { return Result<>(); };  // Around each request.
  ManifestMirror mirror;
};

struct LineageScene {
  LineageScene() {
    original.agreed.feature_level = base::kFloorFeatureLevel;
    original.publish().value();
  }

  LineageNode& node_of(metadata::State& agreed) {
    return nodes.emplace_back(agreed, *bucket, clock);
  }
  LineageNode& copy_of(const metadata::State& state) { return node_of(states.emplace_back(state)); }
  Result<> admit(LineageNode& node) const {
    return admit_metadata(*bucket, TRY(read_history(*bucket, node.agreed.cluster_id)), node);
  }
  bool has_manifest_of(const LineageNode& node) const {
    return rebuilds_alike(read_manifest(*bucket, list_manifests(*bucket)->at(0)).value(),
                          node.agreed);
  }

  base::ManualClock clock{1'800'000'000'000'000'000};
  io::MemoryFileSystem files{clock};
  std::unique_ptr<io::ObjectStore> bucket =
      io::LocalObjectStore::open(files, "bucket", clock).value();
  std::list<metadata::State> states;
  std::list<LineageNode> nodes;
  LineageNode& original = copy_of(metadata::created());
};

TEST(Lineage, ARollbackIsFoundAfterItsCountersHaveCaughtUp) {
  LineageScene scene;
  LineageNode& old = scene.copy_of(scene.original.agreed);
  EXPECT_TRUE(scene.admit(old));
  ASSERT_TRUE(scene.original.publish());
  for (int i = 0; i < 20; ++i) old.flush();
  EXPECT_EQ(scene.admit(old).error().code, ErrorCode::kCorruption);
  EXPECT_TRUE(scene.original.publish());  // A copy that stays stopped disturbs nobody.
  EXPECT_FALSE(old.publish());
  EXPECT_TRUE(scene.has_manifest_of(scene.original));

  ASSERT_TRUE(claim_history(*scene.bucket, old.record().link.token));
  EXPECT_TRUE(scene.admit(old));
  for (int i = 0; i < 2; ++i) EXPECT_TRUE(old.publish());
  EXPECT_FALSE(scene.original.publish());
  EXPECT_TRUE(scene.has_manifest_of(old));
}

// Releases below the floor wrote manifests, but no links.
TEST(Lineage, ARollbackIsFoundBeforeTheMigrationToo) {
  LineageScene scene;
  metadata::State newer = metadata::created();
  newer.cluster_id = "old";
  LineageNode& rolled_back = scene.copy_of(newer);
  LineageNode& current = scene.copy_of(newer);
  current.flush();
  std::string bytes;
  encode(current.agreed, bytes);
  ASSERT_TRUE(scene.bucket->put(manifest_key("old", current.agreed.version), bytes));
  EXPECT_TRUE(scene.admit(current));
  for (int i = 0; i < 20; ++i) rolled_back.flush();
  EXPECT_EQ(scene.admit(rolled_back).error().code, ErrorCode::kCorruption);
  EXPECT_TRUE(admit_metadata(*scene.bucket, std::nullopt, current));  // The bucket is down.
}

TEST(Lineage, OldManifestsOutlastTheProbation) {
  LineageScene scene;
  const std::string oldest =
      manifest_key(scene.original.agreed.cluster_id, scene.original.agreed.version);
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(scene.original.publish());
  scene.clock.advance(std::chrono::hours(2));
  LineageNode& clone = scene.copy_of(scene.original.agreed);
  ASSERT_TRUE(clone.publish());
  EXPECT_TRUE(scene.bucket->head(oldest));
  scene.clock.advance(kLineageProbation);
  ASSERT_TRUE(clone.publish());
  EXPECT_FALSE(scene.bucket->head(oldest));
}

TEST(Lineage, AFreshCloneDeletesNothingAndEitherCopyCanBeChosen) {
  for (const bool keeps_clone : {false, true}) {
    LineageScene scene;
    LineageNode& clone = scene.copy_of(scene.original.agreed);
    for (int i = 0; i < 20; ++i) ASSERT_TRUE(clone.publish());
    EXPECT_FALSE(clone.mirror.lineage().permit_deletion());
    EXPECT_FALSE(scene.original.mirror.lineage().check());
    scene.clock.advance(kLineageProbation);
    for (LineageNode& node : scene.nodes) {
      EXPECT_FALSE(node.mirror.lineage().permit_deletion());
      EXPECT_TRUE(history_conflict(node.agreed));
      EXPECT_FALSE(node.publish());
      EXPECT_TRUE(scene.admit(node));
    }
    LineageNode& winner = keeps_clone ? clone : scene.original;
    LineageNode& loser = keeps_clone ? scene.original : clone;
    const std::string token = winner.record().link.token;
    ASSERT_TRUE(claim_history(*scene.bucket, token));
    for (int i = 0; i < 20; ++i) {
      EXPECT_FALSE(loser.publish());
      EXPECT_TRUE(winner.publish());
      EXPECT_TRUE(scene.has_manifest_of(winner));
    }
    EXPECT_TRUE(winner.mirror.lineage().permit_deletion());
    EXPECT_EQ(claim_history(*scene.bucket, token).error().code, ErrorCode::kNotFound);
  }
}

TEST(Lineage, OfTwoCopiesThatPublishAtOnceOnlyOneCan) {
  for (int pause_at = 0;; ++pause_at) {
    LineageScene scene;
    LineageNode& clone = scene.copy_of(scene.original.agreed);
    int steps = 0;
    int published = 0;
    scene.original.step = [&] {
      if (steps++ == pause_at && clone.publish()) ++published;
      return Result<>();
    };
    if (scene.original.publish()) ++published;
    if (steps <= pause_at) break;
    EXPECT_EQ(published,
              history_conflict(clone.agreed) && history_conflict(scene.original.agreed) ? 0 : 1)
        << pause_at;
  }
}

TEST(Lineage, LostResponsesAndPausedLeadersCauseNoConflict) {
  for (unsigned seed = 0; seed < 20; ++seed) {
    std::mt19937 random(seed);
    LineageScene scene;
    const auto may_fail = [&]() -> Result<> {
      if (random() % 16 == 0) return Error{ErrorCode::kTimeout, "no response"};
      return {};
    };
    LineageNode& successor = scene.node_of(scene.original.agreed);
    successor.step = may_fail;
    scene.original.step = [&] {
      if (random() % 8 == 0) (void)successor.publish();
      return may_fail();
    };
    for (int round = 0; round < 40; ++round) {
      (void)scene.original.publish();
      (void)scene.original.mirror.lineage().check();
      (void)successor.mirror.lineage().check();
      ASSERT_FALSE(history_conflict(scene.original.agreed)) << seed;
    }
    LineageNode& restarted = scene.node_of(scene.original.agreed);
    EXPECT_TRUE(scene.admit(restarted));
    EXPECT_TRUE(restarted.publish());
    EXPECT_TRUE(scene.has_manifest_of(restarted));
    EXPECT_LT(read_lineage(*scene.bucket, "test-cluster")->links.size(), 16U);
  }
}

TEST(Lineage, AManifestOfAWriterWithoutLinksIsNotOverwritten) {
  LineageScene scene;
  LineageNode& other = scene.copy_of(scene.original.agreed);
  other.flush();
  other.flush();
  ASSERT_TRUE(ManifestMirror(*scene.bucket, other, {}).update());
  EXPECT_FALSE(scene.original.publish());
  EXPECT_TRUE(history_conflict(scene.original.agreed));
  EXPECT_TRUE(scene.has_manifest_of(other));
}

TEST(Lineage, AnEmptiedBucketGetsANewManifest) {
  LineageScene scene;
  const auto objects = io::list_all(*scene.bucket, "", 100).value();
  for (const io::ObjectInfo& object : objects) ASSERT_TRUE(scene.bucket->remove({&object.key, 1}));
  EXPECT_TRUE(scene.admit(scene.original));
  EXPECT_EQ(scene.original.mirror.lineage().check()->record.rewinds, 1U);
  EXPECT_TRUE(scene.original.mirror.update());
  EXPECT_TRUE(scene.has_manifest_of(scene.original));
}

TEST(Lineage, TheOldMajorityCannotDisputeARecovery) {
  LineageScene scene;
  LineageNode& survivor =
      scene.copy_of(with_new_lineage(*scene.bucket, scene.original.agreed).value());
  survivor.agreed.version += 1'000'000;
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(scene.original.publish());
  for (int i = 0; i < 2; ++i) {
    EXPECT_TRUE(survivor.publish());
    EXPECT_FALSE(scene.original.publish());
  }
}

}  // namespace
}  // namespace lynxdb::storage
