// From feature level 11 a retry is recognised for the whole window, however many ids came since,
// and whatever became of the log.
#include "storage/store/id_archive.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "platform/base/hash.h"
#include "storage/store/testing.h"
#include "storage/store/wal/wal_files.h"

namespace lynxdb::storage {
namespace {

class ArchivedIds : public ::testing::Test {
 protected:
  ArchivedIds() {
    node_.options.clock = &clock_;
    node_.options.dedup = {.batches_max = 2, .total_max = 50};
    EXPECT_TRUE(node_.open());
    EXPECT_TRUE(node_.metadata->propose(metadata::RaiseFeatureLevel{base::FeatureLevel::kLevel11}));
  }

  // Even numbers are batch ids, and odd ones are the ids of events.
  Result<Appended> send(int number, std::uint32_t content_crc = 1) {
    const std::string id = std::to_string(number);
    AppendRequest one =
        testing::request(testing::events({id}), number % 2 == 0 ? id : "", content_crc);
    if (number % 2 == 1) one.event_ids = {id};
    return node_.store->append_and_wait(std::move(one));
  }
  // Returns how many events the store has then.
  std::size_t send_all(int end, int flush_every = 10) {
    for (int number = 0; number < end; ++number) {
      EXPECT_TRUE(send(number)) << number;
      if ((number + 1) % flush_every == 0) EXPECT_TRUE(node_.store->flush_now());
    }
    return node_.ids().size();
  }
  std::vector<metadata::IdRun> runs() {
    return metadata::id_runs(node_.metadata->state()->records);
  }
  void reopen_without_log_and_copies() {
    node_.close();
    ASSERT_TRUE(set_wal_aside(node_.disk, "data/wal"));
    const std::vector<std::string> names = node_.disk.list("data/ids").value();
    for (const std::string& name : names) ASSERT_TRUE(node_.disk.remove("data/ids/" + name));
    ASSERT_TRUE(node_.open());
  }

  base::ManualClock clock_{testing::kNow};
  testing::TestNode node_;
};

TEST_F(ArchivedIds, OutlastTheLimitsOfMemoryAndTheLog) {
  EXPECT_EQ(send_all(300), 300U);
  EXPECT_LE(runs().size(), 8U);
  EXPECT_EQ(send_all(300), 300U);
  reopen_without_log_and_copies();
  EXPECT_EQ(send_all(310), 310U);
  EXPECT_EQ(send(4).value().offsets.begin, 4U);
  EXPECT_EQ(send(4, 2).error().code, ErrorCode::kConflict);
  EXPECT_EQ(node_.disk.list("data/ids").value().size(), runs().size());
}

TEST(IdRuns, OfWhichALookupNeedsOnlyAFewHoweverManyThereAre) {
  constexpr std::uint64_t kLargeBytes = std::uint64_t{50} << 20U;
  std::vector<metadata::IdRun> runs;
  std::int64_t made = 0;
  const auto add = [&](const std::string& prefix) {
    ++made;
    runs.push_back(
        {"s/c/_retries/" + std::to_string(made) + prefix + ".lxi", kLargeBytes, 0, made});
  };
  for (int flush = 0; flush < 200; ++flush) {
    add("");
    for (IdMerge plan = plan_id_merge(runs); !plan.runs.empty(); plan = plan_id_merge(runs)) {
      ASSERT_TRUE(plan.divides);
      for (const metadata::IdRun& run : plan.runs)
        std::erase_if(runs, [&](const auto& one) { return one.object_key == run.object_key; });
      for (const char* bit : {"0", "1"}) add("." + plan.prefix + bit);
    }
  }
  EXPECT_EQ(runs.size(), 200U);
  // Those that a key of zeros is in.
  const auto is_visited = [](const metadata::IdRun& run) {
    return run.object_key.find('1', run.object_key.find('.')) == std::string::npos;
  };
  EXPECT_LE(std::ranges::count_if(runs, is_visited), 3 * 8);
}

TEST(IdRuns, FindExactlyTheirIdsInAnyRangeOfKeys) {
  for (const unsigned shared_bits : {0U, 1U, 9U, 40U}) {
    const auto low_of = [&](std::uint64_t n) { return ~(base::mix64(n) >> shared_bits); };
    std::vector<KnownId> ids;
    std::vector<std::uint64_t> lows{0};
    for (std::uint64_t n = 0; n < 200; ++n) {
      if (n % 2 == 0) ids.push_back({{n, low_of(n)}, {}});
      lows.push_back(low_of(n));
    }
    io::FaultFileSystem disk;
    disk.set_contents("run", encode_id_run(ids));
    std::vector<KnownId> found;
    ASSERT_TRUE(IdRunFile::open(disk, "run").value()->find(lows, found));
    EXPECT_TRUE(std::ranges::equal(found, ids, {}, &KnownId::key, &KnownId::key)) << shared_bits;
  }
}

TEST_F(ArchivedIds, ExpireWithTheWindow) {
  send_all(10);
  reopen_without_log_and_copies();
  clock_.advance(std::chrono::hours(23));
  EXPECT_EQ(send_all(10), 10U);
  clock_.advance(std::chrono::hours(2));
  ASSERT_TRUE(node_.store->flush_now());
  EXPECT_TRUE(runs().empty());
  EXPECT_EQ(send_all(10), 20U);
}

TEST_F(ArchivedIds, AreRefusedRatherThanForgottenUntilTheyAreFlushed) {
  EXPECT_EQ(send_all(51, 1000), 51U);
  EXPECT_EQ(send(51).error().code, ErrorCode::kOverloaded);
  EXPECT_TRUE(send(0).value().duplicate);
  ASSERT_TRUE(node_.store->flush_now());
  EXPECT_EQ(send_all(60), 60U);
}

TEST_F(ArchivedIds, StartAFlushBeforeTheyFillTheirMemory) {
  node_.close();
  node_.options.background = true;
  node_.options.flush.idle_timeout = {};
  ASSERT_TRUE(node_.open());
  EXPECT_EQ(send_all(30, 1000), 30U);
  for (auto state = node_.metadata->state(); state->segments.size() == 0;) {
    const metadata::Version version = state->version;
    state = node_.metadata->wait_beyond(version, std::chrono::seconds(20));
    ASSERT_GT(state->version, version);
  }
}

TEST_F(ArchivedIds, ADamagedCopyIsFetchedAgainAndALostRunIsGivenUp) {
  send_all(20);
  ASSERT_EQ(runs().size(), 2U);
  const std::string copy = "data/ids/" + node_.disk.list("data/ids").value().at(0);
  node_.close();
  ASSERT_TRUE(set_wal_aside(node_.disk, "data/wal"));
  ASSERT_TRUE(node_.disk.open(copy, io::OpenMode::kReadWrite).value()->truncate(20));
  ASSERT_TRUE(node_.open());
  EXPECT_EQ(send_all(20), 20U);
  ASSERT_TRUE(node_.objects->remove(std::vector{runs().at(0).object_key}));
  reopen_without_log_and_copies();
  ASSERT_TRUE(node_.store->flush_now());
  EXPECT_EQ(runs().size(), 1U);
  EXPECT_EQ(send_all(20), 30U);
}

}  // namespace
}  // namespace lynxdb::storage
