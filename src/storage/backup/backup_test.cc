// Backups are complete or absent, copy only what is new, and never pass damaged bytes on.
#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <thread>

#include "consensus/metadata/live_objects.h"
#include "consensus/metadata/local_metadata.h"
#include "consensus/metadata/lookup_tables.h"
#include "consensus/metadata/testing.h"
#include "consensus/metadata/views.h"
#include "platform/base/hash.h"
#include "platform/base/stop_scope.h"
#include "platform/io/local_object_store.h"
#include "platform/io/memory_file.h"
#include "platform/io/testing.h"
#include "storage/backup/restore.h"
#include "storage/backup/snapshots.h"
#include "storage/store/manifest/manifest.h"
#include "storage/store/manifest/manifest_mirror.h"

namespace lynxdb::backup {
namespace {

using metadata::SegmentId;

class BackupTest : public ::testing::Test {
 protected:
  BackupTest() {
    metadata_->propose(metadata::CreateCluster{"c", 1}).value();
    metadata_->propose(metadata::RaiseFeatureLevel{base::kFloorFeatureLevel}).value();
  }

  std::unique_ptr<io::ObjectStore> open_store(const std::string& path) {
    return io::LocalObjectStore::open(files_, path, clock_).value();
  }

  void add_segments(const std::vector<std::string>& contents) {
    const std::uint64_t first = count_;
    std::vector<metadata::SegmentEntry> segments;
    for (const std::string& bytes : contents) {
      ++count_;
      auto segment = metadata::segment_of("segments/" + std::to_string(count_), count_ - 1, count_);
      segment.size_bytes = bytes.size();
      segment.crc32c = base::crc32c(bytes);
      objects_->put(segment.object_key, bytes).value();
      segments.push_back(segment);
    }
    metadata_->propose(metadata::flush_of(first, count_, segments)).value();
  }

  Result<BackupInfo> back_up(const Repository::MaySkip& may_skip = {}) {
    clock_.advance(std::chrono::seconds(1));
    Progress progress;
    auto info = repository_.add(
        {clock_.wall_ns(), *metadata_->state()},
        [this](const Object& object) { return chunks_of(*objects_, object.key); }, progress,
        may_skip);
    copied_bytes_ = progress.bytes_done;
    return info;
  }

  base::ManualClock clock_{1'800'000'000'000'000'000};
  io::MemoryFileSystem files_{clock_};
  std::unique_ptr<io::ObjectStore> objects_ = open_store("live");
  std::unique_ptr<io::ObjectStore> location_ = open_store("location");
  std::unique_ptr<metadata::LocalMetadata> metadata_ =
      metadata::LocalMetadata::open(files_, {"meta"}).value();
  Repository repository_ = Repository::open_or_create(*location_, clock_).value();
  LiveStore live_{*objects_, *metadata_};
  Progress progress_;
  std::uint64_t count_ = 0;
  std::uint64_t copied_bytes_ = 0;
};

TEST_F(BackupTest, DamageInAnEarlyChunkIsNotCopiedAndCanBeRepairedInParts) {
  const std::string bytes = std::string(kChunkBytes, 'a') + "end";
  add_segments({bytes});
  objects_->put("segments/1", "b" + bytes.substr(1)).value();
  EXPECT_EQ(back_up().error().code, ErrorCode::kCorruption);
  EXPECT_FALSE(location_->head("data/segments/1"));
  EXPECT_TRUE(repository_.list()->empty());

  const SegmentId id(1);
  EXPECT_FALSE(put_repair_part(live_, id, 2, "end"));
  ASSERT_TRUE(put_repair_part(live_, id, 0, bytes.substr(0, kChunkBytes)));
  ASSERT_TRUE(put_repair_part(live_, id, 1, "bad"));
  EXPECT_EQ(repair_segment(live_, id).error().code, ErrorCode::kInvalidArgument);
  ASSERT_TRUE(put_repair_part(live_, id, 1, "end"));
  ASSERT_TRUE(repair_segment(live_, id));
  ASSERT_TRUE(back_up());
  const std::string key = "data/" + objects_of(*metadata_->state()).at(0).key;
  EXPECT_TRUE(location_->get(key, {0, bytes.size()}).value() == bytes);
}

TEST_F(BackupTest, CopiesOnlyNewObjectsAndThoseThatVerifyFoundDamaged) {
  add_segments({"one", "second"});
  const std::array ids = {back_up()->id};
  location_->put("data/segments/1", "eno").value();
  EXPECT_EQ(repository_.verify(ids, progress_)->at(0).fault, Fault::kWrongChecksum);
  add_segments({"3"});
  ASSERT_TRUE(back_up());
  EXPECT_EQ(copied_bytes_, 4U);
  EXPECT_TRUE(repository_.verify(ids, progress_)->empty());
}

TEST_F(BackupTest, ASkippedObjectIsReportedUntilALaterBackupSuppliesIt) {
  add_segments({"one", "second"});
  objects_->put("segments/1", "eno").value();
  EXPECT_FALSE(back_up([](const Object&) { return false; }));
  const std::array ids = {back_up([](const Object& bad) { return bad.key == "segments/1"; })->id};
  const auto faults = repository_.verify(ids, progress_).value();
  ASSERT_EQ(faults.size(), 1U);
  EXPECT_EQ(faults[0].segment->object_key, "segments/1");
  objects_->put("segments/1", "one").value();
  ASSERT_TRUE(back_up());
  EXPECT_TRUE(repository_.verify(ids, progress_)->empty());
}

TEST_F(BackupTest, PruningKeepsSharedObjectsAndWaitsForLiveLocks) {
  add_segments({"one", "second"});
  const std::array old = {back_up()->id};
  metadata_->propose(metadata::DropSegments{{SegmentId(1)}}).value();
  const std::array kept = {back_up()->id};
  location_->put("locks/shared-of-a-killed-process", "").value();
  EXPECT_EQ(repository_.remove(old, false).error().code, ErrorCode::kConflict);
  clock_.advance(2 * RepositoryLock::kExpiry);
  EXPECT_EQ(repository_.remove(old, false).value(), 3U);
  EXPECT_FALSE(location_->head("data/segments/1"));
  EXPECT_TRUE(repository_.verify(kept, progress_)->empty());
}

// After its first change, it is silent for as long as S3's retries of a delete take.
class SilentStore final : public io::testing::ForwardingObjectStore {
 public:
  SilentStore(io::ObjectStore& real, base::ManualClock& clock)
      : ForwardingObjectStore(real), clock_(clock) {}

