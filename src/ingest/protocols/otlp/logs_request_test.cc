// A log record has the same fields from JSON, from protobuf and from a file; what is broken is
// told, and what is unknown is ignored.
#include "ingest/protocols/otlp/logs_request.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <bit>

#include "data/input/otlp_records.h"
#include "ingest/protocols/otlp/answers.h"
#include "ingest/protocols/records_testing.h"

namespace lynxdb::protocols::otlp {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;
using ::testing::Not;
using testing::pb_bytes;
using testing::pb_fixed32;
using testing::pb_fixed64;
using testing::pb_varint;
using ::testing::StartsWith;

std::vector<std::vector<std::string>> events(std::string_view body, Encoding encoding) {
  ingest::Records records({});
  const Result<LogsRequest> read = read_logs(body, encoding, records);
  if (!read.has_value()) return {{"error: " + read.error().message}};
  return testing::events_of(records);
}

std::string json_request(const std::string& records) {
  return R"({"resourceLogs":[{"scopeLogs":[{"logRecords":[)" + records + "]}]}]}";
}
std::vector<std::string> json_event(const std::string& record) {
  return events(json_request(record), Encoding::kJson).at(0);
}
std::vector<std::string> protobuf_event(const std::string& record) {
  return events(pb_bytes(1, pb_bytes(2, pb_bytes(2, record))), Encoding::kProtobuf).at(0);
}
std::string pair(std::uint32_t number, std::string_view key, const std::string& any) {
  return pb_bytes(number, pb_bytes(1, key) + pb_bytes(2, any));
}

constexpr std::string_view kResourceLogs = R"({
  "scopeLogs":[{"logRecords":[{
    "timeUnixNano":"1772618400000000001","observedTimeUnixNano":"1772618400100000000",
    "severityNumber":17,"severityText":"Error","body":{"stringValue":"card \"declined\""},
    "traceId":"5b8efff798038103d269b633813fc60c","spanId":"eee19b7ec3c1b174","flags":1,
    "eventName":"pay","droppedAttributesCount":2,
    "attributes":[{"key":"n","value":{"intValue":"-5"}},{"key":"f","value":{"doubleValue":1.5}},
      {"key":"b","value":{"bytesValue":"AP8="}},{"key":"none","value":{}},
      {"key":"l","value":{"arrayValue":{"values":[{"boolValue":true},{"stringValue":"x"}]}}},
      {"key":"m","value":{"kvlistValue":{"values":[{"key":"k","value":{"intValue":7}}]}}}]}],
    "scope":{"name":"lib","version":"1.2","attributes":[{"key":"s","value":{"boolValue":false}}]}}],
  "resource":{"attributes":[{"key":"service.name","value":{"stringValue":"shop"}},
                            {"key":"host.name","value":{"stringValue":"web-1"}}]}})";

std::string whole_json() { return R"({"resourceLogs":[)" + std::string(kResourceLogs) + "]}"; }

// The same; here, too, resource and scope come behind their records.
std::string whole_protobuf() {
  const std::string record =
      pb_fixed64(1, 1772618400000000001) + pb_fixed64(11, 1772618400100000000) + pb_varint(2, 17) +
      pb_bytes(3, "Error") + pb_bytes(5, pb_bytes(1, "card \"declined\"")) +
      pb_bytes(9, "\x5b\x8e\xff\xf7\x98\x03\x81\x03\xd2\x69\xb6\x33\x81\x3f\xc6\x0c") +
      pb_bytes(10, "\xee\xe1\x9b\x7e\xc3\xc1\xb1\x74") + pb_fixed32(8, 1) + pb_bytes(12, "pay") +
      pb_varint(7, 2) + pair(6, "n", pb_varint(3, -5)) +
      pair(6, "f", pb_fixed64(4, std::bit_cast<std::uint64_t>(1.5))) +
      pair(6, "b", pb_bytes(7, std::string("\0\xff", 2))) + pair(6, "none", "") +
      pair(6, "l", pb_bytes(5, pb_bytes(1, pb_varint(2, 1)) + pb_bytes(1, pb_bytes(1, "x")))) +
      pair(6, "m", pb_bytes(6, pair(1, "k", pb_varint(3, 7))));
  const std::string scope = pb_bytes(1, "lib") + pb_bytes(2, "1.2") + pair(3, "s", pb_varint(2, 0));
  const std::string resource =
      pair(1, "service.name", pb_bytes(1, "shop")) + pair(1, "host.name", pb_bytes(1, "web-1"));
  return pb_bytes(1, pb_bytes(2, pb_bytes(2, record) + pb_bytes(1, scope)) + pb_bytes(1, resource));
}

TEST(OtlpLogs, BodyServiceAndHostBecomeTheBuiltInFields) {
  EXPECT_THAT(events(whole_json(), Encoding::kJson),
              ElementsAre(IsSupersetOf({"_raw=card \"declined\"", "_source=shop", "host=web-1",
                                        "_time=2026-03-04T10:00:00.000000001Z", "n=-5", "m.k=7"})));
}

TEST(OtlpLogs, ProtobufGivesWhatJsonGives) {
  EXPECT_EQ(events(whole_protobuf(), Encoding::kProtobuf), events(whole_json(), Encoding::kJson));
}

