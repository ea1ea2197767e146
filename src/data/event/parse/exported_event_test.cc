// Other stores' exports give the fields of their original events, however they are parsed.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "data/event/parse/field_edits.h"
#include "data/event/parse/parse_testing.h"

namespace lynxdb::event {
namespace {

// Each is an error of 2026-01-05T08:00:00Z that took 7 ms.
constexpr std::string_view kExportSamples[] = {
    R"({"_raw":"2026-01-05 09:00:00 level=error ms=7","_time":"2026-01-05T09:00:00+0100"})",
    R"({"labels":{"a":"b"},"line":"{\"level\":\"error\",\"ms\":7}","timestamp":1767600000})",
    R"({"@timestamp":"2026-01-05 08:00:00.000","@message":"level=error ms=7"})",
    R"({"timestamp":1767600000000,"message":"level=error ms=7\n","logStreamName":"s"})",
    R"({"_time":"2026-01-05T08:00:00Z","_msg":"INFO ms=8","level":"error","ms":7})",
    R"({"textPayload":"level=error ms=7","severity":"DEFAULT","timestamp":1767600000})",
    R"({"TimeGenerated":"2026-01-05T08:00:00Z","LogEntry":"level=error ms=7"})",
    R"({"_index":"i","_source":{"@timestamp":1767600000,"level":"error","ms":7,"host":{"name":"h"}}})",
    R"({"_index":"i","_source":{"@timestamp":1767600000,"message":"level=error ms=7"}})",
    R"({"message":{"timestamp":"2026-01-05T08:00:00Z","message":"level=error ms=7"},"index":"g"})",
    R"({"map":{"_messagetime":"1767600000000","_raw":"level=error ms=7","_sourcehost":"h"}})",
    R"({"id":"x","attributes":{"timestamp":1767600000,"status":"error","message":"INFO ms=7"}})",
    R"({"_id":"x","date":"2026-01-05T08:00:00Z","service":"s","status":"error","message":"ms=7"})",
    R"({"timestamp":1767600000000,"message":"level=error ms=7","newrelic.source":"api.logs"})",
    R"({"Timestamp":"2026-01-05 08:00:00","SeverityText":"","SeverityNumber":0,"Body":"level=error ms=7","ResourceSchemaUrl":""})",
    R"({"time":"2026-01-05T08:00:00Z","properties":{"log":"level=error ms=7\n","stream":"stderr"}})",
    R"({"time":"2026-01-05T08:00:00Z","resultDescription":"level=error ms=7"})",
    R"({"EventTime":"2026-01-05T08:00:00Z","CloudTrailEvent":"{\"level\":\"error\",\"ms\":7}"})",
    R"({"event_time_us":1767600000000000,"time_ns":1500000000,"level":"error","ms":7})",
    R"({"ts":1767600000,"content":"level=info","body":"level=error","ms":7})",
    R"({"System":{"TimeCreated":{"SystemTime":"2026-01-05T08:00:00Z"},"Computer":"h"},"level":"error","ms":7})"};

// Often enough for its layout to be learned.
std::string five_times(std::string_view line) {
  std::string lines;
  for (int i = 0; i < 5; ++i) lines.append(line) += '\n';
  return lines;
}

TEST(ExportedEvent, HasItsTimeLevelAndFieldsUnderEveryProjection) {
  for (const std::string_view line : kExportSamples) {
    SCOPED_TRACE(line);
    const EventBatch all = testing::parse(five_times(line)).batch;
    EXPECT_EQ(testing::field(all, "_time"), "\"2026-01-05T08:00:00Z\"");
    EXPECT_EQ(testing::field(all, "level"), "\"error\"");
    EXPECT_EQ(testing::field(all, "ms"), "7");
    for (const Field& each : all.fields()) {
      ParserOptions options = testing::options_for();
      options.projection = {.all = false, .fields = {each.name}};
      const EventBatch one = testing::parse(five_times(line), options).batch;
      for (const std::size_t row : {0U, 4U})
        EXPECT_EQ(testing::field(one, each.name, row), testing::field(all, each.name)) << each.name;
    }
  }
}

TEST(ExportedEvent, TellsWhichRowsHaveTheirHostFromInsideTheExport) {
  const ParsedChunk chunk = testing::parse(R"({"_source":{"host":"a"}}
{"host":"b","_source":{"host":"a"}}
{"System":{"Computer":"c"}}
{"System":{"Computer":"c"}}
{"System":{"Computer":"c"},"hostname":"c"}
{"host":"d"}
)");
  EXPECT_EQ(chunk.exports.with_host, (std::vector<std::uint32_t>{0, 2, 3}));
  EXPECT_EQ(testing::field(chunk.batch, kHost, 3), R"("c")");
  EXPECT_FALSE(testing::parse(R"({"host":"d"})").exports.has_any);
}

TEST(ExportedEvent, KeepsTheNamesOfItsHit) {
  EXPECT_EQ(testing::field_of(R"({"_source":{"a":{"b":1}}})", "_source.a.b"), "1");
  EXPECT_EQ(testing::field_of(R"({"_source":{"a":{"b":1}}})", "a.b"), "1");
}

TEST(ExportedEvent, KeepsAllFieldsOfAWideHitOnAServer) {
  std::string line = R"({"_source":{"z":7,"message":"ERROR failed")";
  for (int i = 0; i < 400; ++i) line += ",\"a" + std::to_string(i) + "\":1";
  ParserOptions options = testing::options_for();
  options.is_for_storage = true;
  const ParsedChunk chunk = testing::parse(line + "}}\n", options);
  EXPECT_EQ(testing::field(chunk.batch, "z"), "7");
  EXPECT_NE(testing::field(chunk.batch, "level"), "null");
  EXPECT_EQ(testing::field(chunk.batch, kTruncatedField), "null");
}

TEST(ExportedEvent, IsNotAnApplicationsOwnEvent) {
  for (const std::string_view line :
       {R"({"timestamp":1767600000,"msg":"bad input","line":"ms=7"})",
        R"({"timestamp":1767600000,"message":"ms=7"})",
        R"({"@timestamp":1767600000,"@level":"error","@message":"cannot set ms=7"})",
        R"({"timestamp":1767600000,"file":"a","line":"ms=7"})",
        R"({"_time":1767600000,"_raw":"ms=7","_source":"stdin"})",
        R"({"id":1,"message":"ms=7","attributes":{"timestamp":1767600000,"ms":7}})"})
    EXPECT_EQ(testing::field_of(line, "ms"), "null") << line;
}

}  // namespace
}  // namespace lynxdb::event
