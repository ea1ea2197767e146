// The doors of OTLP and Loki over HTTP answer so that their clients wait, repeat or give up as they
// should.
#include <snappy.h>

#include "ingest/protocols/records_testing.h"
#include "server/http/compression.h"
#include "server/testing/keys_fixture.h"

namespace lynxdb::server::testing {
namespace {

// One encoding of one door.
struct PushDoor {
  std::string name;
  std::string path;
  std::string type;
  int stored_status = 0;
  std::string stored_body;
  std::string (*request)(const std::string& line, std::int64_t first_ns);  // Of two events.

  friend void PrintTo(const PushDoor& door, std::ostream* out) { *out << door.name; }
};

std::string otlp_json_of(const std::string& line, std::int64_t first_ns) {
  const auto record = [&](std::int64_t ns) {
    return R"({"timeUnixNano":")" + std::to_string(ns) + R"(","body":{"stringValue":")" + line +
           "\"}}";
  };
  return R"({"resourceLogs":[{"scopeLogs":[{"logRecords":[)" + record(first_ns) + "," +
         record(kNow) + "]}]}]}";
}

std::string otlp_protobuf_of(const std::string& line, std::int64_t first_ns) {
  using protocols::testing::pb_bytes;
  const auto record = [&](std::int64_t ns) {
    return pb_bytes(2, protocols::testing::pb_fixed64(1, static_cast<std::uint64_t>(ns)) +
                           pb_bytes(5, pb_bytes(1, line)));
  };
  return pb_bytes(1, pb_bytes(2, record(first_ns) + record(kNow)));
}

std::string loki_json_of(const std::string& line, std::int64_t first_ns) {
  const auto entry = [&](std::int64_t ns) {
    return "[\"" + std::to_string(ns) + "\",\"" + line + "\"]";
  };
  return R"({"streams":[{"stream":{"job":"web"},"values":[)" + entry(first_ns) + "," + entry(kNow) +
         "]}]}";
}

std::string loki_protobuf_of(const std::string& line, std::int64_t first_ns) {
  using protocols::testing::pb_bytes;
  const auto entry = [&](std::int64_t ns) {
    return pb_bytes(
        2, pb_bytes(1, protocols::testing::pb_varint(1, ns / 1'000'000'000)) + pb_bytes(2, line));
  };
  const std::string push =
      pb_bytes(1, pb_bytes(1, R"({job="web"})") + entry(first_ns) + entry(kNow));
  std::string packed;
  snappy::Compress(push.data(), push.size(), &packed);
  return packed;
}

constexpr std::int64_t kSecondAgo = kNow - 1'000'000'000;

template <typename Fixture>
class PushDoorFixture : public Fixture, public ::testing::WithParamInterface<PushDoor> {
 protected:
  static const PushDoor& door() { return GetParam(); }
  static std::string two_events(const std::string& line = "paid") {
    return door().request(line, kSecondAgo);
  }
  RawResponse push(std::string_view body, const std::string& headers = "") {
    return this->ask_post(door().path, body, "Content-Type: " + door().type + "\r\n" + headers);
  }
  // In the words of the protocol, not in the API's envelope.
  static void expect_refusal(const RawResponse& response, int status) {
    EXPECT_EQ(response.status, status) << response.body;
    EXPECT_EQ(response.header("Content-Type"),
              door().stored_status == 204 ? kPlainText : door().type);
    EXPECT_FALSE(response.body.empty());
    EXPECT_EQ(response.header("Retry-After").empty(), status != 429 && status != 503);
  }
};
using PushDoorTest = PushDoorFixture<ApiTest>;
using PushDoorKeysTest = PushDoorFixture<KeysTest>;

TEST_P(PushDoorTest, StoresARepeatedRequestOnceWhetherItIsPackedOrNot) {
  const RawResponse response = push(two_events());
  EXPECT_EQ(response.status, door().stored_status);
  EXPECT_EQ(response.body, door().stored_body);
  EXPECT_EQ(push(gzip(two_events()), "Content-Encoding: gzip\r\n").status, door().stored_status);
  EXPECT_EQ(rows("| stats count by _raw"), "{\"_raw\":\"paid\",\"count\":2}\n");
  EXPECT_EQ(push(two_events(), "X-Index: other\r\n").status, door().stored_status);
  EXPECT_EQ(store_.events(), 4U);
}

TEST_P(PushDoorTest, TakesAnEmptyRequestAndNothingOfHalfAOne) {
  EXPECT_EQ(push("").status, door().stored_status);
  const std::string whole = two_events();
  expect_refusal(push(whole.substr(0, whole.size() - 3)), 400);
  expect_refusal(push(gzip(whole).substr(0, 20), "Content-Encoding: gzip\r\n"), 400);
  EXPECT_EQ(store_.events(), 0U);
}

TEST_P(PushDoorTest, RefusesWhatIsTooLargeBeforeOrAfterUnpacking) {
  config_.ingest.max_body_bytes = 4096;
  const std::string large = two_events(std::string(5000, 'x'));
  expect_refusal(push(large), 413);
  expect_refusal(push(gzip(large), "Content-Encoding: gzip\r\n"), 413);
}

TEST_P(PushDoorTest, AsksForTheRequestAgainWhileItCannotBeStored) {
  for (const auto& [code, status] : {std::pair(ErrorCode::kOverloaded, 429),
                                     {ErrorCode::kUnavailable, 503},
                                     {ErrorCode::kIo, 503}}) {
    store_.fail_appends(Error{code, "not now"});
    expect_refusal(push(two_events()), status);
  }
  store_.fail_appends(std::nullopt);
  EXPECT_EQ(push(two_events()).status, door().stored_status);
  server().begin_shutdown();
  expect_refusal(push(two_events()), 503);
  EXPECT_EQ(store_.events(), 2U);
}

TEST_P(PushDoorTest, TellsOfAnExpiredEventAndStoresTheOther) {
  config_.retention.all = std::chrono::hours(1);
  const RawResponse response = push(door().request("paid", kNow - 7200'000'000'000));
  const bool is_loki = door().stored_status == 204;
  EXPECT_EQ(response.status, is_loki ? 400 : 200);
  EXPECT_THAT(response.body, ::testing::HasSubstr(is_loki ? "1 of 2 entries" : "log record 1: "));
  EXPECT_EQ(store_.events(), 1U);
}

TEST_P(PushDoorKeysTest, WantsAKeyThatMayWriteThere) {
  expect_refusal(push(two_events()), 401);
  expect_refusal(push(two_events(), bearer(make_key("reader", R"("scope":"query")"))), 403);
  const std::string key = make_key("shop", R"("scope":"ingest","indexes":["shop"])");
  expect_refusal(push(two_events(), bearer(key)), 403);
  EXPECT_EQ(push(two_events(), bearer(key) + "X-Index: shop\r\n").status, door().stored_status);
}

auto push_doors() {
  const std::string json = "application/json";
  const std::string protobuf = "application/x-protobuf";
  return ::testing::Values(
      PushDoor{"OtlpJson", "/v1/logs", json, 200, "{}", otlp_json_of},
      PushDoor{"OtlpProtobuf", "/otlp/v1/logs", protobuf, 200, "", otlp_protobuf_of},
      PushDoor{"LokiJson", "/loki/api/v1/push", json, 204, "", loki_json_of},
      PushDoor{"LokiProtobuf", "/loki/api/v1/push", protobuf, 204, "", loki_protobuf_of});
}
INSTANTIATE_TEST_SUITE_P(All, PushDoorTest, push_doors(), ::testing::PrintToStringParamName());
INSTANTIATE_TEST_SUITE_P(All, PushDoorKeysTest, push_doors(), ::testing::PrintToStringParamName());

using OtlpHttpTest = ApiTest;

TEST_F(OtlpHttpTest, StoresRecordsOfOneInstantEachTimeTheyCome) {
  for (int i = 0; i < 2; ++i)
    EXPECT_EQ(ask_post("/api/v1/otlp/v1/logs", otlp_json_of("tick", kNow)).status, 200);
  EXPECT_EQ(store_.events(), 4U);
}

// As JSON they would be 30 MB, more than all events of this request may have.
TEST_F(OtlpHttpTest, RefusesARecordWithHugeAttributesAlone) {
  using protocols::testing::pb_bytes;
  config_.ingest.max_body_bytes = 6U << 20U;
  config_.ingest.max_line_bytes = 1000;
  const auto attribute = [](const std::string& key, const std::string& value) {
    return pb_bytes(6, pb_bytes(1, key) + pb_bytes(2, pb_bytes(1, value)));
  };
  const std::string records =
      pb_bytes(2, attribute("dump", std::string(5'000'000, '\x01')) + attribute("user", "ann")) +
      pb_bytes(2, attribute("user", "bo"));
  const auto answer = ask_post("/v1/logs", pb_bytes(1, pb_bytes(2, records)),
                               "Content-Type: application/x-protobuf\r\n");
  EXPECT_EQ(answer.status, 200);
  // A partial success that rejects one record.
  EXPECT_THAT(answer.body, ::testing::AllOf(::testing::HasSubstr("\x08\x01\x12"),
                                            ::testing::HasSubstr("log record 1: ")));
  EXPECT_THAT(store_.values("user"), ::testing::ElementsAre("bo"));
}

TEST_F(OtlpHttpTest, HasNoRouteForTracesAndMetrics) {
  EXPECT_EQ(ask_post("/v1/traces", "{}").status, 404);
  EXPECT_EQ(ask_post("/otlp/v1/metrics", "{}").status, 404);
}

using LokiHttpTest = ApiTest;

TEST_F(LokiHttpTest, KeepsTheSamePushOfTwoTenants) {
  for (const std::string tenant : {"a", "b", "a"})
    EXPECT_EQ(ask_post("/loki/api/v1/push", loki_protobuf_of("paid", kSecondAgo),
                       "Content-Encoding: snappy\r\nX-Scope-OrgID: " + tenant + "\r\n")
                  .status,
              204);
  EXPECT_THAT(store_.values("tenant"), ::testing::ElementsAre("a", "a", "b", "b"));
}

TEST_F(LokiHttpTest, AsksForNanosecondsWhenATimeHasAnotherUnit) {
  config_.retention.all = std::chrono::hours(1);
  const auto answer = [&](std::int64_t time) {
    const RawResponse response = ask_post("/loki/api/v1/push", loki_json_of("paid", time),
                                          "Content-Type: application/json\r\n");
    EXPECT_EQ(response.status, 400);
    return response.body;
  };
  for (const std::int64_t unit_ns : {1'000, 1'000'000, 1'000'000'000})
    EXPECT_THAT(answer(kNow / unit_ns), ::testing::HasSubstr("must be in nanoseconds"));
  EXPECT_THAT(answer(kNow - 7200'000'000'000), ::testing::HasSubstr("raise `retention`"));
}

TEST_F(LokiHttpTest, KeepsLabelsThatAreNamedLikeBuiltInFields) {
  const std::string push = R"({"streams":[{"stream":{"_index":"a","_timestamp":"b"},"values":)"
                           R"([["0","x"]]},{"stream":{"source":"c"},"values":[["0","y"]]}]})";
  EXPECT_EQ(ask_post("/loki/api/v1/push", push, "Content-Type: application/json\r\n").status, 204);
  EXPECT_THAT(store_.values("label._index"), ::testing::ElementsAre("a", ""));
  EXPECT_THAT(store_.values("label._timestamp"), ::testing::ElementsAre("b", ""));
  EXPECT_THAT(store_.values("_source"), ::testing::ElementsAre("loki", "c"));
}

TEST_F(LokiHttpTest, TakesDeflateAndGivesUpOtherEncodingsWith400) {
  const auto status = [&](std::string_view body, const std::string& encoding) {
    return ask_post("/loki/api/v1/push", body,
                    "Content-Type: application/json; charset=utf-8\r\nContent-Encoding: " +
                        encoding + "\r\n")
        .status;
  };
  const std::string packed = gzip(loki_json_of("paid", kSecondAgo));
  EXPECT_EQ(status(packed.substr(10, packed.size() - 18), "deflate"), 204);
  EXPECT_EQ(status(packed, "br"), 400);
  EXPECT_EQ(store_.events(), 2U);
}

TEST_F(LokiHttpTest, IsReadyUntilItShutsDown) {
  config_.auth.enabled = true;
  EXPECT_EQ(ask_get("/ready").body, "ready\n");
  server().begin_shutdown();
  EXPECT_EQ(ask_get("/ready").status, 503);
}

}  // namespace
}  // namespace lynxdb::server::testing
