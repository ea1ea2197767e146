// What the object store alone is enough for: a new node that is ordered to goes on from what
// another one flushed, once.
#include "storage/store/manifest/manifest.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/metadata/testing.h"
#include "storage/store/manifest/manifest_mirror.h"
#include "storage/store/manifest/manifest_recovery.h"
#include "storage/store/manifest/ownership.h"
#include "storage/store/testing.h"

namespace lynxdb::storage {
namespace {

using ::testing::ElementsAre;
using testing::events;
using testing::ids_in;
using ::testing::IsEmpty;
using testing::request;
using ::testing::SizeIs;
using testing::TestNode;
using ::testing::UnorderedElementsAre;

class Manifests : public ::testing::Test {
 protected:
  Manifests() {
    node_.options.compaction.interval = std::chrono::milliseconds(0);
    EXPECT_TRUE(node_.open());
  }

  void flush(const std::vector<std::string>& ids) {
    ASSERT_TRUE(node_.store->append_and_wait(request(events(ids))));
    ASSERT_TRUE(node_.store->flush_now());
  }
  std::vector<io::ObjectInfo> kept() { return *io::list_all(*node_.objects, "manifests/", 1000); }
  std::string own_id() { return node_.metadata->state()->cluster_id; }

  // A node that has nothing but the objects.
  struct NewNode {
    std::unique_ptr<metadata::LocalMetadata> metadata;
    std::unique_ptr<Store> store;
  };
  Result<NewNode> new_node(const std::string& directory) {
    NewNode node;
    node.metadata = TRY(metadata::LocalMetadata::open(node_.disk, {directory + "/meta", 2000}));
    StoreOptions options = node_.options;
    options.directory = directory;
    node.store = TRY(Store::open(std::move(options), node_.disk, *node_.objects, *node.metadata));
    return node;
  }
  std::vector<std::string> ids(const NewNode& node) {
    return *ids_in(*node_.objects, node.store->read_view());
  }

  void use_manual_clock() {
    node_.close();
    node_.options.clock = &clock_;
    advance(0);
    ASSERT_TRUE(node_.open());
  }
  void advance(int hours) {
    clock_.advance(std::chrono::hours(hours));
    node_.disk.set_wall_ns(clock_.wall_ns());
  }
  void flush_enough_to_merge() {
    for (const std::string id : {"a", "b", "c", "d"}) flush({id});
  }
  std::size_t segment_objects() { return io::list_all(*node_.objects, "segments/", 1000)->size(); }
  // Entries without objects, which compaction leaves alone.
  void add_entries(std::uint64_t count) {
    const Offset begin = node_.metadata->state()->partitions.at(PartitionId(0)).flushed_offset;
    metadata::CommitFlush command = metadata::flush_of(begin, begin + count, {});
    for (Offset i = begin; i < begin + count; ++i)
      command.segments.emplace_back(metadata::segment_of(std::string(100, 'k'), i, i + 1)).level =
          2;
    ASSERT_TRUE(node_.metadata->propose(command));
  }
  metadata::State mirrored() {
    return read_manifest(*node_.objects, list_manifests(*node_.objects)->at(0)).value();
  }

