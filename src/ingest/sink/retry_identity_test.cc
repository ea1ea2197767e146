// A retry is stored once if it is read as its first attempt was. If it is cut or routed differently
// it may be stored twice, but none of its events is lost, and it is not refused.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <future>
#include <random>
#include <string>
#include <vector>

#include "ingest/core/records.h"
#include "ingest/sink/store_sink.h"
#include "storage/store/testing.h"

namespace lynxdb::ingest {
namespace {

// How a release reads a request.
struct Release {
  std::size_t hosts = 1;  // That it finds. 0: none.
  std::size_t rows_per_part = 1000;
  bool differs_from_level_10 = false;
  bool knows_level_10_size = true;
};

class RetryIdentityTest : public ::testing::Test {
 protected:
  static constexpr std::size_t kEvents = 24;

  RetryIdentityTest() {
    node_.options.partition_count = 4;
    EXPECT_TRUE(node_.open());
    EXPECT_EQ(node_.store->feature_level(), base::FeatureLevel::kLevel10);
    const auto append = [this](std::vector<storage::AppendRequest> parts, const auto& done) {
      for (std::size_t i = 0; i < parts.size(); ++i) {
        if (is_delivered_())
          node_.store->append(std::move(parts[i]), std::bind_front(done, i));
        else
          done(i, Error{ErrorCode::kUnavailable, "timeout"});
      }
    };
    sink_ = std::make_unique<StoreSink>(*node_.store, append, true);
    ingester_ = std::make_unique<Ingester>(*sink_, clock_, IngestLimits{}, 1);
  }

  void raise_level() {
    ASSERT_TRUE(node_.metadata->propose(metadata::RaiseFeatureLevel{base::FeatureLevel::kLevel11}));
  }
  void deliver_only(std::size_t parts) {
    is_delivered_ = [parts]() mutable { return parts > 0 && parts-- > 0; };
  }
  void deliver_all() {
    is_delivered_ = [] { return true; };
  }

  // Its events are `ID/0`, `ID/1` and so on.
  static IngestBatch request(const std::string& id, const Release& release) {
    std::vector<std::string> events;
    event::ColumnBuilder hosts;
    for (std::size_t i = 0; i < kEvents; ++i) {
      events.push_back(fmt::format("{}/{}", id, i));
      if (release.hosts > 0) hosts.append_string(fmt::format("host-{}", i % release.hosts));
    }
    IngestBatch batch{.batch = storage::testing::events(events), .batch_id = id, .event_ids = {}};
    batch.placement = {.hosts = release.hosts > 0 ? hosts.finish() : nullptr,
                       .texts = *batch.batch.find("id"),
                       .bytes = storage::kAppendBytesMax / 2 / release.rows_per_part * kEvents,
                       .has_unknown_size = !release.knows_level_10_size,
                       .differs = release.differs_from_level_10};
    return batch;
  }

  Result<Ingested> send(IngestBatch batch) {
    const auto told = std::make_shared<std::promise<Result<Ingested>>>();
    auto outcome = told->get_future();
    sink_->append(std::move(batch),
                  [told](Result<Ingested> stored) { told->set_value(std::move(stored)); });
    return outcome.get();
  }

  // Whether it is acknowledged.
  bool send_as(const std::string& tenant) {
    Records records({});
    for (std::size_t i = 0; i < kEvents; ++i)
      records.add({.message = fmt::format(R"({{"host":"app-{}","env":"test"}})", i),
                   .fields = R"("hostname":"node","env":"prod")"});
    const auto told = std::make_shared<std::promise<bool>>();
    auto is_stored = told->get_future();
    store_records(
        *ingester_, records, {.batch_id = "b", .tenant = tenant, .shares_batch_id = true},
        [told](const RecordsOutcome& outcome) { told->set_value(outcome.stored == kEvents); });
    return is_stored.get();
  }

  std::size_t stored() const {
    std::size_t events = 0;
    for (const auto& partition : node_.store->partitions()) events += partition.log_end;
    return events;
  }

  void expect_all_of(const std::string& id) {
    const std::vector<std::string> ids = node_.ids();
    for (std::size_t i = 0; i < kEvents; ++i)
      EXPECT_TRUE(std::ranges::binary_search(ids, fmt::format("{}/{}", id, i))) << id << '/' << i;
  }

