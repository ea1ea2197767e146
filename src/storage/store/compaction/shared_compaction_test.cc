// The nodes of a cluster divide the merges, even those of one bucket. Whatever they disagree on,
// every event stays once and in its order, and replaced objects go.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "consensus/metadata/arrival.h"
#include "consensus/replication/testing.h"
#include "platform/base/mutex.h"
#include "platform/base/runtime.h"
#include "storage/store/compaction/compaction_plan.h"
#include "storage/store/erasure/erasure.h"
#include "storage/store/testing.h"

namespace lynxdb::storage {
namespace {

// Runs `before_read` once, before the next read.
class InterruptedReads final : public io::testing::ForwardingObjectStore {
 public:
  using ForwardingObjectStore::ForwardingObjectStore;
  std::function<void()> before_read;

 private:
  Result<> reading() override {
    if (const auto run = take_hook()) run();
    return {};
  }
  // A merge reads its inputs in parallel.
  std::function<void()> take_hook() {
    const base::MutexLock lock(mutex_);
    return std::exchange(before_read, {});
  }

  base::Mutex mutex_;
};

// Three stores with one metadata and one object store. The first takes the events and keeps house.
class SharedCompactionTest : public ::testing::Test {
 protected:
  static constexpr std::size_t kStores = 3;
  static constexpr std::chrono::minutes kTakeoverTime{5};

  void start() {
    first_.disk.set_wall_ns(testing::kNow);
    first_.options = options_of(0);
    ASSERT_TRUE(first_.open());
    objects_ = std::make_unique<InterruptedReads>(*first_.objects);
    for (std::uint32_t node = 0; node < kStores; ++node) {
      metadata::RegisterNode registration = replication::testing::registration(node + 1, 0);
      registration.roles = roles_[node];
      propose(registration);
      propose(metadata::UnfenceNode{metadata::NodeId(node + 1), 1});
      if (node > 0)
        others_.push_back(*Store::open(options_of(node), first_.disk, *objects_, *first_.metadata));
    }
  }

