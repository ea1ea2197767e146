// Compressed and shared events: what is logged comes back, whichever slices a log holds.
#include "storage/store/shared_events.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <random>

#include "data/event/batch_codec.h"
#include "platform/io/record_log.h"
#include "storage/store/encoded_events.h"
#include "storage/store/replicated_testing.h"
#include "storage/store/wal/shared_record.h"
#include "storage/store/wal/wal_extents.h"
#include "storage/store/wal/wal_files.h"

namespace lynxdb::storage::testing {
namespace {

using ::testing::ElementsAre;
using Ids = std::vector<std::string>;

constexpr PartitionId kOther{1};

Ids numbered_ids(std::string_view prefix, int count) {
  Ids ids;
  for (int i = 0; i < count; ++i) ids.push_back(std::string(prefix) + std::to_string(i));
  return ids;
}

Ids ids_of_batch(const event::EventBatch& batch) {
  Ids ids;
  add_ids(batch, ids);
  return ids;
}

TEST(CompressedEvents, ComeBackAndSayTheirSizeWithoutBeingDecompressed) {
  const Ids ids = numbered_ids("request-", 200);
  std::string plain;
  event::encode(events(ids), plain);
  for (const auto method : {segment::Compression::kLz4, segment::Compression::kZstd}) {
    std::string bytes;
    put_events(events(ids), method, bytes);
    EXPECT_LT(bytes.size(), plain.size() * 2 / 3);
    EXPECT_EQ(check_encoded_events(bytes)->plain_bytes, plain.size());
    EXPECT_EQ(check_encoded_events(bytes)->rows, 200U);
    EXPECT_EQ(ids_of_batch(take_events(bytes, nullptr).value()), ids);
  }
}

TEST(CompressedEvents, StayPlainIfSmallOrRandom) {
  std::mt19937 random(1);
  std::string noise(4000, '\0');
  for (char& byte : noise) byte = static_cast<char>(random());
  event::EventBatch incompressible(1);
  incompressible.set("x", event::Column::constant(event::Value::string(noise), 1));
  for (const event::EventBatch& batch : {events({"a"}), incompressible}) {
    std::string plain = "head";
    event::encode(batch, plain);
    std::string bytes = "head";
    put_events(batch, segment::Compression::kZstd, bytes);
    EXPECT_EQ(bytes, plain);
  }
}

TEST(CompressedEvents, AnyFlippedBitOrMissingEndIsRefused) {
  const std::string bytes = SharedEvents::encode(events(numbered_ids("a", 50)))->bytes();
  ASSERT_TRUE(bytes.starts_with(kCompressedEventsMagic));
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    std::string flipped = bytes;
    flipped[at] ^= 4;
    EXPECT_FALSE(SharedEvents::of(flipped)) << at;
    EXPECT_FALSE(take_events(bytes.substr(0, at), nullptr)) << at;
  }
}

TEST(SharedEvents, RefuseASliceOutsideTheirRows) {
  const SharedEventsPtr shared = SharedEvents::encode(events({"a", "b", "c"}));
  EXPECT_THAT(ids_of_batch(shared->slice(1, 2).value()), ElementsAre("b", "c"));
  EXPECT_FALSE(shared->slice(2, 2));
  EXPECT_FALSE(shared->slice(~std::uint64_t{0}, 2));
}

TEST(SharedEvents, SlicesAreOrderedByTheirEventsAndThenByPartition) {
  const SharedEventsPtr one = SharedEvents::encode(events({"a"}));
  const SharedEventsPtr two = SharedEvents::encode(events({"b"}));
  const std::vector<SliceOwner> owners{{two.get(), PartitionId(5)},
                                       {nullptr, PartitionId(9)},
                                       {one.get(), PartitionId(1)},
                                       {two.get(), PartitionId(2)},
                                       {nullptr, PartitionId(0)}};
  EXPECT_THAT(order_by_shared_events(owners), ElementsAre(1, 4, 3, 0, 2));
}

// Leads both partitions. A request has 30 events for the first and 20 for the other.
struct SharingNode : ClusterNode {
  // Places all parts in one step, as a cluster does.
  class Together final : public Replicator {
   public:
    explicit Together(ScriptedReplicator& script) : script_(script) {}
    Result<> place(PartitionId partition, LeaderEpoch epoch, std::uint32_t count,
                   const std::function<void(const Place&)>& enqueue) override {
      return script_.place(partition, epoch, count, enqueue);
    }
    std::vector<Result<>> place_all(
        std::span<const WantedPlace> wanted,
        const std::function<void(std::span<const GivenPlace>)>& enqueue) override {
      std::vector<GivenPlace> all;
      auto outcomes = Replicator::place_all(wanted, [&](auto one) { all.push_back(one.front()); });
      enqueue(all);
      return outcomes;
    }
    void durable(std::span<const LogEnd> ends) override { script_.durable(ends); }
    void log_failed(const Error& error) override { script_.log_failed(error); }
    std::map<PartitionId, Flushable> flushable() override { return {}; }
    std::map<PartitionId, Offset> trimmable() override { return {}; }
    void trimmed(PartitionId /*partition*/, Offset /*start*/) override {}