TEST(OtlpLogs, TheFieldsOfAFileAreThereWithTheSameNames) {
  std::string line;
  input::append_log_records(kResourceLogs, 1U << 20U, line);
  line.pop_back();
  const ingest::Document document{.json = line};
  std::vector<std::string> of_file =
      testing::fields_of(ingest::parse_documents({&document, 1}, {}).batch);
  std::erase_if(of_file, [](const std::string& field) {
    return field.starts_with("body=") || (field.starts_with('_') && !field.starts_with("_time="));
  });
  ASSERT_GE(of_file.size(), 18U);
  EXPECT_THAT(events(whole_json(), Encoding::kJson).at(0), IsSupersetOf(of_file));
}

TEST(OtlpLogs, JsonIsReadAsClientsWriteIt) {
  EXPECT_THAT(
      json_event(R"({"time_unix_nano":0,"observed_time_unix_nano":1772618400000000000,"new":1,
        "severity_number":"SEVERITY_NUMBER_WARN2","traceId":"AB12","spanId":"0000","eventName":null,
        "body":{"string_value":"hi","newValue":1}})"),
      AllOf(IsSupersetOf({"_time=2026-03-04T10:00:00Z", "severity_number=14", "trace_id=ab12",
                          "_raw=hi", "_source=otlp"}),
            Not(Contains(StartsWith("span_id"))), Not(Contains("new=1"))));
}

TEST(OtlpLogs, ABodyThatIsNoStringIsItsJson) {
  EXPECT_THAT(protobuf_event(pb_bytes(5, pb_bytes(6, pair(1, "user", pb_bytes(1, "ann"))))),
              IsSupersetOf({R"(_raw={"user":"ann"})", "user=ann"}));
  EXPECT_THAT(protobuf_event(pb_bytes(5, pb_varint(3, 7))), Contains("_raw=7"));
  EXPECT_THAT(protobuf_event(pb_bytes(12, "click")), Contains("_raw=click"));
  EXPECT_THAT(protobuf_event(pair(6, "only", pb_varint(3, 1))), Contains("only=1"));
}

TEST(OtlpLogs, AnAttributeOfTheRecordWinsOverThatOfItsResource) {
  const std::string request =
      pb_bytes(1, pb_bytes(1, pair(1, "env", pb_bytes(1, "all"))) +
                      pb_bytes(2, pb_bytes(2, pair(6, "env", pb_bytes(1, "own")))));
  EXPECT_THAT(events(request, Encoding::kProtobuf), ElementsAre(Contains("env=own")));
  EXPECT_THAT(events(request, Encoding::kProtobuf), ElementsAre(Contains("otel.resource.env=all")));
}

TEST(OtlpLogs, OverriddenAttributesOfScopeAndResourceKeepTheirValues) {
  const std::string resource = pair(1, "a", pb_bytes(1, "first")) + pair(1, "a", pb_bytes(1, "r"));
  const std::string scope = pair(3, "a", pb_bytes(1, "s")) + pair(3, "b", pb_bytes(1, "s"));
  const std::string record = pb_bytes(2, pair(6, "b", pb_bytes(1, "own")));
  const std::string request = pb_bytes(
      1, pb_bytes(1, resource) + pb_bytes(2, pb_bytes(1, scope) + record) + pb_bytes(2, record));
  EXPECT_THAT(
      events(request, Encoding::kProtobuf),
      ElementsAre(IsSupersetOf({"a=s", "otel.resource.a=r", "b=own", "otel.scope.attributes.b=s"}),
                  Not(Contains(StartsWith("otel.")))));
}

TEST(OtlpLogs, AnAttributeOfTheResourceIsNotCopiedIfTheRecordRepeatsIt) {
  const std::string request =
      pb_bytes(1, pb_bytes(1, pair(1, "env", pb_bytes(1, "all"))) +
                      pb_bytes(2, pb_bytes(2, pair(6, "env", pb_bytes(1, "all")))));
  EXPECT_THAT(events(request, Encoding::kProtobuf),
              ElementsAre(::testing::Not(Contains(StartsWith("otel.")))));
}

TEST(OtlpLogs, TheSeverityIsTheLevelWhateverTheBodySays) {
  const std::string body = pb_bytes(5, pb_bytes(1, "ERROR budget is fine"));
  EXPECT_THAT(protobuf_event(body + pb_bytes(3, "INFO")), Contains("level=info"));
  EXPECT_THAT(protobuf_event(body + pb_varint(2, 16)), Contains("level=warn"));
  EXPECT_THAT(protobuf_event(body), Contains("level=ERROR"));
}

TEST(OtlpLogs, AttributesWithTheNamesOfBuiltInFieldsAreKept) {
  const std::string record =
      pair(6, "host", pb_bytes(1, "db")) + pair(6, "source", pb_bytes(1, "cache"));
  EXPECT_THAT(protobuf_event(record), IsSupersetOf({"host=db", "attributes.source=cache"}));
  const std::string resource = pb_bytes(1, pair(1, "host.name", pb_bytes(1, "web")));
  EXPECT_THAT(events(pb_bytes(1, resource + pb_bytes(2, pb_bytes(2, record))), Encoding::kProtobuf),
              ElementsAre(IsSupersetOf({"host=web", "attributes.host=db"})));
}