  std::atomic<int> changes{0};
  std::atomic<int> given_up{0};
  std::atomic<bool> time_passes{false};

 private:
  Result<> changing(const std::function<Result<>()>& change) override {
    if (++changes == 1) return change();
    while (!time_passes) std::this_thread::yield();
    for (int tenths = 0; tenths < 8400 && !base::must_stop(); ++tenths) {
      const std::int64_t wall_ns = clock_.wall_ns();
      clock_.advance(std::chrono::milliseconds(100));
      clock_.set_wall_ns(wall_ns - 1'000'000'000);  // The waits must not depend on it.
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    if (base::must_stop()) ++given_up;
    return Error{ErrorCode::kTimeout, "the server stopped responding"};
  }

  base::ManualClock& clock_;
};

TEST_F(BackupTest, ReleasingALockGivesUpOnASilentStore) {
  SilentStore store(*location_, clock_);
  auto lock = RepositoryLock::acquire(store, RepositoryLock::Mode::kShared, clock_).value();
  while (store.changes < 2) std::this_thread::yield();  // The first renewal is under way.
  store.time_passes = true;
  lock.reset();
  EXPECT_EQ(store.changes, 3);
  EXPECT_EQ(store.given_up, 2);
}

TEST_F(BackupTest, ALocationThatHasLostEverythingIsNotTakenForMissingSegments) {
  add_segments({"one"});
  const std::string id = back_up()->id;
  const auto target = open_store("target");
  const auto restore = [&] {
    return restore_objects(repository_, id, *metadata_->state(), *target, progress_);
  };
  location_->remove(std::array{std::string("data/segments/1")}).value();
  EXPECT_EQ(restore().value().at(0).fault, Fault::kMissing);
  location_->remove(std::array{std::string(kRepositoryMarker)}).value();
  const auto lost = restore();
  ASSERT_FALSE(lost);
  EXPECT_EQ(lost.error().code, ErrorCode::kUnavailable);
}

TEST_F(BackupTest, ASuspendedProcessLosesItsLock) {
  const auto lock = repository_.lock_for_reading().value();
  EXPECT_TRUE(lock->check());
  clock_.advance(RepositoryLock::kExpiry);
  EXPECT_FALSE(lock->check());
}

TEST_F(BackupTest, AnUnreadableManifestProtectsAllObjects) {
  add_segments({"one"});
  location_->put("backups/" + back_up()->id, "garbage").value();
  EXPECT_FALSE(repository_.remove({}, false));
  EXPECT_TRUE(location_->head("data/segments/1"));
  EXPECT_FALSE(repository_.latest_id());
}

TEST_F(BackupTest, KeepCountsOnlyBackupsOfTheSameCluster) {
  const std::vector<BackupInfo> all = {{"1", "a", 1}, {"2", "b", 2}, {"3", "b", 3}, {"4", "b", 4}};
  EXPECT_EQ(backups_to_prune(all, all.back(), 2), std::vector<std::string>{"2"});
  EXPECT_TRUE(backups_to_prune(all, all.back(), 9).empty());
}

TEST_F(BackupTest, EveryDamagedOrTruncatedManifestIsRefused) {
  add_segments({"one"});
  const std::string bytes = encode_manifest({7, *metadata_->state()});
  EXPECT_EQ(decode_manifest(bytes)->created_ns, 7);
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    std::string damaged = bytes;
    damaged[i] ^= 1;
    EXPECT_FALSE(decode_manifest(damaged)) << i;
    EXPECT_FALSE(decode_manifest(bytes.substr(0, i))) << i;
  }
}

TEST_F(BackupTest, ARestoreResumesButNeverSharesItsTarget) {
  add_segments({"one", "second"});
  const std::string id = back_up()->id;
  const metadata::State state = plan_restore(*metadata_->state(), {}, 4).value();
  EXPECT_EQ(metadata::find_fault(state), "");
  EXPECT_EQ(objects_to_restore(state, *objects_).error().code, ErrorCode::kConflict);
  const auto target = open_store("target");
  location_->put("data/segments/2", "short").value();
  EXPECT_EQ(restore_objects(repository_, id, state, *target, progress_)->size(), 1U);
  EXPECT_EQ(objects_to_restore(state, *target)->size(), 1U);
  location_->put("data/segments/2", "second").value();
  EXPECT_TRUE(restore_objects(repository_, id, state, *target, progress_)->empty());
  target->put("clusters/started-too-early", "").value();
  EXPECT_FALSE(commit_restore(state, *target, [] { return Result<>(); }));
}

TEST_F(BackupTest, PinsAreLimitedAndExpireUnlessRenewed) {
  const std::int64_t lifetime_ns = std::chrono::nanoseconds(kPinLifetime).count();
  for (std::size_t i = 0; i < kPinsMax; ++i)
    ASSERT_TRUE(pin_snapshot(*metadata_, std::to_string(i), 0));
  EXPECT_FALSE(pin_snapshot(*metadata_, "more", 0));
  EXPECT_TRUE(renew_pin(*metadata_, "0", lifetime_ns - 1));
  EXPECT_FALSE(renew_pin(*metadata_, "1", lifetime_ns));
  EXPECT_TRUE(pin_snapshot(*metadata_, "more", lifetime_ns));
  EXPECT_TRUE(check_pin(*metadata_->state(), "0", lifetime_ns));
}

TEST_F(BackupTest, FindingsSpanPagesAndClearWhenResolved) {
  add_segments(std::vector<std::string>(501, "abc"));
  objects_->remove(std::array<std::string, 1>{"segments/2"}).value();
  objects_->put("segments/501", "abd").value();
  EXPECT_EQ(verify_segments(live_, {.quick = true})->faults.size(), 1U);
  const VerifyPage first = verify_segments(live_, {}).value();
  EXPECT_EQ(first.remaining_segments, 1U);
  EXPECT_EQ(verify_segments(live_, {.after = first.last_id})->faults.size(), 1U);
  EXPECT_EQ(damaged_segment_count(*metadata_->state()), 2U);

  objects_->put("segments/2", "abc").value();
  EXPECT_EQ(drop_damaged_segment(live_, SegmentId(2)).error().code, ErrorCode::kConflict);
  EXPECT_EQ(verify_segments(live_, {.quick = true})->faults.size(), 1U);
  ASSERT_TRUE(drop_damaged_segment(live_, SegmentId(501)));
  EXPECT_FALSE(damage_report(*metadata_->state()));
}

TEST_F(BackupTest, ASegmentThatExpiresDuringTheCheckIsNotMissing) {
  add_segments({"one"});
  objects_->remove(std::array<std::string, 1>{"segments/1"}).value();
  live_.catch_up = [this, calls = 0]() mutable -> Result<> {
    if (++calls == 2) TRY(metadata_->propose(metadata::DropSegments{{SegmentId(1)}}));
    return {};
  };
  EXPECT_TRUE(verify_segments(live_, {})->faults.empty());
}

// A segment, a table, and a part that two views share. Each object holds its own key.
class AllKindsTest : public BackupTest {
 protected:
  AllKindsTest() {
    add_segments({keys_[0]});
    for (const std::string& key : keys_) objects_->put(key, key).value();
    const metadata::LookupTable table{.name = "users",
                                      .object_key = keys_[1],
                                      .size_bytes = keys_[1].size(),
                                      .crc32c = base::crc32c(keys_[1]),
                                      .is_shared = true};
    const metadata::ViewPart part{keys_[2], keys_[2].size(), base::crc32c(keys_[2])};
    metadata::View source{.name = "a", .current = {.queries = {"q"}, .parts = {part}}};
    source.masked = source.current;
    metadata::View stacked{.name = "b", .current = {.queries = {"q"}}};
    stacked.next = metadata::ViewVersion{.queries = {"q"}, .history = {part}};
    change_records(*metadata_, {{.record = record_of(table)}, put_view(source), put_view(stacked)})
        .value();
  }