  base::ManualClock clock_{testing::kNow};
  TestNode node_;
};

// From a backup: it knows nothing of what was flushed since.
TEST_F(Manifests, MetadataThatWasSetBackIsNotTakenForTheTruth) {
  flush({"a"});
  ASSERT_TRUE(node_.store->maintain_now());
  const metadata::StatePtr old = node_.metadata->state();
  EXPECT_TRUE(check_not_set_back(*list_manifests(*node_.objects), *old));
  flush({"b"});
  ASSERT_TRUE(node_.store->maintain_now());
  const auto refused = check_not_set_back(*list_manifests(*node_.objects), *old);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kCorruption);
  EXPECT_TRUE(check_not_set_back(*list_manifests(*node_.objects), *node_.metadata->state()));
}

// All of a node but its objects comes back from a backup: what was flushed since is nobody's
// garbage.
TEST_F(Manifests, AnOldCopyOfANodeDeletesNothing) {
  base::ManualClock clock(testing::kNow);
  node_.close();
  node_.options.clock = &clock;
  ASSERT_TRUE(node_.open());
  flush({"a"});
  ASSERT_TRUE(node_.store->maintain_now());
  const auto files = [&] {
    std::map<std::string, std::string> contents;
    for (const std::string directory : {"data/meta", "data/wal"}) {
      const std::vector<std::string> names = *node_.disk.list(directory);
      for (const std::string& name : names)
        contents[directory + "/" + name] = node_.disk.contents(directory + "/" + name);
    }
    return contents;
  };
  const auto backup = files();
  flush({"b"});
  flush({"c"});
  ASSERT_TRUE(node_.store->maintain_now());
  const std::size_t objects = io::list_all(*node_.objects, "segments/", 1000)->size();
  node_.close();
  for (const auto& [path, bytes] : files()) ASSERT_TRUE(node_.disk.remove(path));
  for (const auto& [path, bytes] : backup) node_.disk.set_contents(path, bytes);
  // In each life: were anything committed, its version would soon be above that of before.
  for (int life = 0; life < 3; ++life) {
    ASSERT_TRUE(node_.open());
    ASSERT_TRUE(node_.store->append_and_wait(request(events({"later"}))));
    const auto flushed = node_.store->flush_now();
    ASSERT_FALSE(flushed);
    EXPECT_THAT(flushed.error().message, ::testing::HasSubstr("was rolled back"));
    clock.advance(std::chrono::hours(3));
    node_.disk.set_wall_ns(clock.wall_ns());
    EXPECT_FALSE(node_.store->maintain_now());
    node_.close();
  }
  ASSERT_TRUE(node_.open());
  EXPECT_EQ(io::list_all(*node_.objects, "segments/", 1000)->size(), objects);
}

TEST_F(Manifests, ANewNodeGoesOnFromWhatWasFlushed) {
  flush({"a", "b"});
  flush({"c"});
  ASSERT_TRUE(node_.store->maintain_now());
  ASSERT_TRUE(node_.store->append_and_wait(request(events({"lost with the disk"}))));
  const auto manifests = list_manifests(*node_.objects);
  ASSERT_TRUE(manifests);
  ASSERT_THAT(*manifests, SizeIs(1));
  EXPECT_EQ(manifests->front().cluster_id, own_id());
  const std::string old_id = own_id();
  node_.store.reset();

  ASSERT_TRUE(put_order(*node_.objects, {manifests->front().key, "new-id"}));
  auto node = new_node("new");
  ASSERT_TRUE(node) << node.error().message;
  EXPECT_EQ(node->metadata->state()->cluster_id, "new-id");
  EXPECT_THAT(ids(*node), UnorderedElementsAre("a", "b", "c"));
  // It takes events as any other, and the order is done.
  ASSERT_TRUE(node->store->append_and_wait(request(events({"d"}))));
  ASSERT_TRUE(node->store->flush_now());
  ASSERT_TRUE(node->store->maintain_now());
  EXPECT_THAT(ids(*node), UnorderedElementsAre("a", "b", "c", "d"));
  EXPECT_FALSE(*read_order(*node_.objects));
  auto other = new_node("other");
  ASSERT_TRUE(other) << other.error().message;
  EXPECT_THAT(ids(*other), IsEmpty());
  EXPECT_NE(other->metadata->state()->cluster_id, old_id);
}

TEST_F(Manifests, ANewStoreIsAtTheFloorAndDoesNotCountAsUpgraded) {
  EXPECT_EQ(node_.metadata->state()->feature_level, base::kFloorFeatureLevel);
  EXPECT_EQ(node_.metadata->state()->upgraded_ns, 0);
}

TEST_F(Manifests, AnOrderOfAnOldReleaseFoundsAnUpgradedStore) {
  std::string bytes;
  metadata::encode(metadata::created(), bytes);
  ASSERT_TRUE(node_.objects->put(manifest_key("test-cluster", 1), bytes));
  ASSERT_TRUE(put_order(*node_.objects, {manifest_key("test-cluster", 1), "new-id"}));
  const metadata::StatePtr state = new_node("new").value().metadata->state();
  EXPECT_EQ(state->feature_level, base::kFloorFeatureLevel);
  EXPECT_NE(state->upgraded_ns, 0);
}

TEST_F(Manifests, ANewNodeWaitsWhenItCannotKnowWhatWasOrdered) {
  node_.outage.is_down = true;
  const auto node = new_node("new");
  ASSERT_FALSE(node);
  EXPECT_EQ(node.error().code, ErrorCode::kUnavailable);
}

TEST_F(Manifests, AnOrderForWhatIsNotThereFoundsNothing) {
  ASSERT_TRUE(put_order(*node_.objects, {manifest_key("gone", 7), "new-id"}));
  EXPECT_FALSE(new_node("new"));
  ASSERT_TRUE(node_.objects->put("manifests/rebuild", "what"));
  const auto node = new_node("new");
  ASSERT_FALSE(node);
  EXPECT_EQ(node.error().code, ErrorCode::kCorruption);
}

TEST_F(Manifests, AreWrittenWhenSegmentsChangeAndOldOnesGo) {
  ManifestMirror mirror(*node_.objects, *node_.metadata, std::chrono::seconds(0));
  ASSERT_TRUE(mirror.update());
  ASSERT_TRUE(mirror.update());
  ASSERT_THAT(kept(), SizeIs(1));
  for (const std::string id : {"a", "b", "c"}) {
    flush({id});
    ASSERT_TRUE(mirror.update());
  }
  ASSERT_THAT(kept(), SizeIs(2));
  const auto newest = list_manifests(*node_.objects);
  EXPECT_EQ(newest->front().version, node_.metadata->state()->version);
  EXPECT_EQ(read_manifest(*node_.objects, newest->front())->segments.size(), 3U);
  // Another one that takes over removes those, too.
  ManifestMirror next(*node_.objects, *node_.metadata, std::chrono::seconds(0));
  flush({"d"});
  ASSERT_TRUE(next.update());
  EXPECT_THAT(kept(), SizeIs(2));
}

TEST_F(Manifests, GrowByDeltasAndSurviveAnIncompleteCopy) {
  use_manual_clock();
  add_entries(800);  // Large enough for three deltas.
  ManifestMirror mirror(*node_.objects, *node_.metadata, {}, std::chrono::hours(1));
  for (std::size_t i = 0; i < 12; ++i) {
    add_entries(1);
    ASSERT_TRUE(mirror.update());
    EXPECT_EQ(mirror.written_bytes() < 300, i % 4 != 0) << i;
    EXPECT_EQ(state_hash(mirrored()), state_hash(*node_.metadata->state()));
  }
  const ManifestInfo newest = list_manifests(*node_.objects)->at(0);
  ASSERT_TRUE(prune_manifests(*node_.objects, own_id(), newest.version, std::chrono::hours(1)));
  EXPECT_THAT(kept(), SizeIs(13));
  ASSERT_TRUE(prune_manifests(*node_.objects, own_id(), newest.version, {}));
  EXPECT_THAT(kept(), SizeIs(9));

  const std::vector<std::string> missed{newest.key, manifest_key(own_id(), newest.version - 7),
                                        newest.deltas.at(1).key};
  ASSERT_TRUE(node_.objects->remove(missed));
  EXPECT_EQ(mirrored().segments.size(), 810U);
}

class DamagedManifests : public Manifests {
 protected:
  // Returns the key of the object that was written.
  std::string mirror_now(ManifestMirror& mirror) {
    EXPECT_TRUE(mirror.update());
    const ManifestInfo newest = list_manifests(*node_.objects)->at(0);
    return newest.deltas.empty() ? newest.key : newest.deltas.back().key;
  }
  void damage(const std::string& key) {
    std::string bytes = *node_.objects->get(key, {.size = node_.objects->head(key)->size_bytes});
    bytes[bytes.size() / 2] ^= 0x40;
    ASSERT_TRUE(node_.objects->put(key, bytes));
  }
  RecoveredManifest recover() { return recover_manifests(*node_.objects).value().at(0); }
  std::uint64_t lacking(const RecoveredManifest& manifest) {
    const auto objects = io::list_all(*node_.objects, "segments/", 1000);
    return events_flushed_after(*node_.objects, *manifest.state, *objects).value();
  }
};

TEST_F(DamagedManifests, FallBackToTheCopyAndThenToAnOlderSnapshot) {
  ManifestMirror mirror(*node_.objects, *node_.metadata, {}, std::chrono::hours(1));
  flush({"a"});
  const std::string older = mirror_now(mirror);
  flush({"b"});
  const std::string newest = mirror_now(mirror);
  damage(newest);
  EXPECT_EQ(state_hash(*recover().state), state_hash(*node_.metadata->state()));
  EXPECT_FALSE(recover().info.has_gap);
  EXPECT_THAT(recover().damaged, SizeIs(1));
  EXPECT_EQ(lacking(recover()), 0U);

  damage(latest_key(own_id()));
  EXPECT_EQ(recover().info.key, older);
  EXPECT_TRUE(recover().info.has_gap);
  ASSERT_TRUE(node_.objects->remove({&newest, 1}));
  EXPECT_EQ(lacking(recover()), 1U);

  ASSERT_TRUE(node_.objects->put(older, ""));
  EXPECT_FALSE(recover().state);
}

TEST_F(DamagedManifests, EndBeforeADamagedDelta) {
  add_entries(800);  // Large enough for three deltas.
  ManifestMirror mirror(*node_.objects, *node_.metadata, {}, std::chrono::hours(1));
  std::vector<std::string> keys;
  for (int i = 0; i < 4; ++i) {
    add_entries(1);
    keys.push_back(mirror_now(mirror));
  }
  damage(keys[0]);
  EXPECT_EQ(recover().state->segments.size(), 804U);
  damage(keys[2]);
  EXPECT_EQ(recover().state->segments.size(), 802U);
  EXPECT_TRUE(recover().info.has_gap);
}

TEST_F(Manifests, WarnBeforeTheyAreTooLargeToRebuild) {
  node_.options.bucket.manifest_bytes_max = 20'000;
  use_manual_clock();
  add_entries(90);
  EXPECT_FALSE(node_.store->stats().manifest_warning);
  add_entries(30);
  EXPECT_TRUE(node_.store->stats().manifest_warning);
  EXPECT_TRUE(encode_seed(*node_.metadata->state(), {.bytes_max = 20'000}));
  add_entries(40);
  EXPECT_FALSE(encode_seed(*node_.metadata->state(), {.bytes_max = 20'000}));
}

TEST_F(Manifests, SummarizedSegmentsAreStillMerged) {
  flush_enough_to_merge();
  add_entries(1100);
  ASSERT_TRUE(node_.store->maintain_now());
  EXPECT_EQ(segment_objects(), 1U);
  EXPECT_EQ(mirrored().segments.at(SegmentId(1105))->rows, 4U);
}

TEST_F(Manifests, TheInputsOfAMergeStayWhileItsOutputIsMissing) {
  node_.options.garbage_delay = std::chrono::minutes(10);
  use_manual_clock();
  flush_enough_to_merge();
  ASSERT_TRUE(node_.store->maintain_now());
  const std::string merged = node_.metadata->state()->segments.begin()->second->object_key;
  ASSERT_TRUE(node_.objects->remove({&merged, 1}));
  for (const std::size_t expected : {4U, 1U}) {
    for (int hour = 0; hour < 6; ++hour, advance(1)) ASSERT_TRUE(node_.store->maintain_now());
    EXPECT_EQ(segment_objects(), expected);
    ASSERT_TRUE(node_.objects->put(merged, "back"));
  }
}

TEST_F(Manifests, AFencedStoreDeletesAndAcceptsNothing) {
  flush_enough_to_merge();
  ASSERT_TRUE(set_successor(*node_.objects, own_id(), "next"));
  EXPECT_FALSE(node_.store->maintain_now());
  EXPECT_EQ(node_.store->stats().deleted_objects, 0U);
  EXPECT_FALSE(node_.store->append_and_wait(request(events({"e"}))));
  EXPECT_FALSE(node_.store->mirror_now());
  EXPECT_THAT(node_.ids(), SizeIs(4));
}

TEST_F(Manifests, ASuccessorDeletesInheritedObjectsOnlyAfterTheGracePeriod) {
  node_.options.garbage_delay = std::chrono::minutes(10);  // As in a cluster.
  use_manual_clock();
  flush_enough_to_merge();
  ASSERT_TRUE(node_.objects->put("segments/" + own_id() + "/orphan", "x"));
  ASSERT_TRUE(node_.objects->put("segments/unrelated/segment", "x"));
  ASSERT_TRUE(order_founding(*node_.objects, *node_.metadata->state(), {}));
  const auto node = new_node("new");
  ASSERT_TRUE(node);
  for (int hour = 0; hour < 34; ++hour, advance(1)) {
    // The period begins when the previous owner stops.
    if (hour <= 10) ASSERT_TRUE(node_.objects->put(lease_key(own_id(), "old"), "old"));
    ASSERT_TRUE(node->store->maintain_now());
    ASSERT_EQ(segment_objects(), 7U) << hour;
  }
  for (int hour = 0; hour < 2; ++hour, advance(1)) ASSERT_TRUE(node->store->maintain_now());
  EXPECT_EQ(segment_objects(), 2U);
  EXPECT_TRUE(node_.objects->head("segments/unrelated/segment"));
  EXPECT_THAT(ids(*node), SizeIs(4));
}

TEST_F(Manifests, ASnapshotPinKeepsReplacedObjectsAcrossARestartUntilItExpires) {
  use_manual_clock();
  flush_enough_to_merge();
  const std::int64_t end_ns =
      clock_.wall_ns() + std::chrono::nanoseconds(std::chrono::hours(5)).count();
  const std::string pin =
      std::to_string(node_.metadata->state()->version) + " " + std::to_string(end_ns);
  ASSERT_TRUE(change_records(*node_.metadata,
                             {{.record = {.kind = "_snapshot", .name = "s", .body = pin}}}));
  for (const std::size_t expected : {5U, 5U, 1U}) {
    ASSERT_TRUE(node_.store->maintain_now());
    EXPECT_EQ(segment_objects(), expected);
    advance(3);
    node_.close();
    ASSERT_TRUE(node_.open());
  }
}

TEST_F(Manifests, AnOrderForAnotherClusterStays) {
  ASSERT_TRUE(put_order(*node_.objects, {manifest_key("other", 7), "new-id"}));
  ASSERT_TRUE(node_.store->maintain_now());
  EXPECT_TRUE(*read_order(*node_.objects));
}

}  // namespace
}  // namespace lynxdb::storage