  storage::testing::TestNode node_;
  base::ManualClock clock_{1'768'472'000'000'000'000};
  std::function<bool()> is_delivered_ = [] { return true; };
  std::unique_ptr<StoreSink> sink_;
  std::unique_ptr<Ingester> ingester_;
};

TEST_F(RetryIdentityTest, NoChangeOfCutsOrRoutingLosesAnEvent) {
  raise_level();
  for (unsigned seed = 0; seed < 100; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    const auto any_release = [&] {
      return Release{.hosts = random() % 6, .rows_per_part = 1 + random() % kEvents};
    };
    const std::string id = std::to_string(seed);
    const bool changes = seed % 4 != 0;
    const std::size_t before = stored();
    Release release = any_release();
    is_delivered_ = [&] { return random() % 2 == 0; };
    for (int attempt = 0; attempt < 3; ++attempt) {
      const Result<Ingested> outcome = send(request(id, release));
      EXPECT_TRUE(outcome || outcome.error().code == ErrorCode::kUnavailable);
      if (changes) release = any_release();
    }
    deliver_all();
    EXPECT_EQ(send(request(id, release)).value().stored, kEvents);
    expect_all_of(id);
    EXPECT_TRUE(send(request(id, release)).value().is_retry);
    EXPECT_TRUE(changes || stored() == before + kEvents);
  }
}

TEST_F(RetryIdentityTest, AttemptsOnBothSidesOfLevel11CompleteEachOther) {
  const Release release{.hosts = 5, .rows_per_part = 2};
  deliver_only(3);
  EXPECT_FALSE(send(request("a", release)));
  raise_level();
  deliver_only(7);
  EXPECT_FALSE(send(request("a", release)));
  deliver_all();
  EXPECT_TRUE(send(request("a", release)));
  expect_all_of("a");
  EXPECT_EQ(stored(), kEvents);
}

TEST_F(RetryIdentityTest, AtLevel10AnotherReadingIsNeverTakenForADuplicate) {
  const Release old{.rows_per_part = 5};
  for (const Release& now : {Release{.rows_per_part = 8, .differs_from_level_10 = true},
                             Release{.rows_per_part = 8, .knows_level_10_size = false}}) {
    for (const bool is_old_first : {false, true}) {
      const std::string id = fmt::format("{} {}", now.differs_from_level_10, is_old_first);
      deliver_only(1);
      EXPECT_FALSE(send(request(id, is_old_first ? old : now)));
      deliver_all();
      EXPECT_TRUE(send(request(id, is_old_first ? now : old)));
      expect_all_of(id);
    }
  }
  // A request that is not cut does not depend on its size.
  EXPECT_TRUE(send(request("small", {})));
  EXPECT_TRUE(send(request("small", {.knows_level_10_size = false})).value().is_retry);
}

TEST_F(RetryIdentityTest, AnIdIsRefusedForAnotherBodyHoweverThatIsRead) {
  for (const std::string id : {"at level 10", "at level 11"}) {
    EXPECT_TRUE(send(request(id, {})));
    if (id == "at level 10") raise_level();
    for (const bool differs : {false, true}) {
      IngestBatch other = request("other", {.differs_from_level_10 = differs});
      other.batch_id = id;
      other.content_crc = 1;
      EXPECT_EQ(send(std::move(other)).error().code, ErrorCode::kConflict) << id;
    }
  }
  EXPECT_EQ(stored(), 2 * kEvents);
}

TEST_F(RetryIdentityTest, WhatIsChangedOrLeftOutAfterPlacementDoesNotMakeARetryNew) {
  raise_level();
  const Release release{.hosts = 3, .rows_per_part = 3};
  EXPECT_TRUE(send(request("a", release)));
  IngestBatch retry = request("a", release);
  retry.expired = {0, 1, 2, 3, 6, 9};
  for (const std::string_view name : {event::kHost, event::kRaw})
    retry.batch.set(name, event::Column::constant(event::Value::string("masked"), kEvents));
  EXPECT_TRUE(send(std::move(retry)).value().is_retry);
  EXPECT_EQ(stored(), kEvents);
}

TEST_F(RetryIdentityTest, EqualRequestsAreStoredOnceForEachTenant) {
  deliver_only(2);
  EXPECT_FALSE(send_as("a"));
  deliver_all();
  for (const char* tenant : {"b", "a", "b"}) EXPECT_TRUE(send_as(tenant));
  raise_level();
  for (const char* tenant : {"b", "", "a", "c", "", "c"}) EXPECT_TRUE(send_as(tenant));
  EXPECT_EQ(stored(), 4 * kEvents);
}

TEST_F(RetryIdentityTest, ASecondTenantIsNotAcknowledgedWithoutAWorker) {
  EXPECT_TRUE(send_as("a"));
  ingester_->stop();
  EXPECT_FALSE(send_as("b"));
  EXPECT_EQ(stored(), kEvents);
}

TEST_F(RetryIdentityTest, AProbeOfAnOlderNodeIsAnsweredAndStoresNothing) {
  const auto ask = [this](const std::string& id, std::uint32_t crc, bool is_probe) {
    storage::AppendRequest part = storage::testing::request(
        is_probe ? event::EventBatch() : storage::testing::events({id}), id, crc);
    part.is_probe = is_probe;
    const auto told = std::make_shared<std::promise<bool>>();
    auto is_duplicate = told->get_future();
    node_.store->append(std::move(part), [told](const Result<storage::Appended>& answer) {
      EXPECT_TRUE(answer);
      told->set_value(answer && answer->duplicate);
    });
    return is_duplicate.get();
  };
  EXPECT_FALSE(ask("a", 1, true));
  EXPECT_FALSE(ask("a", 1, false));
  EXPECT_TRUE(ask("a", 1, true));
  EXPECT_FALSE(ask("a", 2, true));
  EXPECT_EQ(stored(), 1U);
}

}  // namespace
}  // namespace lynxdb::ingest