  metadata::SegmentPtr fault_in(const std::string& index) {
    const auto faults = verify_segments(live_, {.index = index}).value().faults;
    EXPECT_EQ(faults.size(), 1U) << index;
    return faults.at(0).segment;
  }

  const std::vector<std::string> keys_ = {"segments/1", "segments/c/_lookups/t.lxt",
                                          "segments/c/_views/a/1-p.lxv"};
};

TEST_F(AllKindsTest, EachIsFoundAndRepairedUnderANewKey) {
  objects_->remove(keys_).value();
  const VerifyPage page = verify_segments(live_, {.quick = true}).value();
  EXPECT_EQ(damaged_segment_count(*metadata_->state()), 3U);
  for (const auto& [object, fault, recoverable] : page.faults) {
    EXPECT_EQ(repair_segment(live_, object->id).error().code, ErrorCode::kInvalidArgument);
    ASSERT_TRUE(put_repair_part(live_, object->id, 0, object->object_key));
    ASSERT_TRUE(repair_segment(live_, object->id));
    EXPECT_FALSE(objects_->head(object->object_key));
    EXPECT_EQ(plan_replacement(*metadata_->state(), *object, "x").error().code,
              ErrorCode::kNotFound);
  }
  EXPECT_FALSE(damage_report(*metadata_->state()));
  const VerifyPage after = verify_segments(live_, {}).value();
  EXPECT_EQ(after.segments, 3U);
  EXPECT_TRUE(after.faults.empty());
  EXPECT_EQ(objects_->list("segments/")->objects.size(), 3U);
  EXPECT_TRUE(find_lookup_table(metadata_->state()->records, "users", "").value().is_shared);
}

TEST_F(AllKindsTest, ARepairKeepsConcurrentChangesToAView) {
  objects_->remove(keys_).value();
  const SegmentId id = fault_in("_views")->id;
  ASSERT_TRUE(put_repair_part(live_, id, 0, keys_[2]));
  const auto view = [this] { return stored_views(metadata_->state()->records).value().at(0); };
  std::uint64_t changes_max = 100;
  live_.catch_up = [&]() -> Result<> {
    metadata::View changed = view();
    if (++changed.groups_max <= changes_max) TRY(change_records(*metadata_, {put_view(changed)}));
    return {};
  };
  EXPECT_EQ(repair_segment(live_, id).error().code, ErrorCode::kConflict);
  changes_max = view().groups_max + 3;
  ASSERT_TRUE(repair_segment(live_, id));
  EXPECT_EQ(view().groups_max, changes_max);
  EXPECT_TRUE(objects_->head(view().current.parts.at(0).object_key));
}

TEST_F(AllKindsTest, ALostTableCanBeDroppedButNotAViewPart) {
  objects_->remove(keys_).value();
  EXPECT_EQ(fault_in("_lookups")->index, "_lookups/users");
  ASSERT_TRUE(drop_damaged_segment(live_, fault_in("_lookups/users")->id));
  EXPECT_TRUE(lookup_tables(metadata_->state()->records).empty());
  EXPECT_EQ(drop_damaged_segment(live_, fault_in("_views")->id).error().code,
            ErrorCode::kInvalidArgument);
  EXPECT_EQ(objects_of(*metadata_->state()).size(), 2U);
}

TEST_F(AllKindsTest, ARestoreCanGoOnWithoutAnyOfThem) {
  const std::string id = back_up()->id;
  for (const std::string& key : keys_) location_->put("data/" + key, "short").value();
  EXPECT_EQ(repository_.verify({&id, 1}, progress_)->size(), 3U);
  const auto target = open_store("target");
  metadata::State state = *metadata_->state();
  const auto lost = restore_objects(repository_, id, state, *target, progress_).value();
  ASSERT_EQ(lost.size(), 3U);
  state = without_objects(state, live_objects(state).objects).value();
  ASSERT_EQ(objects_of(state).size(), 1U);
  EXPECT_EQ(objects_of(state)[0].key, keys_[2]);
  const auto publish = [] { return Result<>(); };
  EXPECT_FALSE(commit_restore(state, *target, publish));
  EXPECT_TRUE(commit_restore(state, *target, publish, lost));
}

TEST_F(AllKindsTest, AnUnreadableRecordStopsPruningButNotVerification) {
  const std::array old = {back_up()->id};
  change_records(*metadata_, {{.record = {.kind = "_view", .name = "a", .body = "?"}}}).value();
  EXPECT_EQ(verify_segments(live_, {})->segments, 2U);
  EXPECT_FALSE(verify_segments(live_, {})->completeness);
  const std::array incomplete = {back_up()->id};
  EXPECT_EQ(repository_.verify(incomplete, progress_).error().code, ErrorCode::kCorruption);
  EXPECT_EQ(repository_.remove(old, false).error().code, ErrorCode::kCorruption);
  EXPECT_TRUE(location_->head("data/" + keys_[2]));
}

// Segments 1 to 4 are in a manifest, and 5 came later.
class LostMergeTest : public BackupTest {
 protected:
  LostMergeTest() {
    for (const char* content : {"a", "b", "c", "d"}) {
      add_segments({content});
      mirror_.update().value();
    }
    add_segments({"e"});
  }

