// A push gives the same events from JSON and from protobuf, and labels are read as clients write
// them.
#include "ingest/protocols/loki/push.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <snappy.h>

#include "ingest/protocols/loki/labels.h"
#include "ingest/protocols/records_testing.h"

namespace lynxdb::protocols::loki {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;
using testing::pb_bytes;
using testing::pb_varint;
using ::testing::StartsWith;

std::string labels(std::string_view text) {
  const std::optional<std::vector<Label>> read = read_labels(text);
  if (!read) return "none";
  std::string all;
  for (const Label& label : *read) all += label.name + "=" + label.value + ";";
  return all;
}

std::string packed(const std::string& protobuf) {
  std::string out;
  snappy::Compress(protobuf.data(), protobuf.size(), &out);
  return out;
}

std::vector<std::vector<std::string>> events(std::string_view body,
                                             Encoding encoding = Encoding::kJson) {
  ingest::Records records({});
  const Result<Push> read = read_push(
      body, {.encoding = encoding, .tenant = "acme", .unpacked_bytes_max = 1000}, records);
  if (!read.has_value()) return {{"error: " + read.error().message}};
  return testing::events_of(records);
}

constexpr std::string_view kJsonPush = R"({"streams":[{
  "values":[["1772618400000000001","paid user=ann job=7",{"trace_id":"abc"}],
            ["1772618401000000000","{\"status\":503}"]],
  "stream":{"job":"web","hostname":"web-1","empty":""}}]})";

std::string protobuf_push() {
  const std::string first = pb_bytes(1, pb_varint(1, 1772618400) + pb_varint(2, 1)) +
                            pb_bytes(2, "paid user=ann job=7") +
                            pb_bytes(3, pb_bytes(1, "trace_id") + pb_bytes(2, "abc"));
  const std::string second =
      pb_bytes(1, pb_varint(1, 1772618401)) + pb_bytes(2, R"({"status":503})");
  return pb_bytes(1, pb_bytes(2, first) + pb_bytes(2, second) + pb_varint(3, 99) +
                         pb_bytes(1, R"({job="web", hostname="web-1", empty=""})"));
}

TEST(LokiJsonPush, IsReadAlikeWithSpacesAndInAnyOrder) {
  const auto expected = events(
      R"({"streams":[{"values":[["1772618400000000001","a \"b\"",{"n":[1,2]}],[],5,["0","c"]],)"
      R"("stream":{"job":"web","ports":[80,443]}}]})");
  ASSERT_GE(expected.size(), 2U);
  EXPECT_EQ(events(R"( { "other" : [ { } ] , "streams" : [ { "stream" : { "job" : "web" ,
                       "ports" : [ 80 , 443 ] } , "more" : { } , "values" : [ [ "1772618400000000001"
                       , "a \"b\"" , { "n" : [ 1 , 2 ] } , null ] , [ ] , 5 , [ "0" , "c" ] ] } ,
                       { "stream" : { "job" : "idle" } , "values" : null } ] } )"),
            expected);
  EXPECT_THAT(events(R"({"streams":[{"stream":{"a":"b"},"values":[]},7]})"),
              ElementsAre(ElementsAre("error: stream 2 has no list of values")));
  EXPECT_TRUE(events("{ }").empty());
}

std::vector<std::vector<std::string>> events_of_entries(const std::string& entries) {
  return events(R"({"streams":[{"stream":{"job":"j"},"values":[)" + entries + "]}]}");
}

TEST(LokiJsonPush, RefusesAnEntryOfWhichAPartWouldBeLost) {
  for (const auto& [rest, why] : {std::pair(R"([{"name":"k","value":"v"}])", "its metadata"),
                                  {R"("x")", "its metadata"},
                                  {"0", "its metadata"},
                                  {R"({},"x")", "more than a time"},
                                  {R"(null,{"k":"v"},null)", "more than a time"}})
    EXPECT_THAT(events_of_entries(std::string(R"(["1","b",)") + rest + R"(],["1","ok"])"),
                ElementsAre(ElementsAre(HasSubstr(why)), Contains("_raw=ok")))
        << rest;
}

TEST(LokiJsonPush, TakesEveryWayToSayThatThereIsNoMetadata) {
  const auto expected = events_of_entries(R"(["1","b"])");
  ASSERT_THAT(expected, ElementsAre(Contains("_raw=b")));
  for (const std::string rest : {"null", "{}", "[]", "[ ]", R"("")", "{ },null,[ ]"})
    EXPECT_EQ(events_of_entries(R"(["1","b",)" + rest + "]"), expected) << rest;
}

