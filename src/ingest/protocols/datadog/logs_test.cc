// What Datadog's agent and clients send becomes events with their tags as fields.
#include "ingest/protocols/datadog/logs.h"

#include "ingest/protocols/storing_testing.h"

namespace lynxdb::protocols::datadog {
namespace {

class DatadogLogs : public StoringTest {
 protected:
  Result<> send(std::string_view body, const Shared& shared = {}) {
    ingest::Records records(ingester_.limits());
    TRY(read_logs(body, shared, records));
    EXPECT_EQ(accepted_json(store(records)), "{}");
    return {};
  }
};

TEST_F(DatadogLogs, OfTheAgentHaveLabelsTimeAndTags) {
  ASSERT_TRUE(send(R"([{"message":"paid user=amy","status":"warn","timestamp":1768472000123,
      "hostname":"web-1","service":"shop","ddsource":"java",
      "ddtags":"env:prod,team:b,canary,team:a,image:nginx:1.25,env:prod,source:x,,"}])"));
  expect("_raw", {"paid user=amy"});
  expect("user", {"amy"});
  expect("severity", {"warn"});
  expect("host", {"web-1"});
  expect("_source", {"shop"});
  expect("service", {"shop"});
  expect("ddsource", {"java"});
  expect("env", {"prod"});
  expect("image", {"nginx:1.25"});
  expect("tags", {"canary"});
  EXPECT_THAT(sink_.values("team").front(), ::testing::MatchesRegex(".*a.*b.*"));
  EXPECT_THAT(times(), ::testing::ElementsAre(1768472000123000000));
}

TEST_F(DatadogLogs, WhatTheMessageSaysOfItselfIsKept) {
  ASSERT_TRUE(send(R"([{"message":"GET status=503","status":"info"},
                       {"message":"{\"severity\":\"ERROR\"}","status":"info"},
                       {"message":"order","status":"shipped"}])"));
  expect("status", {"503", "", "shipped"});
  expect("severity", {"info", "ERROR", ""});
}

TEST_F(DatadogLogs, TheStatusHidesNoLevelAndIsNeverLost) {
  ASSERT_TRUE(send(R"([{"message":"{\"levelname\":\"ERROR\"}","status":"info"},
                       {"message":"{\"log\":{\"level\":\"error\"}}","status":"info"},
                       {"message":"n=1 severity=ERROR","status":"info"},
                       {"message":"{\"cve\":{\"severity\":9}}","status":"error"},
                       {"message":"down","status":"emerg"}])"));
  expect("severity", {"", "", "ERROR", "error", "emerg"});
  expect("ddstatus", {"info", "info", "info", "", ""});
}

TEST_F(DatadogLogs, RepeatedTagsOfTheRequestAreReadOnce) {
  std::string tags;
  for (int i = 0; i < 999; ++i) tags += "host:" + std::to_string(i) + ",";
  tags += "env:prod";
  ASSERT_TRUE(send(R"({"message":"a","ddtags":"team:a"})", {.ddtags = tags}));
  expect("host", {"0"});
  expect("env", {"prod"});
}

TEST_F(DatadogLogs, AttributesWinOverTagsAndTheLogOverItsRequest) {
  ASSERT_TRUE(send(R"({"message":"a","env":"own","http":{"code":200},"hostname":"h"}
                      {"message":"b","ddtags":"service:tagged"})",
                   {.ddtags = "env:all,host:tag", .ddsource = "go", .time_ns = kNow - 5}));
  expect("env", {"own", "all"});
  expect("ddtags.env", {"all", ""});
  expect("http.code", {"200", ""});
  expect("host", {"h", "tag"});
  expect("_source", {"go", "tagged"});
  EXPECT_THAT(times(), ::testing::Each(kNow - 5));
}

TEST_F(DatadogLogs, OverriddenHostAndSourceTagsAreKept) {
  ASSERT_TRUE(send(R"([{"message":"a","hostname":"h","ddsource":"go","ddtags":"host:t,source:s"},
                       {"message":"b","hostname":"t","ddsource":"s","ddtags":"host:t,source:s"},
                       {"message":"c","ddtags":"host:t,host:u,host:t,host:v,host:u,source:s"}])"));
  expect("host", {"h", "t", "t"});
  expect("ddtags.host", {"t", "", R"(["u","v"])"});
  expect("ddsource", {"go", "s", "s"});
  expect("ddtags.ddsource", {"s", "", ""});
}

TEST_F(DatadogLogs, MessagesMayBeObjectsOrAbsent) {
  ASSERT_TRUE(send(R"([{"message":{"message":"cold","lambda":{"arn":"a"}}},
                       {"message":{"n":1}}, {"n":2,"service":"s"}])"));
  expect("_raw", {"cold", R"({"n":1})", R"({"n":2})"});
  expect("lambda.arn", {"a", "", ""});
  expect("n", {"", "1", "2"});
}

TEST_F(DatadogLogs, TheAgentsTestStoresNothing) {
  for (const std::string_view body : {"{}", "[]", "[{ }]", ""}) EXPECT_TRUE(send(body)) << body;
  EXPECT_EQ(sink_.events(), 0U);
}

TEST_F(DatadogLogs, ErrorsSayWhere) {
  EXPECT_EQ(send(R"([{"message":"a"},5])").error().message, "log 1 is not a JSON object");
  EXPECT_EQ(send(R"([{"message":a}])").error().message, "invalid JSON at byte 12");
  EXPECT_EQ(send(R"([{"message":"a"})").error().message, "the body ends in the middle of its JSON");
}

TEST_F(DatadogLogs, TextHasOneInEachLine) {
  ingest::Records records(ingester_.limits());
  read_text_logs("one\r\n\ntwo", {.ddtags = "env:prod"}, records);
  store(records);
  expect("_raw", {"one", "two"});
  expect("env", {"prod", "prod"});
}

}  // namespace
}  // namespace lynxdb::protocols::datadog