  StoreOptions options_of(std::size_t node) {
    StoreOptions options = first_.options;
    options.directory = "data" + std::to_string(node);
    options.clock = &clock_;
    // No segment counts as tiny.
    options.compaction = {
        .workers = 1, .l0_threshold = 2, .l1_threshold = 1000, .l2_target_bytes = 40'000};
    options.garbage_delay = std::chrono::minutes(10);
    options.node_name = "n" + std::to_string(node + 1);
    options.keeps_house = [node] { return node == 0; };
    options.may_upload = [this] { return may_upload_; };
    options.is_fit_to_merge = [this, node](const metadata::NodeEntry& other) {
      return !unfit_[node].contains(other.name);
    };
    return options;
  }

  void propose(const metadata::Command& command) { ASSERT_TRUE(first_.metadata->propose(command)); }
  Store& store(std::size_t node) { return node == 0 ? *first_.store : *others_[node - 1]; }
  std::uint64_t merges(std::size_t node) { return store(node).stats().compactions; }
  std::size_t segment_count() { return first_.metadata->state()->segments.size(); }
  std::size_t object_count() { return io::list_all(*first_.objects, "segments/", 1000)->size(); }

  void flush(int segments) {
    for (; segments > 0; --segments) {
      sent_.push_back(std::to_string(1000 + sent_.size()));
      ASSERT_TRUE(store(0).append_and_wait(testing::request(testing::events({sent_.back()}))));
      ASSERT_TRUE(store(0).flush_now());
    }
  }
  void maintain(std::initializer_list<std::size_t> nodes) {
    for (const std::size_t node : nodes) {
      const Result<> done = store(node).maintain_now();
      EXPECT_TRUE(done) << done.error().message;
    }
  }
  void pass(std::chrono::minutes time) {
    clock_.advance(time);
    first_.disk.set_wall_ns(clock_.wall_ns());
  }
  // Each node believes that the others are unfit, and so that every job is its own.
  void disagree() {
    unfit_.fill({"n1", "n2", "n3"});
    for (std::size_t node = 0; node < kStores; ++node)
      unfit_[node].erase("n" + std::to_string(node + 1));
  }

  base::ManualClock clock_{testing::kNow};
  std::array<std::uint8_t, kStores> roles_{metadata::kAllRoles, metadata::kAllRoles,
                                           metadata::kAllRoles};
  std::array<std::set<std::string>, kStores> unfit_;  // In the view of each node.
  bool may_upload_ = true;
  std::vector<std::string> sent_;
  testing::TestNode first_;
  std::unique_ptr<InterruptedReads> objects_;
  std::vector<std::unique_ptr<Store>> others_;
};

TEST_F(SharedCompactionTest, EveryNodeMergesAPartOfOneBucketAndOneDeletesTheInputs) {
  start();
  flush(60);
  // In the background, the first node would see the segments before the others merge them.
  may_upload_ = false;
  maintain({0});
  may_upload_ = true;
  maintain({2, 1, 0});
  for (std::size_t node = 0; node < kStores; ++node) EXPECT_GE(merges(node), 5U) << node;
  EXPECT_EQ(merges(0) + merges(1) + merges(2), 30U);
  EXPECT_EQ(first_.ids(), sent_);
  EXPECT_EQ(store(1).stats().compaction_backlog_segments, 0U);

  EXPECT_EQ(object_count(), 90U) << "queries of other nodes may still read them";
  pass(std::chrono::minutes(10));
  maintain({2, 1});
  EXPECT_EQ(object_count(), 90U);
  maintain({0});
  EXPECT_EQ(object_count(), 30U);
  EXPECT_EQ(store(0).stats().deleted_objects, 60U);
}

TEST_F(SharedCompactionTest, TheShareOfAFencedDrainingOrUnfitNodeMovesAtOnce) {
  start();
  const auto expect_done_without_the_third = [&] {
    flush(20);
    maintain({2, 1, 0});
    EXPECT_EQ(merges(2), 0U);
    EXPECT_EQ(segment_count(), sent_.size() / 2);
  };
  unfit_.fill({"n3"});
  expect_done_without_the_third();
  unfit_.fill({});
  propose(metadata::DrainNode{metadata::NodeId(3)});
  expect_done_without_the_third();
  propose(metadata::DrainNode{metadata::NodeId(3), false});
  propose(metadata::FenceNode{metadata::NodeId(3), 1});
  expect_done_without_the_third();
}

TEST_F(SharedCompactionTest, OnlyIngestNodesMergeUnlessNoneCan) {
  roles_ = {static_cast<std::uint8_t>(metadata::Role::kMeta),
            static_cast<std::uint8_t>(metadata::Role::kIngest),
            static_cast<std::uint8_t>(metadata::Role::kQuery)};
  start();
  flush(20);
  maintain({0, 2, 1});
  EXPECT_EQ(merges(1), 10U);
  unfit_.fill({"n2"});
  flush(20);
  maintain({2, 1, 0});
  EXPECT_EQ(merges(0), 10U);
}

TEST_F(SharedCompactionTest, OthersTakeOverFromANodeThatLooksFineButDoesNotMerge) {
  start();
  flush(40);
  maintain({0, 1});
  pass(kTakeoverTime - std::chrono::minutes(1));
  maintain({0, 1});
  EXPECT_GT(segment_count(), 20U);
  EXPECT_EQ(store(0).stats().compaction_backlog_segments, 2 * (segment_count() - 20));
  pass(std::chrono::minutes(1));
  maintain({0, 1});
  EXPECT_EQ(segment_count(), 20U);
}

TEST_F(SharedCompactionTest, ReportsABacklogThatLastsUntilAnyNodeClearsIt) {
  start();
  flush(5);
  may_upload_ = false;
  for (int minutes = 0; minutes <= 15; minutes += 5) {
    maintain({0, 1, 2});
    const StoreStats stats = store(0).stats();
    EXPECT_EQ(stats.compaction_backlog_segments, 4U);
    EXPECT_EQ(stats.compaction_backlog_age, std::chrono::minutes(minutes));
    EXPECT_EQ(stats.is_compaction_behind, minutes == 15);
    pass(std::chrono::minutes(5));
  }
  may_upload_ = true;
  maintain({1});
  EXPECT_EQ(store(0).stats().compaction_backlog_segments, 0U);
  EXPECT_FALSE(store(0).stats().is_compaction_behind);
}

TEST_F(SharedCompactionTest, OfTwoNodesThatMergeTheSameSegmentsOneWins) {
  start();
  disagree();
  flush(2);
  bool has_raced = false;
  first_.outage.before_put = [&] {
    if (!std::exchange(has_raced, true)) maintain({2});
  };
  maintain({1});
  EXPECT_EQ(merges(1), 0U);
  EXPECT_EQ(merges(2), 1U);
  EXPECT_EQ(first_.ids(), sent_);
  maintain({0});
  pass(std::chrono::hours(3));
  maintain({0});
  pass(std::chrono::hours(1));
  maintain({0});
  EXPECT_EQ(object_count(), 1U);
}

TEST_F(SharedCompactionTest, AnInputThatAnotherNodeReplacedAndDeletedIsNoDamage) {
  start();
  disagree();
  flush(2);
  objects_->before_read = [&] {
    maintain({0});
    pass(std::chrono::minutes(10));
    maintain({0});
    EXPECT_EQ(object_count(), 1U);
  };
  maintain({1});
  EXPECT_EQ(merges(0), 1U);
  EXPECT_EQ(store(1).stats().compaction_failures, 0U);
  EXPECT_EQ(store(1).stats().compaction_problem, "");
}

TEST_F(SharedCompactionTest, CommitsNoUploadThatMayHaveBeenTakenForAnOrphan) {
  start();
  disagree();
  flush(2);
  first_.outage.before_put = [&] { pass(std::chrono::hours(1)); };
  EXPECT_FALSE(store(1).maintain_now());
  EXPECT_EQ(segment_count(), 2U);
  first_.outage.before_put = nullptr;
  maintain({1});
  EXPECT_EQ(segment_count(), 1U);
}

TEST_F(SharedCompactionTest, AnErasureWaitsForAMergeOnANodeThatDoesNotLead) {
  start();
  disagree();
  flush(2);
  const metadata::Version erased_in = first_.metadata->state()->version + 1;
  int uploads = 0;
  first_.outage.before_put = [&] {
    ++uploads;
    EXPECT_FALSE(store(1).erasure().check_no_readers_before(erased_in));
  };
  maintain({1});
  EXPECT_EQ(uploads, 1);
  EXPECT_TRUE(store(1).erasure().check_no_readers_before(erased_in));
}

TEST(CompactionOfTinyFlushes, CatchesUpWithoutWaitingBetweenRounds) {
  testing::TestNode node;
  ASSERT_TRUE(node.open());
  for (int i = 0; i < 200; ++i) {
    ASSERT_TRUE(node.store->append_and_wait(testing::request(testing::events({"a"}))));
    ASSERT_TRUE(node.store->flush_now());
  }
  node.close();
  node.options.background = true;
  node.options.compaction.interval = std::chrono::seconds(1);
  // With a pause after each round, the 13 merges of level 0 would take longer than this.
  const auto until = base::steady_now() + std::chrono::seconds(12);
  ASSERT_TRUE(node.open());
  metadata::StatePtr state = node.metadata->state();
  while (state->segments.count_at_level(0) > 0 && base::steady_now() < until)
    state = node.metadata->wait_beyond(state->version, std::chrono::seconds(1));
  EXPECT_EQ(state->segments.count_at_level(0), 0U);
  EXPECT_EQ(node.ids().size(), 200U);
}

// Entries without objects. A segment's time range is the numbers of the flushes that it holds.
class PlannedSegments {
 public:
  void flush(std::uint64_t size_bytes) {
    metadata::SegmentEntry entry;
    entry.size_bytes = size_bytes;
    entry.rows = 1;
    entry.time_min_ns = entry.time_max_ns = flushes_++;
    add(entry);
  }
  std::vector<CompactionJob> plan(std::int64_t now_ns = 0) const {
    return CompactionPlanner().plan(state_, {.l1_threshold = 3, .l2_target_bytes = 12'800},
                                    TimeBucket::kDaily, now_ns, {}, MergeOrder::kConcurrent);
  }
  // False if another job has taken an input.
  bool commit(const CompactionJob& job) {
    if (!std::ranges::all_of(job.inputs, [&](auto& one) { return segments().contains(one->id); }))
      return false;
    metadata::SegmentEntry merged;
    merged.object_key = metadata::segment_key_suffix(metadata::arrival_of_merge(job.inputs));
    merged.level = job.level;
    merged.time_min_ns = job.inputs.front()->time_min_ns;
    merged.time_max_ns = merged.time_min_ns - 1;
    for (const metadata::SegmentPtr& input : job.inputs) {
      EXPECT_EQ(input->time_min_ns, merged.time_max_ns + 1) << "not the next flush";
      merged.time_max_ns = input->time_max_ns;
      merged.size_bytes += input->size_bytes;
      merged.rows += input->rows;
      state_.segments.erase(input->id);
    }
    add(merged);
    return true;
  }
  const metadata::Segments& segments() const { return state_.segments; }

 private:
  void add(metadata::SegmentEntry entry) {
    entry.id = metadata::SegmentId(++ids_);
    entry.index = "main";
    state_.segments.put(std::make_shared<const metadata::SegmentEntry>(std::move(entry)));
  }

  metadata::State state_;
  std::uint64_t ids_ = 0;
  std::int64_t flushes_ = 0;
};

TEST(ConcurrentPlan, KeepsItsJobsWhileSegmentsArriveAndOtherJobsCommit) {
  PlannedSegments segments;
  for (int i = 0; i < 14; ++i) segments.flush(100);
  const std::vector<CompactionJob> before = segments.plan();
  ASSERT_EQ(before.size(), 3U);
  ASSERT_TRUE(segments.commit(before[1]));
  segments.flush(100);
  const std::vector<CompactionJob> after = segments.plan();
  ASSERT_EQ(after.size(), 2U);
  EXPECT_EQ(after[0].inputs, before[0].inputs);
  EXPECT_EQ(after[1].inputs, before[2].inputs);
}

TEST(ConcurrentPlan, MergesTinySegmentsManyAtATime) {
  PlannedSegments segments;
  for (int i = 0; i < 37; ++i) segments.flush(1);
  std::vector<std::size_t> widths;
  for (const CompactionJob& job : segments.plan()) widths.push_back(job.inputs.size());
  EXPECT_THAT(widths, ::testing::ElementsAre(16, 16, 5));
}

TEST(ConcurrentPlan, MergesOnlyNeighboursAndFinishesWhateverOrderStaleJobsCommitIn) {
  for (unsigned seed = 0; seed < 30; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    PlannedSegments segments;
    std::vector<CompactionJob> running;
    for (int flushes = 0; flushes < 300; ++flushes) {
      segments.flush(1 + random() % (seed % 2 == 0 ? 20 : 200));
      const std::vector<CompactionJob> jobs = segments.plan();
      if (!jobs.empty() && random() % 3 == 0) running.push_back(jobs[random() % jobs.size()]);
      if (running.empty() || random() % 3 != 0) continue;
      std::swap(running[random() % running.size()], running.back());
      segments.commit(running.back());
      running.pop_back();
    }
    const std::int64_t next_week_ns = 7 * (86'400 * testing::kSecond);
    for (auto jobs = segments.plan(next_week_ns); !jobs.empty(); jobs = segments.plan(next_week_ns))
      for (const CompactionJob& job : jobs) ASSERT_TRUE(segments.commit(job));
    // At most one is left between two L2 segments.
    const std::uint64_t l2 = segments.segments().count_at_level(2);
    EXPECT_LE(segments.segments().size() - l2, l2 + 1);
    EXPECT_LE(segments.segments().size(), 30U);
  }
}

}  // namespace
}  // namespace lynxdb::storage
