// Decoded documents become stored events without any server, and each has an outcome of its own.
#include "ingest/core/documents.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>

#include "ingest/core/testing/memory_sink.h"

namespace lynxdb::ingest {
namespace {

using State = DocumentOutcome::State;
using ::testing::ElementsAre;

class DocumentsTest : public ::testing::Test {
 protected:
  struct Told {
    std::optional<Refusal> refusal;
    std::vector<State> states;
    std::vector<std::string> ids;
  };

  Told store(const std::vector<Document>& documents, const Origin& origin = {}) {
    std::promise<Told> told;
    store_documents(ingester_, {.documents = documents, .content = "as sent", .origin = origin},
                    [&told](const DocumentsOutcome& outcome) {
                      Told all{.refusal = outcome.refusal, .states = {}, .ids = {}};
                      for (const DocumentOutcome& one : outcome.documents) {
                        all.states.push_back(one.state);
                        all.ids.emplace_back(one.id);
                      }
                      told.set_value(std::move(all));
                    });
    return told.get_future().get();
  }

  base::ManualClock clock_{testing::kNow};
  testing::MemorySink sink_;
  Ingester ingester_{sink_, clock_, {}, 1};
};

TEST_F(DocumentsTest, HaveAnOutcomeEachInOrder) {
  const Told told = store({{.json = "{\"n\":1}"}, {.json = "broken"}, {.json = "{\"n\":3}"}});
  EXPECT_FALSE(told.refusal);
  EXPECT_THAT(told.states, ElementsAre(State::kStored, State::kRefused, State::kStored));
  EXPECT_THAT(sink_.values("n"), ElementsAre("1", "3"));
  EXPECT_THAT(sink_.values("_id"), ElementsAre(told.ids[0], told.ids[2]));
  EXPECT_EQ(ingester_.counters().failed_events, 1U);
}

TEST_F(DocumentsTest, AreKnownByTheirIdWithinSourceAndIndex) {
  const Document document{.json = "{}", .source = "a", .id = "1"};
  EXPECT_THAT(store({document}).states, ElementsAre(State::kStored));
  EXPECT_THAT(store({document}).states, ElementsAre(State::kKnown));
  EXPECT_THAT(store({{.json = "{}", .source = "b", .id = "1"}}).states,
              ElementsAre(State::kStored));
  EXPECT_THAT(store({document}, {.index = "other"}).states, ElementsAre(State::kStored));
  EXPECT_THAT(sink_.values("_id"), ElementsAre("1", "1", "1"));
}

TEST_F(DocumentsTest, HaveTheirOwnSourceOrThatOfTheRequest) {
  const std::vector<Document> documents = {{.json = "{}", .source = "own"}, {.json = "{}"}};
  store(documents, {.source = "all"});
  store(documents);
  EXPECT_THAT(sink_.values("_source"), ElementsAre("own", "all", "own", ""));
}

TEST_F(DocumentsTest, HaveTheSameIdsWhenABatchIsSentAgain) {
  const std::vector<Document> documents = {{.json = "{\"n\":1}"}, {.json = "{\"n\":2}"}};
  const Told first = store(documents, {.batch_id = "b-1"});
  EXPECT_EQ(store(documents, {.batch_id = "b-1"}).ids, first.ids);
  EXPECT_EQ(sink_.events(), 2U);
}

// Also with the same ids, though the first one is no longer sent to the store.
TEST_F(DocumentsTest, AreAnsweredAsTheFirstTimeWhateverHasExpiredSince) {
  ingester_.set_limits({.retention = retention::fixed_policy({std::chrono::hours(24)})});
  const std::vector<Document> documents = {{.json = "{\"_time\":\"2026-01-14T10:30:05Z\"}"},
                                           {.json = "{\"_time\":\"2026-01-14T10:29:59Z\"}"},
                                           {.json = "{\"n\":1}"}};
  const Told first = store(documents, {.batch_id = "b-1"});
  EXPECT_THAT(first.states, ElementsAre(State::kStored, State::kRefused, State::kStored));
  clock_.advance(std::chrono::seconds(10));
  const Told later = store(documents, {.batch_id = "b-1"});
  EXPECT_EQ(later.states, first.states);
  EXPECT_EQ(later.ids, first.ids);
  ingester_.set_limits({});
  EXPECT_EQ(store(documents, {.batch_id = "b-1"}).states, first.states);
  EXPECT_EQ(sink_.events(), 2U);
}

TEST_F(DocumentsTest, AreAnsweredAsTheFirstTimeWhenAllOfThemHaveExpiredSince) {
  ingester_.set_limits({.retention = retention::fixed_policy({std::chrono::hours(24)})});
  const std::vector<Document> documents = {{.json = "{\"_time\":\"2026-01-14T10:30:05Z\"}"},
                                           {.json = "{\"_time\":\"2026-01-14T10:30:06Z\"}"}};
  const Told first = store(documents, {.batch_id = "b-1"});
  clock_.advance(std::chrono::minutes(1));
  const Told later = store(documents, {.batch_id = "b-1"});
  EXPECT_THAT(later.states, ElementsAre(State::kStored, State::kStored));
  EXPECT_EQ(later.ids, first.ids);
  EXPECT_THAT(store(documents).states, ElementsAre(State::kRefused, State::kRefused));
  EXPECT_EQ(sink_.events(), 2U);
  // Clients do not send again what is refused.
  sink_.fail_appends(Error{ErrorCode::kUnavailable, "no leader"});
  EXPECT_THAT(store(documents, {.batch_id = "b-1"}).states,
              ElementsAre(State::kFailed, State::kFailed));
}

TEST_F(DocumentsTest, WithIdsAsKeysAreStoredInPartsOnceOrNotAtAll) {
  std::vector<std::string> texts;
  for (int i = 0; i < 2000; ++i) texts.push_back("{\"u" + std::to_string(i) + "\":1}");
  texts[1900] = "{broken";
  std::vector<Document> documents;
  for (const std::string& text : texts) documents.push_back({.json = text, .source = "a"});
  documents.back().source = "b";
  const auto only_a = [](std::string_view, std::string_view source) {
    return source == "a" ? Result<>() : Error{ErrorCode::kForbidden, "not this source"};
  };
  const Told forbidden = store(documents, {.check_write = only_a});
  EXPECT_TRUE(forbidden.refusal);
  EXPECT_EQ(forbidden.states, std::vector(2000, State::kFailed));
  EXPECT_EQ(sink_.events(), 0U);

  sink_.take_only(1);
  Told first = store(documents, {.batch_id = "b-1"});
  EXPECT_EQ(sink_.batches().size(), 2U);
  EXPECT_EQ(first.states.at(1900), State::kRefused);
  sink_.take_only(9);
  EXPECT_EQ(store(documents, {.batch_id = "b-1"}).ids, first.ids);
  std::erase(first.ids, "");
  EXPECT_EQ(first.ids.size(), 1999U);
  EXPECT_EQ(sink_.values("_id"), first.ids);
}

TEST_F(DocumentsTest, KeepTheirOwnReasonWhenTheStoreFails) {
  sink_.fail_appends(Error{ErrorCode::kUnavailable, "no leader"});
  const Told told = store({{.json = "{}"}, {.json = "[]"}});
  ASSERT_TRUE(told.refusal);
  EXPECT_EQ(told.refusal->reason, Reason::kUnavailable);
  EXPECT_THAT(told.states, ElementsAre(State::kFailed, State::kRefused));
}

}  // namespace
}  // namespace lynxdb::ingest
