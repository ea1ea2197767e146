// Every value survives an exact export, and an invalid line costs only itself.
#include "data/input/exact_format.h"

#include <gtest/gtest.h>

#include <bit>
#include <random>
#include <vector>

namespace lynxdb::input {
namespace {

std::string exact_line_with(const std::string& members) {
  return R"({"lynxdb_export":1,"event":{"_time":{"time":"2026-01-15T10:00:00Z"},"_raw":"r",)"
         R"("_id":"i","_index":"main",)" +
         members + "}}\n";
}

TEST(ExactFormat, KeepsValuesAndTheirTypes) {
  using event::Value;
  std::vector<Value> values = {
      Value::integer(INT64_MIN),
      Value::integer(INT64_MAX),
      Value::floating(5),
      Value::floating(-0.0),
      Value::floating(3.1, 2),
      Value::boolean(false),
      Value::string(""),
      Value::string("5"),
      Value::string(std::string("a\0\n\"", 4)),
      Value::string("\xff\xc3"),
      Value::timestamp(0),
      Value::list({Value::integer(1), Value::string("1"), Value::floating(1)})};
  std::mt19937_64 random(1);
  for (int i = 0; i < 100; ++i) {
    values.push_back(Value::floating(std::bit_cast<double>(random() >> 2U)));
    values.push_back(Value::timestamp(static_cast<std::int64_t>(random() >> 1U)));
  }
  for (const Value& value : values) {
    event::EventBatch batch = read_exact_lines(exact_line_with(R"("v":1)"), {}).batch;
    batch.set("v", event::Column::constant(value, 1));
    std::string line;
    ASSERT_TRUE(write_exact_lines(batch, line).has_value());
    const event::EventBatch read = read_exact_lines(line, {}).batch;
    ASSERT_EQ(read.rows(), 1U) << line;
    EXPECT_EQ((*read.find("v"))->value(0), value) << line;
    const std::string exported = to_export_line(line)->text;
    EXPECT_EQ((*read_exact_lines(exported, {}).batch.find("v"))->value(0), value) << exported;
  }
}

TEST(ExactFormat, RefusesInvalidLinesOneByOne) {
  const std::string valid = exact_line_with(R"("v":1)");
  for (const char* members :
       {R"("_source":7)", R"("_index":"other")", R"("":1)", R"("v":[[1]])",
        R"("\u0001log_offset":1)", R"("v":{"hex":"f"})", R"("v":{"float":"inf"})",
        R"("v":{"float":"1","digits":99})", R"("v":")"}) {
    const event::ParsedChunk chunk = read_exact_lines(valid + exact_line_with(members) + valid, {});
    EXPECT_EQ(chunk.batch.rows(), 2U) << members;
    ASSERT_EQ(chunk.errors.size(), 1U) << members;
    EXPECT_EQ(chunk.errors[0].line, 1U);
  }
}

TEST(ExactFormat, GivesEveryExportedLineTheSameMembers) {
  const auto line = to_export_line(
      exact_line_with(R"("host":"","a":[1,"x"],"b":{"float":"2.5"},"c":{"hex":"ff"})"));
  ASSERT_TRUE(line.has_value());
  EXPECT_EQ(line->text, R"({"lynxdb_export":2,"_time":"2026-01-15T10:00:00.000000000Z","_id":"i",)"
                        R"("_index":"main","_source":"","host":"","_sourcetype":"","_raw":"r",)"
                        R"("fields":"{\"a\":[1,\"x\"],\"b\":2.5,\"c\":\")"
                        "\xef\xbf\xbd"
                        R"(\"}","exact":"{\"event\":{\"c\":{\"hex\":\"ff\"},\"host\":\"\"},)"
                        R"(\"attached\":[]}"})"
                        "\n");
  const event::EventBatch read = read_exact_lines(line->text, {}).batch;
  EXPECT_EQ(read.find("_source"), nullptr);
  EXPECT_EQ((*read.find("host"))->value(0), event::Value::string(""));
  EXPECT_EQ(line->time_ns, 1'768'471'200'000'000'000);
  EXPECT_EQ(line->identity, to_export_line(exact_line_with(R"("other":1)"))->identity);
  EXPECT_NE(line->identity, to_export_line(exact_line_with(R"("host":"a")"))->identity);
}

TEST(ExactFormat, RefusesInvalidExportedLines) {
  const std::string start =
      R"({"lynxdb_export":2,"_time":"2026-01-15T10:00:00Z","_id":"i","_index":"main","_raw":"r",)";
  EXPECT_TRUE(to_export_line(start + R"("fields":"{}"})").has_value());
  for (const char* rest :
       {R"("fields":{}})", R"("fields":"{}x"})", R"("fields":"{\"_id\":\"j\"}"})",
        R"("fields":"{\"a\":null}"})", R"("exact":"{\"exact\":\"{}\"}"})", R"("host":7})",
        R"("other":"x"})", R"("event":{}})"})
    EXPECT_FALSE(to_export_line(start + rest).has_value()) << rest;
}

}  // namespace
}  // namespace lynxdb::input