   private:
    ScriptedReplicator& script_;
  };

  SharingNode() {
    store.reset();
    options.replicator = &together.emplace(*replicator);
    store = Store::open(options, disk, *objects, *metadata).value();
    for (const PartitionId partition : {kOnly, kOther}) lead(2, 0, partition);
  }
  ~SharingNode() { close(); }

  static Ids all_ids(std::string_view request) {
    Ids ids = numbered_ids(std::string(request) + "-first", 30);
    for (const std::string& id : numbered_ids(std::string(request) + "-other", 20))
      ids.push_back(id);
    return ids;
  }
  void send_both(const std::string& id) {
    const SharedEventsPtr shared = SharedEvents::encode(events(all_ids(id)));
    std::vector<AppendRequest> parts(2, request({}, id));
    parts[0].partition = kOther;
    parts[0].encoded = {shared, 30, 20};
    parts[1].encoded = {shared, 0, 30};
    store->append_all(std::move(parts), [](std::size_t, const Result<Appended>&) {});
    for (const PartitionId partition : {kOnly, kOther})
      EXPECT_TRUE(replicator->wait_durable(0, replicator->copy(partition).end, partition));
  }

  std::optional<Together> together;
};

// Of the records with events.
std::vector<int> logged_types(ClusterNode& node) {
  auto reader = io::RecordLogReader::open(node.disk, wal_path("data/wal", 1), io::LogKind::kWal);
  std::vector<int> types;
  while (const auto record = reader->next().value())
    if (record->type != kEpochBeganRecord && record->type != kSyncMarkRecord)
      types.push_back(record->type);
  return types;
}

Ids ids_in_records(const std::vector<replication::Batch>& batches) {
  Ids ids;
  for (const replication::Batch& batch : batches) {
    EXPECT_EQ(batch.shared, nullptr);
    add_ids(take_events(decode_wal_batch(*batch.payload)->payload, nullptr).value(), ids);
  }
  return ids;
}

Ids visible_after_takeover(ClusterNode& node) {
  for (const PartitionId partition : {kOnly, kOther})
    node.lead(3, node.replicator->copy(partition).end, partition);
  return node.ids();
}

TEST(SharedRecord, HoldsBothPartitionsAndIsReplayedAndReadSliceBySlice) {
  SharingNode node;
  node.send_both("a");
  EXPECT_THAT(logged_types(node), ElementsAre(kSharedRecord));
  EXPECT_EQ(ids_in_records(node.read({0, 30})), numbered_ids("a-first", 30));
  node.restart();
  EXPECT_EQ(ids_in_records(node.read({0, 30})), numbered_ids("a-first", 30));
  EXPECT_EQ(ids_in_records(node.log().read_log(kOther, 0, {0, 20}, 1000).value()),
            numbered_ids("a-other", 20));
  EXPECT_THAT(visible_after_takeover(node),
              ::testing::UnorderedElementsAreArray(SharingNode::all_ids("a")));
}

TEST(SharedRecord, ExtendsTheLogsOfAllItsPartitions) {
  SharingNode node;
  node.send_both("a");
  const WalExtents extents = read_wal_extents(node.disk, "data/wal").value();
  EXPECT_EQ(extents.damage, "");
  EXPECT_EQ(extents.partitions.at(kOnly).end, 30U);
  EXPECT_EQ(extents.partitions.at(kOther).end, 20U);
}

TEST(SharedRecord, OnePartitionCanBeTruncatedWithoutTheOther) {
  SharingNode node;
  node.send_both("a");
  node.stop_leading();
  node.change_and_wait({kOnly, 1, replication::TruncateLog{0}});
  node.restart();
  EXPECT_THAT(visible_after_takeover(node),
              ::testing::UnorderedElementsAreArray(numbered_ids("a-other", 20)));
}

TEST(SharedRecord, IsNotWrittenIfASliceIsRefused) {
  SharingNode node;
  node.replicator->copy(kOther).leads.reset();
  node.send_both("a");
  EXPECT_THAT(logged_types(node), ElementsAre(kBatchRecord));
  node.restart();
  EXPECT_THAT(visible_after_takeover(node),
              ::testing::UnorderedElementsAreArray(numbered_ids("a-first", 30)));
}

TEST(SharedRecord, AFollowerLogsAllSlicesAsOneAndSomeAsTheirOwn) {
  SharingNode leader;
  leader.send_both("a");
  const auto change_of = [&](PartitionId partition, Offset end) {
    auto batches = leader.log().read_recent(partition, 0, {0, end}, 1U << 20U);
    return replication::LogChange{partition, 0, replication::AppendBatches{std::move(batches)}};
  };
  ClusterNode whole;
  const std::vector both{change_of(kOnly, 30), change_of(kOther, 20)};
  ASSERT_TRUE(whole.log().change_logs(both));
  whole.replicator->copy(kOnly).end = 30;
  whole.replicator->copy(kOther).end = 20;
  ASSERT_TRUE(whole.replicator->wait_durable(0, 20, kOther));
  EXPECT_THAT(logged_types(whole), ElementsAre(kSharedRecord));
  EXPECT_THAT(visible_after_takeover(whole),
              ::testing::UnorderedElementsAreArray(SharingNode::all_ids("a")));

  ClusterNode partial;
  partial.change_and_wait(both.back());
  EXPECT_THAT(logged_types(partial), ElementsAre(kBatchRecord));

  // A slice is worthless without its events.
  replication::LogChange bare = both.front();
  std::get<replication::AppendBatches>(bare.what).batches.front().shared = nullptr;
  EXPECT_FALSE(partial.log().change_log(bare));
}

TEST(SharedRecord, SlicesMustAscendAndCoverTheEvents) {
  const SharedEventsPtr shared = SharedEvents::encode(events({"a", "b", "c"}));
  using Slices = std::vector<std::array<std::uint32_t, 3>>;  // Partition, first row, rows.
  const auto is_valid = [&](const Slices& slices) {
    std::vector<std::string> records;
    for (const auto& [partition, first_row, rows] : slices) {
      WalBatch head;
      head.partition = PartitionId(partition);
      head.count = rows;
      encode_head(head, records.emplace_back());
      put_slice(first_row, records.back());
    }
    const std::vector<std::string_view> views(records.begin(), records.end());
    return decode_shared_record(encode_shared_record(views, *shared)).has_value();
  };
  EXPECT_TRUE(is_valid({{0, 0, 1}, {4, 1, 2}}));
  for (const Slices& slices : std::vector<Slices>{{},
                                                  {{0, 0, 2}},
                                                  {{4, 0, 1}, {0, 1, 2}},
                                                  {{0, 0, 1}, {0, 1, 2}},
                                                  {{0, 0, 2}, {4, 1, 2}},
                                                  {{0, 0, 1}, {4, 1, 3}}})
    EXPECT_FALSE(is_valid(slices));
}

TEST(CompressedLog, IsWrittenByOneServer) {
  TestNode node;
  ASSERT_TRUE(node.open());
  const event::EventBatch batch = events(numbered_ids("a-rather-long-id-", 1000));
  std::string plain;
  event::encode(batch, plain);
  ASSERT_TRUE(node.store->append_and_wait(request(batch)));
  EXPECT_LT(node.store->stats().wal_bytes, plain.size() / 2);
  node.close();
  ASSERT_TRUE(node.open());
  EXPECT_EQ(ids_in(*node.objects, node.store->read_view())->size(), 1000U);
}

}  // namespace
}  // namespace lynxdb::storage::testing