TEST(LokiJsonPush, LosesNoMemberThatIsGivenTwice) {
  const auto of_stream = [](const std::string& members) {
    return events(R"({"streams":[{)" + members + "}]}");
  };
  const std::string a = R"("stream":{"job":"a"})";
  const std::string b = R"("stream":{"job":"b"})";
  const std::string values = R"("values":[["1","x"]])";
  for (const std::string& members :
       {a + "," + values + "," + b, a + "," + b + "," + values, values + "," + values + "," + a,
        a + R"(,"values":"x",)" + values})
    EXPECT_THAT(of_stream(members), ElementsAre(ElementsAre(StartsWith("error: stream 1 has "))))
        << members;
  EXPECT_THAT(of_stream(values + "," + a + "," + values + "," + a),
              ElementsAre(Contains("job=a"), Contains("job=a")));
  EXPECT_THAT(events(R"({"streams":"x","streams":[]})"),
              ElementsAre(ElementsAre(HasSubstr("no list of streams"))));
}

TEST(LokiPush, KeepsALabelAndMetadataWithoutAName) {
  const auto has_both =
      ElementsAre(IsSupersetOf({"job=j", "label.unnamed=l", "metadata.unnamed=m"}));
  for (const std::string metadata : {R"({"":"m"})", R"({"structuredMetadata":{"":"m"}})"})
    EXPECT_THAT(events(R"({"streams":[{"stream":{"job":"j","":"l"},"values":[["1","b",)" +
                       metadata + "]]}]}"),
                has_both);
  const std::string entry = pb_bytes(2, "b") + pb_bytes(3, pb_bytes(2, "m"));
  EXPECT_THAT(events(packed(pb_bytes(1, pb_bytes(1, R"({job="j", ""="l"})") + pb_bytes(2, entry))),
                     Encoding::kSnappyProtobuf),
              has_both);
}

TEST(LokiJsonPush, ReadsEscapedMemberNames) {
  EXPECT_THAT(events(R"({"\u0073treams":[{"str\u0065am":{"job":"j"},"v\u0061lues":[["1","b"]]}]})"),
              ElementsAre(IsSupersetOf({"job=j", "_raw=b"})));
}

TEST(LokiLabels, FollowTheGrammarOfPrometheus) {
  EXPECT_EQ(labels("{}"), "");
  EXPECT_EQ(labels(R"( { a = "1" ,b='2\'',c=`\n`, "d.e"="}", } )"), R"(a=1;b=2';c=\n;d.e=};)");
  EXPECT_EQ(labels(R"({a="\t\\\"\x41\101\u00e9\u20ac\U0001F600"})"), "a=\t\\\"AAé€😀;");
  for (const char* broken : {"", "a=\"1\"", "{a}", "{a=1}", "{a=\"1}", "{=\"1\"}", "{,}"})
    EXPECT_EQ(labels(broken), "none") << broken;
}

TEST(LokiLabels, ThatAreNotEscapedAreTakenAsTheyStand) {
  EXPECT_EQ(labels(R"({path="C:\users\new", job="a"})"), R"(path=C:\users\new;job=a;)");
  EXPECT_EQ(labels(R"({say="a "b", c",dir="C:\"})"), R"(say=a "b", c;dir=C:\;)");
}

TEST(LokiLabels, AreBounded) {
  std::string text = "{";
  for (std::size_t i = 0; i < kLabelsMax; ++i) text += "a=\"1\",";
  EXPECT_NE(labels(text + "}"), "none");
  EXPECT_EQ(labels(text + "a=\"1\"}"), "none");
}

TEST(LokiPush, LabelsAndMetadataAreFieldsAndTheLineIsParsed) {
  EXPECT_THAT(events(kJsonPush), ElementsAre(IsSupersetOf({"_time=2026-03-04T10:00:00.000000001Z",
                                                           "_raw=paid user=ann job=7", "user=ann",
                                                           "job=web", "trace_id=abc", "host=web-1",
                                                           "_source=web", "tenant=acme"}),
                                             IsSupersetOf({"status=503", "job=web"})));
}

TEST(LokiPush, ProtobufGivesWhatJsonGives) {
  EXPECT_EQ(events(packed(protobuf_push()), Encoding::kSnappyProtobuf), events(kJsonPush));
}