  // Without storing the output.
  SegmentId merge(const std::vector<std::uint64_t>& ids) {
    const SegmentId id = metadata_->state()->next_segment_id;
    auto merged = metadata::segment_of("segments/m" + std::to_string(id.value()), ids.front() - 1,
                                       ids.back());
    merged.level = 1;
    merged.rows = merged.parts[0].rows = ids.size();
    metadata::ReplaceSegments command{{}, {merged}};
    for (const std::uint64_t input : ids) command.removed.emplace_back(input);
    metadata_->propose(command).value();
    return id;
  }
  std::uint64_t recoverable() {
    return verify_segments(live_, {})->faults.at(0).recoverable_events;
  }
  std::string contents() {
    std::string all;
    for (const auto& [id, segment] : metadata_->state()->segments)
      all += objects_->get(segment->object_key, {.size = 1}).value();
    return all;
  }

  storage::ManifestMirror mirror_{*objects_, *metadata_, {}, std::chrono::hours(1)};
};

TEST_F(LostMergeTest, NothingIsLostIfAllInputsExist) {
  const SegmentId id = merge({1, 2, 3, 4});
  mirror_.update().value();
  EXPECT_EQ(recoverable(), 4U);
  EXPECT_EQ(drop_damaged_segment(live_, id).value()->rows, 0U);
  EXPECT_EQ(contents(), "eabcd");
}

TEST_F(LostMergeTest, IntactInputsComeBackEvenAfterTheirManifestHasExpired) {
  const SegmentId id = merge({1, 2, 3, 4, 5});
  objects_->remove(std::array{std::string("segments/1")}).value();
  EXPECT_EQ(recoverable(), 3U);
  const auto manifests = io::list_all(*objects_, "manifests/", 100).value();
  for (const io::ObjectInfo& object : manifests)
    if (object.key.find(".inputs-") == std::string::npos)
      objects_->remove({&object.key, 1}).value();
  objects_->put("segments/3", "x").value();
  EXPECT_EQ(drop_damaged_segment(live_, id).value()->rows, 3U);
  EXPECT_EQ(contents(), "bd");
  EXPECT_EQ(metadata::find_fault(*metadata_->state()), "");
  EXPECT_TRUE(storage::manifest_objects(*objects_, "c")->empty());
}

TEST_F(LostMergeTest, TheInputsOfAnotherMergeAreNotDoubled) {
  merge({1, 4, 5});
  merge({2, 3});
  EXPECT_EQ(recoverable(), 2U);
}

TEST_F(LostMergeTest, NothingComesBackAfterADelete) {
  merge({1, 2, 3, 4});
  EXPECT_EQ(recoverable(), 4U);
  change_records(*metadata_, {{.record = {.kind = "_deletes", .name = "d"}}}).value();
  EXPECT_EQ(recoverable(), 0U);
}

}  // namespace
}  // namespace lynxdb::backup