TEST(OtlpLogs, UnknownFieldsOfProtobufAreSkipped) {
  EXPECT_THAT(protobuf_event(pb_varint(99, 1) + pb_varint(5, 1) +
                             pb_bytes(5, pb_varint(8, 3) + pb_bytes(1, "hi"))),
              Contains("_raw=hi"));
}

TEST(OtlpLogs, ValuesNestedWithoutEndStayEncoded) {
  std::string any = pb_bytes(1, "x");
  for (int level = 0; level < 2000; ++level) any = pb_bytes(5, pb_bytes(1, any));
  EXPECT_THAT(protobuf_event(pb_bytes(5, any)),
              Contains(StartsWith("_raw=" + std::string(input::kOtlpLevelsMax, '[') + '"')));
  EXPECT_THAT(json_event(R"({"body":)" + std::string(100'000, '[')),
              ElementsAre(StartsWith("error: invalid JSON at byte")));
}

TEST(OtlpLogs, ARecordThatCannotBeIsRefusedAlone) {
  EXPECT_THAT(
      events(json_request(R"({"timeUnixNano":"noon"},{"timeUnixNano":"18000000000000000000"},
                             {"body":{"stringValue":"ok"}})"),
             Encoding::kJson),
      ElementsAre(ElementsAre(HasSubstr("timeUnixNano")), ElementsAre(HasSubstr("2262")),
                  Contains("_raw=ok")));
}

TEST(OtlpLogs, ARequestThatIsCutAnywhereIsAnError) {
  for (const Encoding encoding : {Encoding::kJson, Encoding::kProtobuf}) {
    const std::string whole = encoding == Encoding::kJson ? whole_json() : whole_protobuf();
    for (std::size_t size = 1; size < whole.size(); ++size)
      ASSERT_THAT(events(whole.substr(0, size), encoding).at(0).at(0), StartsWith("error: "));
  }
  EXPECT_THAT(events(R"({"resourceLogs":[{"scopeLogs":{}}]})", Encoding::kJson),
              ElementsAre(ElementsAre("error: scopeLogs is not a list of objects")));
}

TEST(OtlpLogs, ALargeResourceOfManyRecordsEndsAtTheLimit) {
  std::string empty_records;
  for (int i = 0; i < 1000; ++i) empty_records += pb_bytes(2, "");
  const std::string resource = pair(1, "large", pb_bytes(1, std::string(500'000, 'x')));
  ingest::Records records({.body_bytes_max = 1U << 20U});
  ASSERT_TRUE(read_logs(pb_bytes(1, pb_bytes(1, resource) + pb_bytes(2, empty_records)),
                        Encoding::kProtobuf, records));
  EXPECT_TRUE(records.is_too_large());
  EXPECT_LT(records.size(), 100U);
}

TEST(OtlpLogs, OnlyARequestWithDifferentOrPreciseTimesCanBeKnownAgain) {
  const auto is_unique = [](const std::string& logs) {
    ingest::Records records({});
    return read_logs(json_request(logs), Encoding::kJson, records).value().is_unique;
  };
  EXPECT_TRUE(is_unique(R"({"timeUnixNano":"1"},{"observedTimeUnixNano":"2"})"));
  EXPECT_TRUE(is_unique(R"({"timeUnixNano":"1"})"));
  EXPECT_FALSE(is_unique(R"({"timeUnixNano":"1000000"},{"timeUnixNano":"1000000"})"));
  EXPECT_FALSE(is_unique(R"({"timeUnixNano":"1"},{"timeUnixNano":"2"},{})"));
}

TEST(OtlpAnswers, RefusedRecordsAreAPartialSuccess) {
  const ingest::RecordsOutcome outcome{
      .stored = 1, .refused = 3, .first_refused = {{.number = 1, .message = "too old"}}};
  EXPECT_EQ(
      export_response(outcome, Encoding::kJson),
      R"({"partialSuccess":{"rejectedLogRecords":"3","errorMessage":"log record 2: too old"}})");
  EXPECT_EQ(export_response(outcome, Encoding::kProtobuf),
            pb_bytes(1, pb_varint(1, 3) + pb_bytes(2, "log record 2: too old")));
}

TEST(OtlpAnswers, OnlyWhatShouldComeAgainHasARetryInfo) {
  const std::chrono::seconds delay(7);
  EXPECT_EQ(rpc_status(500, "later", delay, Encoding::kProtobuf),
            pb_varint(1, 14) + pb_bytes(2, "later") +
                pb_bytes(3, pb_bytes(1, "type.googleapis.com/google.rpc.RetryInfo") +
                                pb_bytes(2, pb_bytes(1, pb_varint(1, 7)))));
  EXPECT_EQ(rpc_status(413, "never", delay, Encoding::kProtobuf),
            pb_varint(1, 8) + pb_bytes(2, "never"));
}

}  // namespace
}  // namespace lynxdb::protocols::otlp
