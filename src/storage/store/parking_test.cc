// Events that memory has no room for are as if they were there: read, flushed, cut off and found
// again after a restart; and their files go with them.
#include "storage/store/parking.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "storage/store/memtable.h"
#include "storage/store/replicated_testing.h"

namespace lynxdb::storage {
namespace {

using testing::ClusterNode;
using ::testing::ElementsAre;
using testing::events;
using ::testing::IsEmpty;
using testing::kOnly;
using ::testing::SizeIs;

std::vector<std::string> parked_files(io::FileSystem& disk) {
  std::vector<std::string> parked;
  const std::vector<std::string> names = *disk.list("data/staging");
  for (const std::string& name : names)
    if (name.starts_with("parked-")) parked.push_back(name);
  return parked;
}

std::vector<std::string> numbers(int count) {
  std::vector<std::string> ids;
  for (int i = 0; i < count; ++i) ids.push_back(std::to_string(1000 + i));
  return ids;
}

// With memory for a few dozen events.
struct SmallNode : ClusterNode {
  SmallNode() {
    options.flush.parked_batch_bytes = 1;
    restart();
    lead(2);
  }
  // Each in a batch of its own.
  void append_all(const std::vector<std::string>& ids) {
    for (const std::string& id : ids) append_and_commit({id});
  }
};

TEST(Parking, GivesBackWhatItWasGivenAndRemovesItsFiles) {
  io::FaultFileSystem disk;
  ASSERT_TRUE(disk.create_directories("data/staging"));
  Parking parking(disk, "data/staging", 1);
  const event::EventBatch batch = events({"a", "b", "c"}, testing::kNow, "web");
  ParkedPtr first = *parking.park(batch);
  ParkedPtr second = *parking.park(events({"d"}));
  std::vector<std::string> ids;
  testing::add_ids(**first->read(), ids);
  testing::add_ids(**second->read(), ids);
  EXPECT_THAT(ids, ElementsAre("a", "b", "c", "d"));
  ASSERT_THAT(first->indexes(), SizeIs(1));
  EXPECT_EQ(first->indexes().front().index, "web");
  EXPECT_EQ(first->indexes().front().rows, 3U);
  EXPECT_THAT(parked_files(disk), SizeIs(1));
  EXPECT_GT(parking.size_bytes(), 0U);
  first = nullptr;
  EXPECT_THAT(parked_files(disk), SizeIs(1));
  second = nullptr;
  EXPECT_THAT(parked_files(disk), IsEmpty());
  EXPECT_EQ(parking.size_bytes(), 0U);
}

TEST(Parking, CountsRowsByIndexAlsoOfAPart) {
  io::FaultFileSystem disk;
  ASSERT_TRUE(disk.create_directories("data/staging"));
  Parking parking(disk, "data/staging", 1);
  const std::vector<event::EventBatch> parts = {
      events({"a", "b"}, testing::kNow, "web"),
      events({"c", "d", "e"}, testing::kNow + 3600 * testing::kSecond, "db")};
  Memtable memtable(0);
  memtable.append(
      make_tail_batch(kOnly, 0, std::make_shared<const event::EventBatch>(event::concat(parts))));
  ParkingPlan plan = memtable.plan_parking(1);
  memtable.finish_parking(plan, *park(plan, parking));
  std::vector<TailBatchPtr> found;
  memtable.collect(1, 4, found);
  ASSERT_THAT(found, SizeIs(1));
  const std::vector<IndexRun> runs = index_runs(*found.front());
  ASSERT_THAT(runs, SizeIs(2));
  EXPECT_EQ(runs[0].index, "web");
  EXPECT_EQ(runs[0].rows, 1U);
  EXPECT_EQ(runs[1].index, "db");
  EXPECT_EQ(runs[1].rows, 2U);
  EXPECT_LT(runs[0].time_max_ns, runs[1].time_min_ns);
  std::vector<std::string> ids;
  testing::add_ids(**found.front()->read(), ids);
  EXPECT_THAT(ids, ElementsAre("b", "c", "d"));
}

TEST(ParkedEvents, AreFoundLikeOthersAndFreeMemory) {
  SmallNode node;
  node.append_all(numbers(50));
  const std::uint64_t before = node.store->stats().memtable_bytes;
  ASSERT_TRUE(node.store->park_now());
  EXPECT_LT(node.store->stats().memtable_bytes, before / 2);
  EXPECT_GT(node.store->stats().parked_bytes, 0U);
  EXPECT_EQ(node.store->stats().memtable_events, 50U);
  node.append_and_commit({"z"});
  std::vector<std::string> expected = numbers(50);
  expected.emplace_back("z");
  EXPECT_EQ(node.ids(), expected);
}

// Of what is parked a flush takes no more at once than memory has room for.
TEST(ParkedEvents, AreFlushedInPartsAndTheirFilesGo) {
  SmallNode node;
  node.append_all(numbers(50));
  ASSERT_TRUE(node.store->park_now());
  node.close();
  node.options.flush.threshold_bytes = 30'000;
  node.open();
  node.move_leader(2);
  node.move_leader(1);
  const LeaderEpoch epoch = node.row().leader_epoch;
  node.lead(epoch, 50);
  EXPECT_THAT(parked_files(node.disk), SizeIs(1));  // Those of the process before are gone.
  int flushes = 0;
  while (node.row().flushed_offset < 50 && flushes < 50) {
    node.replicator->flushable_now = {{kOnly, {epoch, {node.row().flushed_offset, 50}}}};
    ASSERT_TRUE(node.store->flush_now());
    node.log().apply(node.metadata->state());
    EXPECT_EQ(node.ids(), numbers(50));
    ++flushes;
  }
  EXPECT_GT(flushes, 1);
  EXPECT_LT(flushes, 50);
  EXPECT_THAT(parked_files(node.disk), IsEmpty());
  EXPECT_EQ(node.store->stats().parked_bytes, 0U);
}

TEST(ParkedEvents, KeepWhatATruncationLeaves) {
  SmallNode node;
  node.append({"a", "b", "c"});
  node.append({"d"});
  node.stop_leading();
  ASSERT_TRUE(node.store->park_now());
  node.change_and_wait({kOnly, 1, replication::TruncateLog{2}});
  node.lead(3);
  node.append({"e"});
  node.commit(3);
  EXPECT_THAT(node.ids(), ElementsAre("a", "b", "e"));
}

TEST(ParkedEvents, StayInMemoryWhenTheDiskRefusesThem) {
  SmallNode node;
  node.append_all(numbers(20));
  node.disk.set_free_bytes(10);
  EXPECT_FALSE(node.store->park_now());
  EXPECT_EQ(node.ids(), numbers(20));
  node.disk.set_free_bytes(1 << 20);
  EXPECT_TRUE(node.store->park_now());
  EXPECT_EQ(node.ids(), numbers(20));
}

}  // namespace
}  // namespace lynxdb::storage
