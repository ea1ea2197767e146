// An event is stored once, whichever partition of a cluster it belongs to and however often its
// client sends it.
#include "ingest/sink/store_sink.h"

#include <future>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "storage/store/testing.h"

namespace lynxdb::ingest {
namespace {

using storage::testing::TestNode;

// As a node of a cluster has it: many partitions, and requests that get a batch id here.
class StoreSinkTest : public ::testing::Test {
 protected:
  StoreSinkTest() {
    node_.options.partition_count = 16;
    const auto opened = node_.open();
    EXPECT_TRUE(opened) << opened.error().message;
    sink_.emplace(*node_.store, append_to(*node_.store), true);
  }

  // What a bulk request is: each event has the id that its client gave it.
  Ingested send(const std::vector<std::string>& ids) {
    std::promise<Result<Ingested>> stored;
    sink_->append({.batch = storage::testing::events(ids), .batch_id = {}, .event_ids = ids},
                  [&](Result<Ingested> outcome) { stored.set_value(std::move(outcome)); });
    const auto outcome = stored.get_future().get();
    EXPECT_TRUE(outcome) << outcome.error().message;
    return outcome ? *outcome : Ingested{};
  }

  // The first `expired` events are too old by now.
  Ingested send(const event::EventBatch& events, std::uint32_t expired,
                const std::string& batch_id) {
    IngestBatch batch{.batch = events, .batch_id = batch_id, .event_ids = {}};
    for (std::uint32_t row = 0; row < expired; ++row) batch.expired.push_back(row);
    std::promise<Result<Ingested>> stored;
    sink_->append(std::move(batch),
                  [&](Result<Ingested> outcome) { stored.set_value(std::move(outcome)); });
    const auto outcome = stored.get_future().get();
    EXPECT_TRUE(outcome) << outcome.error().message;
    return outcome ? *outcome : Ingested{};
  }

  Result<Ingested> append(IngestBatch batch) {
    std::promise<Result<Ingested>> stored;
    sink_->append(std::move(batch),
                  [&](Result<Ingested> outcome) { stored.set_value(std::move(outcome)); });
    return stored.get_future().get();
  }

