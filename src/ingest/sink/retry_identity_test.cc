// Neither corrections nor the tenant keep a retry from finding its first attempt.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <future>
#include <string>
#include <vector>

#include "ingest/core/records.h"
#include "ingest/sink/store_sink.h"
#include "storage/store/testing.h"

namespace lynxdb::ingest {
namespace {

class RetryIdentityTest : public ::testing::Test {
 protected:
  static constexpr std::size_t kEvents = 24;

  RetryIdentityTest() {
    node_.options.partition_count = 16;
    EXPECT_TRUE(node_.open());
    const auto append = [this](std::vector<storage::AppendRequest> parts, const auto& done) {
      for (; parts.size() > delivered_; parts.pop_back())
        done(parts.size() - 1, Error{ErrorCode::kUnavailable, "timeout"});
      append_to (*node_.store)(std::move(parts), done);
    };
    sink_ = std::make_unique<StoreSink>(*node_.store, append, true);
    ingester_ = std::make_unique<Ingester>(*sink_, clock_, IngestLimits{}, 1);
  }

  // Whether it is acknowledged if only `delivered` parts arrive. Level 10 corrects all hosts.
  bool send(int level, const std::string& tenant, std::size_t delivered = kEvents) {
    delivered_ = delivered;
    Records records({});
    for (std::size_t i = 0; i < kEvents; ++i)
      records.add({.message = fmt::format(R"({{"host":"app-{}","env":"test"}})", i),
                   .fields = R"("hostname":"node","env":"prod")"});
    const auto told = std::make_shared<std::promise<bool>>();
    auto is_stored = told->get_future();
    store_records(
        *ingester_, records,
        {.batch_id = "b",
         .rules = {.has_level_10 = level >= 10},
         .tenant = tenant,
         .shares_batch_id = true},
        [told](const RecordsOutcome& outcome) { told->set_value(outcome.stored == kEvents); });
    return is_stored.get();
  }

  std::size_t stored() const {
    std::size_t events = 0;
    for (const auto& partition : node_.store->partitions()) events += partition.log_end;
    return events;
  }

  storage::testing::TestNode node_;
  base::ManualClock clock_{1'768'472'000'000'000'000};
  std::size_t delivered_ = 0;
  std::unique_ptr<StoreSink> sink_;
  std::unique_ptr<Ingester> ingester_;
};

TEST_F(RetryIdentityTest, AttemptsOnBothSidesOfLevel10CompleteEachOther) {
  EXPECT_FALSE(send(9, "a", 2));
  EXPECT_FALSE(send(10, "a", 5));
  EXPECT_TRUE(send(9, "a"));
  EXPECT_TRUE(send(10, "a"));
  EXPECT_EQ(stored(), kEvents);
}

TEST_F(RetryIdentityTest, EqualRequestsAreStoredOnceForEachTenant) {
  EXPECT_FALSE(send(10, "a", 3));
  for (const char* tenant : {"b", "", "a", "b", "", "a"}) EXPECT_TRUE(send(10, tenant));
  EXPECT_TRUE(send(9, "b"));
  EXPECT_EQ(stored(), 3 * kEvents);
}

TEST_F(RetryIdentityTest, ASecondTenantIsNotAcknowledgedWithoutAWorker) {
  EXPECT_TRUE(send(10, "a"));
  ingester_->stop();
  EXPECT_FALSE(send(10, "b"));
  EXPECT_EQ(stored(), kEvents);
}

// If this fails, a large request would be cut elsewhere than before the upgrade, and its retry
// would duplicate or lose events. Make the change a correction instead of updating the numbers.
TEST(RetryIdentity, TheUncorrectedBatchIsFrozen) {
  const std::vector<Document> kinds = {
      {R"({"stream":"stdout","log":"WARN slow env=b ms=1.50","env":"a","kubernetes":{"host":"n"}})"},
      {R"({"message":"{\"env\":[1,2],\"user\":{\"id\":7}}","env":"a","host":{"name":"h"}})"},
      {R"({"fields":{"job":"a"},"event":"<13>Jan 15 10:30:00 web-1 app[7]: GET /a?tab=new job=b"})"},
      {R"({"event":"10.0.0.7 - - [15/Jan/2026:10:30:00 +0000] \"GET /a HTTP/1.1\" 200 512"})"}};
  std::vector<Document> documents(1000);
  for (std::size_t i = 0; i < documents.size(); ++i) documents[i] = kinds[i % kinds.size()];
  for (const bool has_level_10 : {false, true}) {
    const Origin origin{.rules = {.has_level_10 = has_level_10},
                        .shipped_line = event::ShippedLine::kLogOrMessage};
    event::ParserOptions options = parser_options(origin, {}, 1'768'473'000'000'000'000).value();
    options.cells_max = 10'000;
    const event::EventBatch batch = parse_documents(documents, options).batch;
    EXPECT_EQ(batch.rows(), 476U);
    EXPECT_EQ(batch.memory_bytes(), 268'154U);
  }
}

TEST(RetryIdentity, ANewKindOfMarkIsACorrection) {
  event::ParserOptions options;
  options.attached = event::AttachedColumn::kNames;
  const auto parse = [&](std::string_view marks) {
    return parse_documents(std::vector<Document>{{.json = "{}", .marks = marks}}, options);
  };
  const std::size_t older_bytes = parse("\xfeU\xff").batch.memory_bytes();
  ParsedDocuments newer = parse("\xfeU\xff\xfeZ\xff");
  EXPECT_EQ(newer.batch.memory_bytes(), older_bytes);
  std::move(newer.corrections).apply(newer.batch);
  EXPECT_EQ(newer.batch.memory_bytes(), older_bytes + 3);
}

}  // namespace
}  // namespace lynxdb::ingest
