// What log formats write in the place of JSON is read as it was meant; what is no object stays
// none, and whatever comes out is strict JSON.
#include "data/event/parse/json_repair.h"

#include <gtest/gtest.h>
#include <simdjson.h>

#include <random>
#include <string>

#include "data/event/parse/json_line_generator.h"
#include "data/event/parse/parse_testing.h"

namespace lynxdb::event {
namespace {

using testing::field;
using testing::fields_of;

TEST(JsonRepair, ReadsWhatNginxWritesWithoutEscapeJson) {
  EXPECT_EQ(fields_of(R"({"ua":"a \x22b\x22 \x5C \xE3\x80\x80\xC3\xA4 \x1b","n":7})"),
            "n=7 ua=\"a \\\"b\\\" \\\\ \xe3\x80\x80\xc3\xa4 \\u001b\"");
  // Requests need not be UTF-8.
  EXPECT_EQ(fields_of(R"({"uri":"/\xFC\xE3\x80x","n":7})"), R"(n=7 uri="/\\xFC\\xE3\\x80x")");
}

TEST(JsonRepair, ReadsValuesThatAreMissing) {
  EXPECT_EQ(fields_of(R"({"bytes":-,"a":NaN,"b":Infinity,"c":-Infinity,"d":,"e":None,"n":7,"f":})"),
            "n=7");
  EXPECT_EQ(fields_of(R"({"l":[1,NaN,-,2],"n":-7})"), "l=[1,2] n=-7");
}

TEST(JsonRepair, ReadsControlCharactersInStrings) {
  EXPECT_EQ(fields_of("{\"m\":\"a\tb\x01\",\"n\":7}"), R"(m="a\tb\u0001" n=7)");
}

TEST(JsonRepair, ReadsCommasAtTheEnd) {
  EXPECT_EQ(fields_of(R"({"l":[1,2,],"o":{"a":1 , },"n":7,})"), "l=[1,2] n=7 o.a=1");
  EXPECT_EQ(fields_of(R"(  {"n":7},  )"), "n=7");
}

TEST(JsonRepair, BackslashesThatAreNoEscapesStay) {
  EXPECT_EQ(fields_of(R"({"re":"\d+\.\d","n":7})"), R"(n=7 re="\\d+\\.\\d")");
  EXPECT_EQ(fields_of(R"({"dir":"C:\temp\data","m":"a\tb \"c\""})"),
            R"(dir="C:\\temp\\data" m="a\tb \"c\"")");
  EXPECT_EQ(fields_of(R"({"dir":"\\srv\data \"x\"","n":7})"), R"(dir="\\\\srv\\data \"x\"" n=7)");
  EXPECT_EQ(fields_of(R"({"dir":"C:\new\","n":7})"), R"(dir="C:\\new\\" n=7)");
  EXPECT_EQ(fields_of(R"({"m":"it\'s\nfine"})"), R"(m="it's\nfine")");
}

TEST(JsonRepair, ReadsQuotesThatWereNotEscaped) {
  EXPECT_EQ(fields_of(R"({"m":"say "hi", bob","l":["a "b"", "c"],"n":7})"),
            R"(l=["a \"b\"","c"] m="say \"hi\", bob" n=7)");
}

TEST(JsonRepair, ReadsWhatPythonPrints) {
  EXPECT_EQ(fields_of(R"({'a': True, 'b': None, 'c': "it's", 'd': 'say "hi"', 'e': False})"),
            R"(a=true c="it's" d="say \"hi\"" e=false)");
}

TEST(JsonRepair, ReadsBareWords) {
  EXPECT_EQ(
      fields_of(R"({"level":info,"id":007,"ip":10.0.0.1,"big":13479814563547895621,"f":1.50})"),
      R"(big="13479814563547895621" f=1.50 id="007" ip="10.0.0.1" level="info")");
}

TEST(JsonRepair, KeepsTheLineAsItIs) {
  const std::string line = R"({"t":"2026-01-02T00:00:00Z","time":"2026-01-02","a":[{"b":-},],})";
  const ParsedChunk chunk = testing::parse(line);
  EXPECT_EQ((*chunk.batch.find(kRaw))->string_values()[0], line);
  EXPECT_EQ(field(chunk.batch, kTime), "\"2026-01-02T00:00:00Z\"");
  EXPECT_EQ(field(chunk.batch, "a"), R"("[{\"b\":null}]")");
  EXPECT_EQ(field(chunk.batch, kSourcetype), "\"json\"");
}

TEST(JsonRepair, WhatIsNoObjectStaysNone) {
  for (const std::string text : {"{",
                                 "{}}",
                                 "{\"a\":1",
                                 "{\"a\":\"x",
                                 "{\"a\" 1}",
                                 "{a:1}",
                                 "{\"a\":1 \"b\":2}",
                                 "{,}",
                                 "{\"a\":[1,,2]}",
                                 "{\"a\":1]",
                                 "{\"a\":1}{\"b\":2}",
                                 "{\"a\":1} x",
                                 "{main} started",
                                 "{\"a\":1,b}",
                                 "{\"a\":[}",
                                 "[1]",
                                 "",
                                 "{\"a\":x y}",
                                 "{:1}",
                                 "{\"a\"::1}",
                                 "{\"a\":\x01}"})
    EXPECT_EQ(JsonRepair().repaired(text), "") << text;
}

TEST(JsonRepair, GivesStrictJson) {
  testing::JsonLineGenerator lines(17);
  JsonRepair repair;
  simdjson::dom::parser parser;
  // Newer versions of simdjson have a separate error for this.
  const auto too_big = parser.parse(simdjson::padded_string(std::string(30, '1'))).error();
  int repaired = 0;
  for (std::uint32_t i = 0; i < 20'000; ++i) {
    const std::string line = lines.damaged(lines.damaged(lines.line(i % 500)));
    if (!simdjson::validate_utf8(line)) continue;
    const std::string_view strict = repair.repaired(line);
    if (strict.empty()) continue;
    ++repaired;
    // simdjson knows neither numbers beyond a float nor half surrogates.
    const auto error = parser.parse(simdjson::padded_string(strict)).error();
    const bool has_half = line.find("\\ud") != std::string::npos;
    ASSERT_TRUE(error == simdjson::SUCCESS || error == simdjson::NUMBER_ERROR || error == too_big ||
                (has_half && error == simdjson::STRING_ERROR))
        << line << strict;
  }
  EXPECT_GT(repaired, 5'000);
}

}  // namespace
}  // namespace lynxdb::event