  TestNode node_;
  std::optional<StoreSink> sink_;
};

TEST_F(StoreSinkTest, OnlyEqualContentUnderAnIdIsSurelyARetry) {
  const auto send_version = [&](const std::string& id, std::uint64_t digest) {
    return append({.batch = storage::testing::events({id}),
                   .batch_id = {},
                   .event_ids = {id},
                   .event_versions = {{.digest = digest, .is_additional = true}}})
        .value();
  };
  EXPECT_EQ(send_version("b", 1).stored, 1U);
  EXPECT_THAT(send_version("b", 2).conflicting_rows, ::testing::ElementsAre(0));
  ASSERT_TRUE(node_.metadata->propose(metadata::RaiseFeatureLevel{base::FeatureLevel::kLevel11}));
  EXPECT_EQ(send_version("a", 1).stored, 1U);
  EXPECT_EQ(send_version("a", 2).stored, 1U);
  const Ingested retry = send_version("a", 1);
  EXPECT_THAT(retry.duplicate_rows, ::testing::ElementsAre(0));
  EXPECT_THAT(retry.conflicting_rows, ::testing::IsEmpty());
  // Its content was not recorded at level 10.
  EXPECT_THAT(send_version("b", 1).conflicting_rows, ::testing::ElementsAre(0));
  EXPECT_THAT(node_.ids(), ::testing::SizeIs(3));
}

TEST_F(StoreSinkTest, ListsTheRowsOfPartitionsThatFail) {
  sink_.emplace(
      *node_.store,
      [this](std::vector<storage::AppendRequest> parts, const auto& done) {
        done(parts.size() - 1, Error{ErrorCode::kUnavailable, "no leader"});
        parts.pop_back();
        append_to (*node_.store)(std::move(parts), done);
      },
      true);
  std::vector<std::string> ids;
  for (int i = 0; i < 100; ++i) ids.push_back("e" + std::to_string(i));
  const Result<Ingested> outcome = append({.batch = storage::testing::events(ids),
                                           .batch_id = {},
                                           .event_ids = ids,
                                           .may_fail_in_part = true});
  ASSERT_TRUE(outcome);
  ASSERT_THAT(outcome->refused, ::testing::SizeIs(1));
  EXPECT_TRUE(outcome->refused[0].failure);
  for (const std::uint32_t row : outcome->refused[0].rows) ids[row].clear();
  std::erase(ids, "");
  EXPECT_THAT(node_.ids(), ::testing::UnorderedElementsAreArray(ids));
}

TEST_F(StoreSinkTest, RefusesAReplyThatNamesRowsOutsideItsPart) {
  for (const bool is_aliased : {false, true}) {
    sink_.emplace(*node_.store,
                  [is_aliased](const std::vector<storage::AppendRequest>&, const auto& done) {
                    storage::Appended reply;
                    (is_aliased ? reply.aliased_rows : reply.duplicate_rows).push_back(1);
                    done(0, reply);
                  });
    const Result<Ingested> outcome =
        append({.batch = storage::testing::events({"a"}), .batch_id = {}, .event_ids = {"a"}});
    ASSERT_FALSE(outcome);
    EXPECT_EQ(outcome.error().code, ErrorCode::kUnavailable);
  }
}

TEST_F(StoreSinkTest, AnIndexTooManyDoesNotHoldUpOtherEvents) {
  event::ColumnBuilder indexes;
  std::vector<std::string> ids;
  for (std::size_t i = 0; i < IndexLimit::kIndexesMax + 2; ++i) {
    // The last but one is of an index that there is.
    indexes.append_string(i == IndexLimit::kIndexesMax ? "i0" : "i" + std::to_string(i));
    ids.push_back("e" + std::to_string(i));
  }
  IngestBatch batch{.batch = storage::testing::events(ids), .batch_id = {}, .event_ids = {}};
  batch.batch.set(event::kIndex, indexes.finish());
  std::promise<Result<Ingested>> stored;
  sink_->append(std::move(batch),
                [&](Result<Ingested> outcome) { stored.set_value(std::move(outcome)); });
  const auto outcome = stored.get_future().get();
  ASSERT_TRUE(outcome) << outcome.error().message;
  ASSERT_THAT(outcome->refused, ::testing::SizeIs(1));
  EXPECT_THAT(outcome->refused[0].why, ::testing::HasSubstr("'i1001'"));
  EXPECT_THAT(outcome->refused[0].rows, ::testing::ElementsAre(1001));
  EXPECT_THAT(node_.ids(), ::testing::SizeIs(1001));
}

TEST_F(StoreSinkTest, ARequestOfManyPartitionsIsStoredAsAWholeOrNotAtAll) {
  node_.close();
  node_.options.wal.queue_bytes_max = 1;  // Full with the first part.
  ASSERT_TRUE(node_.open());
  sink_.emplace(*node_.store, append_to(*node_.store), true);
  EXPECT_THAT(send({"a", "b", "c", "d", "e", "f", "g"}).duplicate_rows, ::testing::IsEmpty());
  EXPECT_THAT(node_.ids(), ::testing::SizeIs(7));
}

// Another node may have refused some of its events.
TEST_F(StoreSinkTest, ARetryWithoutSomeOfItsEventsDoublesNoneOfTheOthers) {
  event::ColumnBuilder hosts;
  std::vector<std::string> ids;
  for (int i = 0; i < 20; ++i) {
    hosts.append_string("h" + std::to_string(i));
    ids.push_back("e" + std::to_string(i));
  }
  event::EventBatch events = storage::testing::events(ids);
  events.set(event::kHost, hosts.finish());
  for (const std::size_t left_out : {0U, 1U, 5U, 12U, 0U}) {
    std::promise<Result<Ingested>> stored;
    sink_->append(
        {.batch = events.slice(left_out, ids.size() - left_out), .batch_id = "b", .event_ids = {}},
        [&](Result<Ingested> outcome) { stored.set_value(std::move(outcome)); });
    const auto outcome = stored.get_future().get();
    ASSERT_TRUE(outcome) << outcome.error().message;
    if (left_out == 0) EXPECT_EQ(outcome->stored, 20U);
    EXPECT_THAT(node_.ids(), ::testing::SizeIs(20));
  }
}

TEST_F(StoreSinkTest, ARetryIsAnsweredAsTheFirstTimeHoweverManyOfItsEventsHaveExpiredSince) {
  event::ColumnBuilder hosts;
  std::vector<std::string> ids;
  for (int i = 0; i < 20; ++i) {
    hosts.append_string("h" + std::to_string(i));
    ids.push_back("e" + std::to_string(i));
  }
  event::EventBatch events = storage::testing::events(ids);
  events.set(event::kHost, hosts.finish());
  for (const std::uint32_t expired : {0U, 1U, 12U, 20U}) {
    const Ingested outcome = send(events, expired, "b");
    EXPECT_EQ(outcome.stored, 20U);
    EXPECT_EQ(outcome.is_retry, expired > 0);
    EXPECT_THAT(node_.ids(), ::testing::SizeIs(20));
  }
  EXPECT_EQ(send(events, 20, "never seen").stored, 0U);
  EXPECT_EQ(send(events, 20, "").stored, 0U);
  EXPECT_THAT(node_.ids(), ::testing::SizeIs(20));
}

// The retention may have been raised since. Requests as large as this one are cut.
TEST_F(StoreSinkTest, ARetryDoublesNothingWhenFewerOfItsEventsCountAsExpired) {
  event::ColumnBuilder texts;
  std::vector<std::string> ids;
  for (int i = 0; i < 40; ++i) {
    texts.append_string(std::string(std::size_t{1} << 20U, 'x'));
    ids.push_back("e" + std::to_string(i));
  }
  event::EventBatch events = storage::testing::events(ids);
  events.set("text", texts.finish());
  EXPECT_EQ(send(events, 10, "b").stored, 30U);
  EXPECT_EQ(send(events, 0, "b").stored, 30U);
  EXPECT_THAT(node_.ids(), ::testing::SizeIs(30));
}

TEST_F(StoreSinkTest, AnEventWithAnIdButNoHostIsStoredOnceWhateverRequestBringsItAgain) {
  const std::vector<std::string> ids = {"a", "b", "c", "d", "e"};
  EXPECT_THAT(send(ids).duplicate_rows, ::testing::IsEmpty());
  for (int again = 0; again < 5; ++again)
    EXPECT_THAT(send(ids).duplicate_rows, ::testing::ElementsAre(0, 1, 2, 3, 4));
  // A client may send the rest of a request with others.
  EXPECT_THAT(send({"f", "d"}).duplicate_rows, ::testing::ElementsAre(1));
  EXPECT_THAT(node_.ids(), ::testing::ElementsAre("a", "b", "c", "d", "e", "f"));
}

TEST_F(StoreSinkTest, DecimalsKeepTheirDigits) {
  const auto stored_digits = [&](const std::string& id) {
    event::EventBatch events = storage::testing::events({id});
    events.set("version", event::Column::constant(event::Value::floating(3.1, 2), 1));
    std::promise<Result<Ingested>> stored;
    sink_->append({.batch = std::move(events), .batch_id = {}, .event_ids = {}},
                  [&](Result<Ingested> outcome) { stored.set_value(std::move(outcome)); });
    EXPECT_TRUE(stored.get_future().get());
    const storage::ReadView view = node_.store->read_view();
    for (const storage::TailBatchPtr& batch : view.tail()) {
      const auto read = batch->read();
      if (read && (*read)->find("id")->get()->value(0) == event::Value::string(id))
        return event::text((*read)->find("version")->get()->view(0));
    }
    return std::string("not found");
  };
  EXPECT_EQ(stored_digits("b"), "3.10");
}

}  // namespace
}  // namespace lynxdb::ingest
