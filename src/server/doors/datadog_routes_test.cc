// Datadog's agent drops what gets 400, 401, 403 or 413, and sends all else again.
#include <zstd.h>

#include "server/http/compression.h"
#include "server/testing/keys_fixture.h"

namespace lynxdb::server::testing {
namespace {

const std::string kDatadogLog = R"([{"message":"paid","status":"error","service":"shop"}])";

std::string zstd_of(std::string_view text) {
  std::string packed(::ZSTD_compressBound(text.size()), '\0');
  packed.resize(::ZSTD_compress(packed.data(), packed.size(), text.data(), text.size(), 3));
  return packed;
}

class DatadogRoutes : public ApiTest {
 protected:
  int status(std::string_view body, const std::string& encoding = "") {
    return ask_post("/api/v2/logs", body, "Content-Encoding: " + encoding + "\r\n").status;
  }
};

TEST_F(DatadogRoutes, StoreLogsWithWhatTheRequestSays) {
  const RawResponse stored = ask_post("/api/v2/logs?ddtags=env%3Aprod", kDatadogLog,
                                      "dd-message-timestamp: 1768472000000\r\n");
  EXPECT_EQ(stored.status, 202);
  EXPECT_EQ(stored.body, "{}");
  EXPECT_EQ(rows("| table _time, _level, _source, env"),
            R"({"_time":"2026-01-15T10:13:20Z","_level":"error","_source":"shop","env":"prod"})"
            "\n");
  EXPECT_EQ(ask_post("/v1/input", "a\nb", "Content-Type: text/plain\r\n").status, 202);
  EXPECT_EQ(store_.events(), 3U);
}

TEST_F(DatadogRoutes, StoreARetryOnceIfItsTimesAreDistinctive) {
  const std::string two_times = R"([{"message":"a","timestamp":1768472000001},
                                    {"message":"b","timestamp":1768472000002}])";
  for (int attempt = 0; attempt < 2; ++attempt) {
    EXPECT_EQ(status(two_times), 202);
    EXPECT_EQ(status(R"({"message":"c","timestamp":1768472000001})"), 202);
    EXPECT_EQ(ask_post("/api/v2/logs?hostname=other", two_times).status, 202);
  }
  EXPECT_THAT(store_.values("_raw"), ::testing::UnorderedElementsAre("a", "b", "a", "b", "c", "c"));
}

TEST_F(DatadogRoutes, MeetHalfEmptyPackedAndLargeBodies) {
  config_.ingest.max_body_bytes = 100'000;
  EXPECT_EQ(status("{}"), 202);
  EXPECT_EQ(status(""), 202);
  EXPECT_EQ(status(kDatadogLog + kDatadogLog.substr(0, 20)), 400);
  EXPECT_EQ(status(std::string(100'001, ' ')), 413);
  EXPECT_EQ(status(zstd_of(std::string(100'001, ' ')), "zstd"), 413);
  EXPECT_EQ(status(zstd_of(std::string(100'000, ' ')), "zstd"), 202);
  EXPECT_EQ(status(kDatadogLog, "br"), 415);
  const std::string packed = zstd_of(kDatadogLog);
  for (std::size_t cut = 0; cut < packed.size(); ++cut)
    EXPECT_EQ(status(packed.substr(0, cut), "zstd"), 400) << cut;
  EXPECT_EQ(store_.events(), 0U);
  EXPECT_EQ(status(packed + packed, "zstd"), 202);
  EXPECT_EQ(status(gzip(kDatadogLog), "gzip"), 202);
  EXPECT_EQ(store_.events(), 3U);
}

TEST_F(DatadogRoutes, ARejectedLogIsAnErrorAndTheOthersAreStored) {
  config_.retention.all = std::chrono::hours(24);
  const std::string logs = R"([{"message":"new"},{"message":"old","timestamp":1000000000000}])";
  const RawResponse told = ask_post("/api/v2/logs", logs);
  EXPECT_EQ(told.status, 400);
  EXPECT_THAT(told.body, ::testing::HasSubstr("not stored: 1, stored: 1; the first is number 1"));
  // It would send them again for ever.
  EXPECT_EQ(ask_post("/api/v2/logs", logs, "User-Agent: Fluent-Bit\r\n").status, 202);
  EXPECT_THAT(store_.values("_raw"), ::testing::ElementsAre("new", "new"));
}

TEST_F(DatadogRoutes, WhatShouldComeAgainIsToldWhen) {
  store_.fail_appends(Error{ErrorCode::kOverloaded, "not now"});
  const RawResponse busy = ask_post("/api/v2/logs", kDatadogLog);
  EXPECT_EQ(busy.header("Retry-After"), "1");
  EXPECT_EQ(busy.body,
            R"({"errors":[{"status":"429","title":"Too Many Requests","detail":"not now"}]})");
  store_.fail_appends(Error{ErrorCode::kIo, "broken"});
  EXPECT_EQ(status(kDatadogLog), 503);
}

using DatadogKeys = KeysTest;

TEST_F(DatadogKeys, ComeInTheirOwnHeader) {
  const std::pair<std::string, int> kRefused[] = {
      {"", 401}, {"wrong", 403}, {make_key("reader", R"("scope":"query")"), 403}};
  for (const auto& [key, status] : kRefused) {
    EXPECT_EQ(ask_post("/api/v2/logs", kDatadogLog, "DD-API-KEY: " + key + "\r\n").status, status);
    EXPECT_EQ(ask_get("/api/v1/validate", "DD-API-KEY: " + key + "\r\n").status, status);
  }
  const std::string header =
      "DD-API-KEY: " + make_key("agent", R"("scope":"ingest","sources":["shop"])") + "\r\n";
  EXPECT_EQ(ask_get("/api/v1/validate", header).body, R"({"valid":true})");
  EXPECT_EQ(ask_post("/api/v2/logs", kDatadogLog, header).status, 202);
  EXPECT_EQ(ask_post("/api/v2/logs", R"({"message":"a","service":"bank"})", header).status, 403);
}

}  // namespace
}  // namespace lynxdb::server::testing
