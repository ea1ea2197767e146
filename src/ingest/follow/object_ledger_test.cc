// Each object becomes due until it is done and never again, with bounded state, across crashes.
#include "ingest/follow/object_ledger.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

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
  std::mt19937_64 random(1);
  for (int round = 0; round < 60; ++round) {
    std::vector<std::string> added(round == 0 ? 40 : random() % 6);
    for (std::string& key : added) {
      key = std::to_string(random());
      put(key, std::chrono::hours(random() % (round == 0 ? 1000 : 25)));
    }
    ASSERT_THAT(load(), ::testing::UnorderedElementsAreArray(added));
    EXPECT_LE(open()->remembered(), 30U);
    objects_.erase(objects_.begin());
    clock_.advance(6h);
  }
  EXPECT_THAT(warnings_, IsEmpty());
}

TEST_F(Ledger, ReportsAnObjectThatIsTooLateOnce) {
  options_.since_ns = clock_.wall_ns() - 1;
  put("before", 48h);
  put("new");
  EXPECT_THAT(load(), ElementsAre("new"));
  put("late", 48h);
  EXPECT_THAT(load(), IsEmpty());
  EXPECT_THAT(load(), IsEmpty());
  EXPECT_THAT(warnings_, ElementsAre(HasSubstr("loaded: 1, last modified on 2023-11-12")));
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

TEST_F(Ledger, KeepsAnUnreadableObjectBehindTheHorizonUntilItVanishes) {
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

TEST_F(Ledger, ShortensTheLimitWhenItIsFull) {
  options_.remembered_max = 8;
  for (int i = 0; i < 50; ++i) put(std::to_string(i), std::chrono::minutes(i));
  EXPECT_EQ(load().size(), 50U);
  EXPECT_THAT(load(), IsEmpty());
  EXPECT_LE(open()->remembered(), 8U);
  EXPECT_THAT(warnings_.at(0), HasSubstr("more than 8 recent objects"));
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
