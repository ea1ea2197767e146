// Each object becomes due until it is done and never again, with bounded state, across crashes.
#include "ingest/follow/object_ledger.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "ingest/progress/progress_file.h"
#include "platform/io/fault_file.h"

namespace lynxdb::follow {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class Ledger : public ::testing::Test, public s3::BucketReader {
 protected:
  const std::string& prefix() const override { return options_.path; }
  std::string url_of(std::string_view key) const override { return std::string(key); }
  Result<std::string> read(const s3::BucketObject&, std::uint64_t, std::uint64_t) override {
    return std::string();
  }
  void cancel() override {}
  Result<s3::BucketPage> list(const std::string& token) override {
    s3::BucketPage page;
    auto next = objects_.lower_bound(token);
    for (; next != objects_.end() && page.objects.size() < 7; ++next)
      page.objects.push_back(next->second);
    if (next != objects_.end()) page.next = next->first;
    return page;
  }

  void put(const std::string& key, std::chrono::nanoseconds age = {}, const char* etag = "1") {
    objects_[key] = {key, 1, etag, clock_.wall_ns() - age.count()};
  }
  Result<ObjectLedger> open() { return ObjectLedger::open(options_, disk_, clock_); }
  // Restarts, and finishes every object that is due.
  std::vector<std::string> load() {
    disk_.crash();
    ObjectLedger ledger = *open();
    std::vector<std::string> keys;
    for (ObjectLedger::Scan scan{{}, true}; scan.has_more;) {
      scan = *ledger.scan(*this);
      for (const s3::BucketObject& object : scan.due) {
        ObjectLedger::Progress progress = ledger.progress_of(object);
        progress.set_is_done(true);
        EXPECT_TRUE(ledger.record(progress));
        keys.push_back(object.key);
      }
    }
    return keys;
  }

