// An upload of the journal is stored while it lasts, each entry once, and waits rather than fails.
#include <thread>

#include "server/http/compression.h"
#include "server/listener.h"
#include "server/testing/keys_fixture.h"

namespace lynxdb::server::testing {
namespace {

using namespace std::chrono_literals;

std::string journal_of(int first, int count, const std::string& message = "ok") {
  std::string text;
  for (int n = first; n < first + count; ++n)
    text +=
        "__CURSOR=s=1;i=" + std::to_string(n) +
        "\n__REALTIME_TIMESTAMP=1768472000000000\n_HOSTNAME=web-1\nPRIORITY=3\nMESSAGE=" + message +
        "\n\n";
  return text;
}

bool stores_journal(const MemoryStore& store, int entries) {
  const auto end = std::chrono::steady_clock::now() + 60s;
  while (std::ranges::count(store.values("_source"), "journal") < entries) {
    if (std::chrono::steady_clock::now() > end) return false;
    std::this_thread::sleep_for(5ms);
  }
  return true;
}

using JournalRoute = ApiTest;

TEST_F(JournalRoute, AnEntryHasTheFieldsThatItHasInAFile) {
  const std::string text = journal_of(1, 1, "failed user=amy");
  EXPECT_EQ(ask_post("/upload", text, "Content-Type: application/vnd.fdo.journal\r\n").body,
            "OK.\n");
  ASSERT_EQ(ingest(text, "X-Source: journal\r\nX-Index: file\r\n").status, 200);
  const std::string uploaded = rows("FROM main | fields - _id, _index");
  EXPECT_EQ(uploaded, rows("FROM file | fields - _id, _index"));
  EXPECT_THAT(uploaded, ::testing::HasSubstr(R"("user":"amy")"));
  EXPECT_EQ(rows("| table host, _level"), "{\"host\":\"web-1\",\"_level\":\"error\"}\n");
}

TEST_F(JournalRoute, IsStoredWhileItLastsBeyondTheLimitOfBodies) {
  config_.ingest.max_body_bytes = 1000;
  RawClient sender = client();
  ASSERT_EQ(sender.ask(chunked_post("/upload", "Expect: 100-continue\r\n")).status, 100);
  sender.send(chunk(journal_of(0, 3000, std::string(1000, 'x'))));
  ASSERT_TRUE(stores_journal(store_, 3000));
  EXPECT_GE(store_.batches().size(), 3U);
  EXPECT_EQ(sender.ask(chunk(journal_of(3000, 1)) + chunk("")).status, 202);
  EXPECT_EQ(sender.ask(post("/upload", "")).status, 202);
  EXPECT_EQ(store_.events(), 3001U);
}

TEST_F(JournalRoute, WhatComesAgainAfterABreakIsStoredOnceAndWhole) {
  const std::string text = journal_of(0, 3);
  RawClient broken = client();
  broken.send(chunked_post("/upload") + chunk(text.substr(0, text.rfind("MESSAGE"))));
  ASSERT_TRUE(stores_journal(store_, 2));
  broken.close();
  EXPECT_EQ(ask_post("/upload", text.substr(0, text.size() - 3)).status, 417);
  EXPECT_EQ(ask_post("/upload", text).status, 202);
  EXPECT_THAT(store_.values("MESSAGE"), ::testing::ElementsAre("ok", "ok", "ok"));
}

TEST_F(JournalRoute, WaitsForAStoreThatIsOverloaded) {
  store_.fail_appends(Error{ErrorCode::kOverloaded, "not now"});
  RawClient sender = client();
  sender.send(post("/upload", journal_of(0, 2)));
  while (ask_get("/metrics").body.find("lynxdb_ingest_refused_total 0") != std::string::npos)
    std::this_thread::sleep_for(5ms);
  store_.fail_appends(std::nullopt);
  EXPECT_EQ(sender.read_response().status, 202);
  EXPECT_EQ(store_.events(), 2U);
}

TEST_F(JournalRoute, WaitsForAServerThatIsStarting) {
  auto listener = Listener::start(config_, std::make_shared<StartProgress>()).value();
  RawClient sender(listener->port());
  sender.send(post("/upload", journal_of(0, 2)));
  EXPECT_EQ(sender.read_response(false, 100ms).status, 0);
  RawClient docker(listener->port());
  EXPECT_EQ(docker.ask(get("/services/collector/event/1.0").replace(0, 3, "OPTIONS")).status, 200);
  EXPECT_THAT(docker.ask(post("/services/collector", "{}")).body,
              ::testing::HasSubstr("\"code\":9"));
  start(std::move(listener));
  EXPECT_EQ(sender.read_response().status, 202);
  EXPECT_EQ(store_.events(), 2U);
}

TEST_F(JournalRoute, EndsWhenTheServerStops) {
  RawClient sender = client();
  sender.send(chunked_post("/upload") + chunk(journal_of(0, 1)));
  ASSERT_TRUE(stores_journal(store_, 1));
  server().begin_shutdown();
  EXPECT_EQ(sender.read_response().status, 503);
}

TEST_F(JournalRoute, EntriesThatAreTooOldOrTooLongBlockNoOthers) {
  config_.retention.all = 24h;
  config_.ingest.max_line_bytes = 1000;
  const RawResponse answer =
      ask_post("/upload", "__REALTIME_TIMESTAMP=1000000000000000\n\n" +
                              journal_of(0, 1, std::string(5000, 'x')) + journal_of(1, 1));
  EXPECT_EQ(answer.status, 202);
  EXPECT_THAT(answer.body, ::testing::StartsWith("OK. Not stored: 2"));
  EXPECT_EQ(store_.events(), 1U);
}

TEST_F(JournalRoute, MeetsOtherAndPackedBodies) {
  config_.ingest.max_body_bytes = 2'000'000;
  const std::string packed = "Content-Encoding: gzip\r\n";
  EXPECT_EQ(ask_post("/upload", "some text\n").status, 400);
  EXPECT_EQ(ask_post("/upload", journal_of(0, 1), "Content-Type: text/plain\r\n").status, 415);
  EXPECT_EQ(ask_post("/upload", journal_of(0, 1), "Content-Encoding: xz\r\n").status, 415);
  EXPECT_EQ(ask_post("/upload", gzip(std::string(2'000'001, '\n')), packed).status, 413);
  EXPECT_EQ(store_.events(), 0U);
  EXPECT_EQ(ask_post("/upload", gzip(journal_of(0, 150, std::string(10'000, 'x'))), packed).status,
            202);
  EXPECT_EQ(store_.events(), 150U);
}

TEST_F(JournalRoute, LeavesAnElasticsearchIndexOfItsNameAlone) {
  EXPECT_EQ(ask(post("/upload", "{}").replace(0, 4, "PUT")).status, 200);
}

using JournalKeys = KeysTest;

TEST_F(JournalKeys, OneThatMayNotIsRefusedAndOneThatIsRevokedEndsItsUpload) {
  EXPECT_THAT(ask_post("/upload", journal_of(0, 1)).body, ::testing::HasSubstr("lynxdb:KEY@HOST"));
  const std::string bound = make_key("bound", R"("scope":"ingest","sources":["web"])");
  EXPECT_EQ(call(bound, "POST", "/upload", journal_of(0, 1)).status, 403);
  const std::string key = make_key("host", R"("scope":"ingest")");
  RawClient sender = client();
  sender.send(chunked_post("/upload", bearer(key)) + chunk(journal_of(0, 1)));
  ASSERT_TRUE(stores_journal(store_, 1));
  ASSERT_EQ(revoke(key).status, 204);
  EXPECT_EQ(sender.ask(chunk(journal_of(1, 1)) + chunk("")).status, 401);
  EXPECT_EQ(std::ranges::count(store_.values("_source"), "journal"), 1);
}

TEST_F(JournalKeys, AResumedNodeHoldsAnUploadUntilItKnowsItsKey) {
  restart_in_cluster();
  const std::string key = make_key("host", R"("scope":"ingest")");
  RawClient sender = client();
  sender.send(chunked_post("/upload", bearer(key)));
  int entries = 0;
  sender.send(chunk(journal_of(entries++, 1)));
  for (const std::string& revoked : {std::string(), key}) {
    ASSERT_TRUE(stores_journal(store_, entries));
    resume_after_pause();
    sender.send(chunk(journal_of(entries, 1)));
    std::this_thread::sleep_for(700ms);
    EXPECT_EQ(std::ranges::count(store_.values("_source"), "journal"), entries++);
    catch_up(revoked);
  }
  EXPECT_EQ(sender.read_response().status, 401);
  EXPECT_EQ(std::ranges::count(store_.values("_source"), "journal"), 2);
}

}  // namespace
}  // namespace lynxdb::server::testing