TEST(LokiPush, MetadataIsAlsoTakenAsLokiGivesItBack) {
  EXPECT_THAT(events(R"({"streams":[{"stream":{"n":5},"values":[
                  [1772618400000000000,"x",{"structuredMetadata":{"a":"1"},"parsed":{"b":"2"}}]]}]})"),
              ElementsAre(IsSupersetOf({"a=1", "b=2", "n=5", "_source=loki"})));
}

TEST(LokiPush, ALabelWinsOverTheLineAndTheMetadata) {
  EXPECT_THAT(events(R"({"streams":[{"stream":{"job":"web","source":"out","status":"up"},"values":[
      ["1","10.0.0.7 - - [15/Jan/2026:10:30:00 +0000] \"GET /a HTTP/1.1\" 200 512",
       {"source":"db","job":"7"}]]}]})"),
              ElementsAre(IsSupersetOf({"_source=out", "metadata.source=db", "job=web",
                                        "job_extracted=7", "status=up"})));
}

TEST(LokiPush, ALabelThatTheTenantOverridesKeepsItsValue) {
  EXPECT_THAT(events(R"({"streams":[{"stream":{"tenant":"own"},"values":[["1","a"]]},
                                    {"stream":{"tenant":"acme"},"values":[["1","b"]]}]})"),
              ElementsAre(IsSupersetOf({"tenant=acme", "label.tenant=own"}),
                          ::testing::Not(Contains(StartsWith("label.")))));
}

TEST(LokiPush, ALineThatMarksCannotRestoreIsStoredAsItIs) {
  std::string irregular = "{\n\"a\":1,\"b\":[0";
  for (int i = 0; i < 3000; ++i) irregular += ",  0";
  for (const std::string& line :
       {std::string(R"({"_raw":"inner", "a":1})"), std::string(R"({"a":1} )"), irregular + "]}"}) {
    std::string body = R"({"streams":[{"stream":{"job":"j"},"values":[["1",)";
    event::append_json_string(line, body);
    const std::vector<std::string> fields = events(body + "]]}]}").at(0);
    EXPECT_THAT(fields, Contains("_raw=" + line));
    EXPECT_THAT(fields, Contains("a=1"));
    EXPECT_THAT(fields, ::testing::Not(Contains(StartsWith("line."))));
  }
}

TEST(LokiPush, EntriesThatCannotBeAreRefusedAlone) {
  EXPECT_THAT(events(R"({"streams":[{"stream":{},"values":[["1","a"]]},
                  {"stream":{"job":"j"},"values":[["noon","b"],["1"],["1","ok"]]}]})"),
              ElementsAre(ElementsAre(HasSubstr("no label")), ElementsAre(HasSubstr("its time")),
                          ElementsAre(HasSubstr("a time and a string")), Contains("_raw=ok")));
  EXPECT_THAT(
      events(packed(pb_bytes(1, pb_bytes(1, "job") + pb_bytes(2, ""))), Encoding::kSnappyProtobuf),
      ElementsAre(ElementsAre(HasSubstr("its labels"))));
}

TEST(LokiPush, ARequestThatIsCutAnywhereIsAnError) {
  const auto expect_error = [](std::string_view body, Encoding encoding) {
    EXPECT_THAT(events(body, encoding).at(0).at(0), StartsWith("error: "));
  };
  for (std::size_t size = 1; size < kJsonPush.size(); ++size)
    expect_error(kJsonPush.substr(0, size), Encoding::kJson);
  const std::string whole = protobuf_push();
  for (std::size_t size = 1; size < whole.size(); ++size)
    expect_error(packed(whole.substr(0, size)), Encoding::kSnappyProtobuf);
  for (std::size_t size = 1; size < packed(whole).size(); ++size)
    expect_error(packed(whole).substr(0, size), Encoding::kSnappyProtobuf);
  expect_error(R"({"logs":[]})", Encoding::kJson);
  expect_error(R"({"streams":[{"labels":"{a=\"b\"}","entries":[]}]})", Encoding::kJson);
}

TEST(LokiPush, SnappyIsNotUnpackedBeyondTheLimit) {
  EXPECT_THAT(events(packed(std::string(1001, 'x')), Encoding::kSnappyProtobuf),
              ElementsAre(ElementsAre(HasSubstr("more than 1000 bytes"))));
}

}  // namespace
}  // namespace lynxdb::protocols::loki