  std::map<std::string, s3::BucketObject> objects_;
  std::vector<std::string> warnings_;
  io::FaultFileSystem disk_;
  base::ManualClock clock_{1'700'000'000'000'000'000};  // 2023-11-14T22:13:20Z
  ObjectLedger::Options options_{
      .path = "/objects",
      .wants = [](const std::string&) { return true; },
      .warn = [this](const std::string& text) { warnings_.push_back(text); },
      .due_max = 3};
};

TEST_F(Ledger, LoadsABacklogAndLateObjectsOnceWithBoundedState) {
  options_.remembered_max = 8;
  std::mt19937_64 random(1);
  for (int round = 0; round < 60; ++round) {
    std::vector<std::string> added(round == 0 ? 40 : random() % 6);
    for (std::string& key : added) {
      key = std::to_string(random());
      put(key, std::chrono::hours(random() % 10'000));
    }
    ASSERT_THAT(load(), ::testing::UnorderedElementsAreArray(added));
    EXPECT_LE(open()->remembered(), 8U + 3U);
    objects_.erase(objects_.begin());
    clock_.advance(6h);
  }
  EXPECT_THAT(warnings_, IsEmpty());
}

TEST_F(Ledger, SkipsOnlyWhatIsOlderThanTheFirstSince) {
  options_.since_ns = clock_.wall_ns() - std::chrono::nanoseconds(100h).count();
  put("before", 101h);
  put("new");
  EXPECT_THAT(load(), ElementsAre("new"));
  options_.since_ns = 0;
  put("late", 99h);
  EXPECT_THAT(load(), ElementsAre("late"));
  EXPECT_THAT(load(), IsEmpty());
  EXPECT_THAT(warnings_, IsEmpty());
}

TEST_F(Ledger, KnowsAnObjectOnDiskThatReturnsOrIsUploadedAgain) {
  options_.remembered_max = 0;
  put("a", 48h);
  EXPECT_THAT(load(), ElementsAre("a"));
  objects_.clear();
  EXPECT_THAT(load(), IsEmpty());
  EXPECT_EQ(open()->remembered(), 0U);
  put("a");
  EXPECT_THAT(load(), IsEmpty());
  put("a", 0s, "2");
  EXPECT_THAT(load(), ElementsAre("a"));
}

TEST_F(Ledger, ForgetsOnlyObjectsThatHaveBeenGoneFor30Days) {
  const auto tidy_and_count = [&] {
    ObjectLedger ledger = *open();
    for (int i = 0; i < 256; ++i) EXPECT_THAT(ledger.scan(*this)->due, IsEmpty());
    EXPECT_EQ(ledger.remembered(), 0U);
    int on_disk = 0;
    for (int i = 0; i < 256; ++i) {
      const auto shard =
          *progress::load(disk_, fmt::format("/objects-{:02x}", i), progress::read_old_ledger, "");
      if (shard) on_disk += shard->objects_size();
    }
    return on_disk;
  };
  options_.remembered_max = 0;
  for (const char* key : {"stays", "excluded", "returns", "goes", "goes too"}) put(key);
  EXPECT_EQ(load().size(), 5U);
  EXPECT_THAT(load(), IsEmpty());
  options_.wants = [](const std::string& key) { return key != "excluded"; };
  for (const char* key : {"returns", "goes", "goes too"}) objects_.erase(key);
  EXPECT_EQ(tidy_and_count(), 5);
  clock_.advance(29 * 24h);
  put("returns");
  EXPECT_EQ(tidy_and_count(), 5);
  clock_.advance(2 * 24h);
  objects_.erase("returns");
  EXPECT_EQ(tidy_and_count(), 3);
  options_.wants = [](const std::string&) { return true; };
  put("returns");
  EXPECT_THAT(load(), IsEmpty());
}

TEST_F(Ledger, TakesWhatAnOldLedgerOnlyCountedAsLoadedThroughCrashes) {
  options_.remembered_max = 1;
  progress::Progress old;
  old.set_horizon_ns(clock_.wall_ns() - std::chrono::nanoseconds(24h).count());
  (*old.mutable_forgotten_by_day())[19'673] = 19;  // 2023-11-12
  ASSERT_TRUE(progress::replace(disk_, "/objects", old));
  for (int i = 0; i < 20; ++i) put(std::to_string(i), 48h);
  put("excluded", 48h);
  put("new");
  options_.wants = [](const std::string& key) { return key != "excluded"; };
  for (std::uint64_t changes = 0;; ++changes) {
    ASSERT_LT(changes, 1000U);
    disk_.crash();
    disk_.stop_after(changes);
    if (auto ledger = open(); ledger && ledger->scan(*this)) break;
  }
  EXPECT_THAT(warnings_.at(0), HasSubstr("loaded: 1, last modified on 2023-11-12"));
  options_.wants = [](const std::string&) { return true; };
  put("late", 48h);
  EXPECT_THAT(load(), ElementsAre("late", "new"));
  EXPECT_THAT(load(), IsEmpty());
}

TEST_F(Ledger, LoadsAnOverwrittenObjectOnlyIfItsBytesChanged) {
  put("a");
  load();
  clock_.advance(48h);
  put("a");
  EXPECT_THAT(load(), IsEmpty());
  EXPECT_THAT(load(), IsEmpty());
  put("a", 0s, "2");
  EXPECT_THAT(load(), ElementsAre("a"));
}

TEST_F(Ledger, KeepsAnUnreadableObjectUntilItVanishes) {
  put("denied", 100h);
  put("new");
  ObjectLedger ledger = *open();
  ObjectLedger::Progress progress = ledger.progress_of(ledger.scan(*this)->due.at(0));
  progress.set_line(7);
  ASSERT_TRUE(ledger.postpone(progress));
  EXPECT_EQ(ledger.scan(*this)->due.size(), 1U);
  clock_.advance(2s);
  EXPECT_EQ(ledger.progress_of(ledger.scan(*this)->due.at(0)).line(), 7U);
  objects_.erase("denied");
  EXPECT_THAT(load(), ElementsAre("new"));
  EXPECT_THAT(warnings_, ElementsAre(HasSubstr("fully loaded: 1")));
}

TEST_F(Ledger, ForgetsNothingIfItDiesWhileMovingObjectsToDisk) {
  for (int i = 0; i < 12; ++i) put(std::to_string(i), std::chrono::hours(10 * i));
  EXPECT_EQ(load().size(), 12U);
  options_.remembered_max = 8;
  for (std::uint64_t changes = 0;; ++changes) {
    ASSERT_LT(changes, 1000U);
    disk_.crash();
    disk_.stop_after(changes);
    if (auto ledger = open(); ledger && ledger->scan(*this)) break;
  }
  EXPECT_THAT(load(), IsEmpty());
  EXPECT_EQ(open()->remembered(), 0U);
  EXPECT_THAT(warnings_, IsEmpty());
}

TEST_F(Ledger, LoadsNothingWhileAShardIsDamaged) {
  options_.remembered_max = 0;
  put("a");
  load();
  load();
  disk_.flip_bit("/objects-ca", 8UL * 20);  // SHA-256 of "a" begins with ca978112ca1bbdca.
  const auto scan = open()->scan(*this);
  ASSERT_FALSE(scan);
  EXPECT_EQ(scan.error().code, ErrorCode::kCorruption);
}

TEST_F(Ledger, AcceptsATornAppendButNoOtherDamage) {
  put("a");
  put("b");
  load();
  const std::string torn = disk_.contents("/objects");
  disk_.set_contents("/objects", torn.substr(0, torn.size() - 5));
  EXPECT_THAT(load(), ElementsAre("b"));
  load();
  const std::string whole = disk_.contents("/objects");
  for (std::size_t i = 0; i < whole.size(); ++i) {
    disk_.set_contents("/objects", whole);
    disk_.flip_bit("/objects", i * 8 + 1);
    EXPECT_FALSE(open()) << i;
  }
}

}  // namespace
}  // namespace lynxdb::follow
