// Damage that queries met is cleared once the object is intact, and not before.
#include "node/damage_watch.h"

#include <gtest/gtest.h>

#include "consensus/metadata/immutable.h"
#include "consensus/metadata/local_metadata.h"
#include "consensus/metadata/testing.h"
#include "node/node_context.h"
#include "node/skipped_segments.h"
#include "platform/base/hash.h"
#include "platform/io/local_object_store.h"
#include "platform/io/memory_file.h"

namespace lynxdb::node {
namespace {

class DamageWatchTest : public ::testing::Test {
 protected:
  DamageWatchTest() { store_->propose(metadata::CreateCluster{"c", 1}).value(); }

  // Its object is missing, and should hold "good".
  std::string add_damaged(std::uint64_t offset) {
    auto segment = metadata::segment_of("segments/" + std::to_string(offset), offset, offset + 1);
    segment.size_bytes = 4;
    segment.crc32c = base::crc32c("good");
    store_->propose(metadata::flush_of(offset, offset + 1, {segment})).value();
    (void)segments_.failed({ErrorCode::kCorruption, "bad chunk"}, segment.object_key);
    uncached_.clear();
    return segment.object_key;
  }

  std::size_t damaged_after_check() {
    watch_.check();
    return segments_.damaged().size();
  }

  base::ManualClock clock_{0};
  io::MemoryFileSystem files_{clock_};
  std::unique_ptr<io::ObjectStore> objects_ =
      io::LocalObjectStore::open(files_, "objects", clock_).value();
  std::unique_ptr<metadata::LocalMetadata> store_ =
      metadata::LocalMetadata::open(files_, {"meta"}).value();
  bool has_cache_ = false;
  std::string uncached_;
  scan::SegmentOpener segments_{{}, [this](std::string_view key) {
                                  uncached_ = key;
                                  return has_cache_;
                                }};
  DamageWatch watch_{*store_, *objects_, segments_, clock_};
};

TEST_F(DamageWatchTest, OnlyADamagedSegmentOfAnImmutableIndexCanBeDropped) {
  const std::string key = add_damaged(0);
  store_->propose(metadata::RaiseFeatureLevel{base::FeatureLevel::kLevel11}).value();
  const metadata::Record mark{.kind = std::string(metadata::kImmutableKind), .name = "main"};
  change_records(*store_, {{.record = mark}}).value();
  const Log log = [](Severity, std::string_view) {};
  objects_->put(key, "good").value();
  EXPECT_EQ(drop_segments(*store_, *objects_, {key}, log).error().code, ErrorCode::kConflict);
  EXPECT_EQ(store_->state()->segments.size(), 1U);
  objects_->put(key, "evil").value();
  EXPECT_TRUE(drop_segments(*store_, *objects_, {key}, log));
  EXPECT_TRUE(store_->state()->segments.empty());
}

TEST_F(DamageWatchTest, ClearsTheProblemAndTheCacheOnceTheObjectIsIntact) {
  const std::string key = add_damaged(0);
  EXPECT_EQ(damaged_after_check(), 1U);
  objects_->put(key, "evil").value();
  EXPECT_EQ(damaged_after_check(), 1U);
  clock_.advance(std::chrono::seconds(1));
  objects_->put(key, "good").value();
  EXPECT_EQ(damaged_after_check(), 0U);
  EXPECT_EQ(uncached_, key);
}

TEST_F(DamageWatchTest, ReadsAnObjectWithTheSameModificationTimeOnceAnHour) {
  const std::string key = add_damaged(0);
  objects_->put(key, "evil").value();
  watch_.check();
  objects_->put(key, "good").value();
  EXPECT_EQ(damaged_after_check(), 1U);
  clock_.advance(std::chrono::hours(1));
  EXPECT_EQ(damaged_after_check(), 0U);
}

TEST_F(DamageWatchTest, PartialResultsSkipASuspectUntilItProvesIntact) {
  has_cache_ = true;
  objects_->put(add_damaged(0), "good").value();
  objects_->put(add_damaged(1), "evil").value();
  const auto segments_left = [this] {
    storage::ReadView view(store_->state(), {}, {}, {INT64_MIN, {}}, nullptr);
    EXPECT_NE(skip_damaged_segments(view, segments_), nullptr);
    return view.state().segments.size();
  };
  EXPECT_EQ(segments_left(), 0U);
  EXPECT_EQ(damaged_after_check(), 1U);
  EXPECT_EQ(segments_left(), 1U);
}

TEST_F(DamageWatchTest, ReachesEveryObjectInTurn) {
  for (std::uint64_t offset = 0; offset < 20; ++offset) add_damaged(offset);
  objects_->put("segments/16", "good").value();
  EXPECT_EQ(damaged_after_check(), 20U);
  objects_->put("segments/0", "good").value();
  EXPECT_EQ(damaged_after_check(), 19U);
  EXPECT_EQ(damaged_after_check(), 18U);
}

}  // namespace
}  // namespace lynxdb::node
