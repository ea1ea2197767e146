// Firehose's records become events, whatever they hold, and their expansion is bounded.
#include "ingest/protocols/firehose/request.h"

#include <absl/strings/escaping.h>

#include "data/input/json_members.h"
#include "ingest/protocols/storing_testing.h"

namespace lynxdb::protocols::firehose {
namespace {

const std::string kMagic = "\x1f\x8b\x08";

std::string body_of(const std::vector<std::string>& records) {
  std::string list;
  for (const std::string& data : records)
    input::append_members(R"({"data":")" + absl::Base64Escape(data) + "\"}", list);
  return R"({"requestId":"r-1","timestamp":1,"records":[)" + list + "]}";
}

class FirehoseRequest : public StoringTest {
 protected:
  // The error, or why the first record was refused. The server's tests use real gzip.
  std::string send(std::string_view body, RequestOptions options = {}) {
    options.gunzip = [](std::string_view data, std::size_t bytes_max) -> Result<std::string> {
      data.remove_prefix(kMagic.size());
      if (data == "damaged") return Error{ErrorCode::kInvalidArgument, ""};
      if (data.size() > bytes_max) return Error{ErrorCode::kOverloaded, ""};
      return std::string(data);
    };
    ingest::Records records(ingester_.limits());
    const Result<std::string> id = read_request(body, options, records);
    if (!id) return id.error().message;
    EXPECT_EQ(*id, "r-1");
    return store(records).first_refused.value_or(ingest::RefusedRecord()).message;
  }
};

TEST_F(FirehoseRequest, GivesOneEventForEachCloudWatchLogEvent) {
  const std::string control = R"({"messageType":"CONTROL_MESSAGE","logEvents":[{"message":"?"}]})";
  const std::string data = R"({"messageType":"DATA_MESSAGE","owner":"012","logEvents":[
      {"id":"1","timestamp":1768472000123,"message":"paid ms=5 logGroup=other\nsecond line\n"},
      {"id":"02","timestamp":1768472000124,"message":"{\"ms\":7}",
       "extractedFields":{"logStream":"other","ip":"::1"}}],"logGroup":"\/shop","logStream":"s"})";
  ASSERT_EQ(send(body_of({kMagic + control, kMagic + kMagic + control + data}),
                 {.common_attributes = R"({"commonAttributes":{"env":"prod","_raw":"x"}})"}),
            "");
  expect("_raw", {"paid ms=5 logGroup=other\nsecond line", R"({"ms":7})"});
  expect("ms", {"5", "7"});
  expect("ip", {"", "::1"});
  expect("_source", {"/shop", "/shop"});
  expect("logGroup", {"/shop", "/shop"});
  expect("logStream", {"s", "s"});
  expect("owner", {"012", "012"});
  expect("logEventId", {"1", "02"});
  expect("env", {"prod", "prod"});
  expect("attributes._raw", {"x", "x"});
  EXPECT_THAT(times(), ::testing::ElementsAre(1768472000123000000, 1768472000124000000));
}

TEST_F(FirehoseRequest, TheEventIdIsNoPartOfWhatIdentifiesARetry) {
  const auto text_of = [&](const std::string& event) {
    ingest::Records records(ingester_.limits());
    const std::string data = R"({"messageType":"DATA_MESSAGE","logEvents":[)" + event + "]}";
    EXPECT_TRUE(read_request(body_of({data}), {}, records).has_value());
    return std::string(records.text());
  };
  EXPECT_EQ(text_of(R"({"id":"1","message":"paid"})"), text_of(R"({"message":"paid"})"));
}

TEST_F(FirehoseRequest, SplitsOtherRecordsLikeFiles) {
  const std::string trace = "2026-01-15 10:00:00 ERROR failed\n\tat A.b(A.java:1)";
  const std::string next = "2026-01-15 10:00:01 INFO done";
  const std::string own = R"({"messageType":"CONTROL_MESSAGE"})";
  ASSERT_EQ(send(body_of({"", "a\r\n\nb\n", " \n", trace + "\n" + next, own + own, "[]", "{\"cut"}),
                 {.source_arn = "arn:aws:firehose:us-east-1:1:deliverystream/web"}),
            "");
  expect("_raw", {"a", "b", trace, next, own, own, "[]", "{\"cut"});
  EXPECT_THAT(sink_.values("_source"), ::testing::Each("web"));
  ASSERT_EQ(send(body_of({trace}), {.joins_lines = false}), "");
  EXPECT_EQ(times().size(), 10U);
}

TEST_F(FirehoseRequest, RefusesAnUnreadableRecordAlone) {
  EXPECT_EQ(send(body_of({kMagic + "damaged", "a"})), "record 1: the gzip data is damaged");
  EXPECT_THAT(send(body_of({"b", std::string("\xff\0", 2)})), ::testing::HasSubstr("binary"));
  EXPECT_THAT(send(body_of({kMagic + kMagic + kMagic + kMagic})), ::testing::HasSubstr("3 times"));
  expect("_raw", {"a", "b"});
}

TEST_F(FirehoseRequest, FailsAsAWholeIfMalformedOrTooLarge) {
  for (const char* body : {"", "{}", R"({"records":[)", R"({"records":[1]})",
                           R"({"records":[{"data":"YQ=="},{"data":"*"}]})"})
    EXPECT_NE(send(body), "") << body;
  EXPECT_THAT(send(body_of({"a"}), {.common_attributes = "{"}), ::testing::HasSubstr("Attributes"));
  for (const char* first : {"      ", "damaged"})
    EXPECT_EQ(send(body_of({kMagic + first, kMagic + "12345"}), {.unpacked_bytes_max = 10}),
              "record 2: the records unpack to more than 10 bytes");
  expect("_raw", {});
}

TEST_F(FirehoseRequest, DiffersFromAnApplicationsEvent) {
  EXPECT_TRUE(looks_like_request(body_of({"a"})));
  for (const char* body :
       {"", R"({"requestId":"1","records":[]})", R"({"records":[{"data":"YQ=="}]})",
        R"({"requestId":"1","records":[{"data":"YQ==","n":1}]})",
        R"({"requestId":"1","records":[{"data":"YQ=="}],"level":"info"})"})
    EXPECT_FALSE(looks_like_request(body)) << body;
}

}  // namespace
}  // namespace lynxdb::protocols::firehose
