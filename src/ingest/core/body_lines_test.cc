// A batch id does not change how a body is read, and a body counts as read differently by release
// 0.11 only if it was. The expectations are what that release stored for a body with a batch id.
#include "ingest/core/body_lines.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace lynxdb::ingest {
namespace {

bool differs_from_level_10(const std::string& body, const BodyHints& says = {}) {
  constexpr std::size_t kBytesMax = 1U << 20U;
  std::vector<std::string> hints;
  const BodyLines with_id = body_in_lines(make_body(body), says, true, kBytesMax, hints).value();
  const BodyLines without = body_in_lines(make_body(body), says, false, kBytesMax, hints).value();
  EXPECT_EQ(with_id.body.view(), without.body.view()) << body;
  return with_id.differs_from_level_10;
}

TEST(BodyLines, OrdinaryBodiesAreReadAsBefore) {
  for (const char* body :
       {"one\ntwo\n", R"({"msg":"x","tags":["a"]})", "{\n  \"a\": 1\n}\n{\n  \"a\": 2\n}\n",
        R"([{"a":1},{"a":2}])", R"({"Records":[{"a":1},{"a":2}]})",
        R"({"hits":{"hits":[{"_index":"i","_source":{"a":1}}]}})",
        R"({"preview":false,"result":{"a":0}})", "time,user,ms\n2026-01-15 10:00:00,amy,5\n",
        "@timestamp,user,ms\n2026-01-15 10:00:00,amy,5\n", "a,b\n1,2\na,b\n3,4\n"})
    EXPECT_FALSE(differs_from_level_10(body)) << body;
  EXPECT_FALSE(differs_from_level_10("caf\xe9\n", {.charset = "windows-1252"}));
}

TEST(BodyLines, WhatWasMisreadIsKnownToDiffer) {
  for (const char* body :
       {R"({"level":"error","msg":"x","records":[{"a":1}]})",
        R"({"preview":true,"result":{"a":0}})", R"({"columns":["a","b"],"rows":[[1,2]]})",
        R"([[{"field":"a","value":"1"}]])", "a;b\n1 204;1\n",
        "id,user,amount\n1,amy,5\nid,order,user,amount\n2,90,bo,7\n",
        "Time (GMT+2),user,ms\n2026-01-15 10:00:00,amy,5\n", "_index,user,ms\ni,-,5\n"})
    EXPECT_TRUE(differs_from_level_10(body)) << body;
  EXPECT_TRUE(differs_from_level_10("\xe4\xe0\n", {.charset = "windows-1251"}));
}

TEST(BodyLines, AWrapperThatOnlyOneReleaseOpensDiffersInAnyEncoding) {
  for (const std::string body :
       {R"({"preview":false,"result":{"host":"a"},"level":"info","msg":"x","host":"b"})",
        R"({"preview":false,"fields":["a","b"],"columns":[[1,2],[3,4]]})",
        R"({"level":"error","msg":"x","records":[{"a":1}]})",
        R"({"Records":[{"a":1}]} [{"a":1},[{"field":"a","value":"1"}]])"}) {
    std::string utf16 = "\xff\xfe";
    for (const char c : body) utf16.append(1, c).append(1, '\0');
    for (const std::string& text : {body, utf16, std::string(100, '\0') + body})
      EXPECT_TRUE(differs_from_level_10(text)) << body;
  }
}

TEST(BodyLines, TextThatOnlyOneReleaseTakesForATableDiffers) {
  for (const char* body :
       {"@,a,b\n2026-01-05 08:00:00,x,y\n", "@a,@b,@c\nx,y,z\nu,v,w\n", "a,b,c\nb,c,a\nx,y,z\n"})
    EXPECT_TRUE(differs_from_level_10(body)) << body;
  for (const char* body : {"mail from @amy, to @bo\nsent, done\n", "a,b,c\na,b,c\n1,2,3\n"})
    EXPECT_FALSE(differs_from_level_10(body)) << body;
}

TEST(BodyLines, ASyntaxErrorDiffersOnlyIfAWrapperMayFollow) {
  EXPECT_FALSE(differs_from_level_10("{\n  \"a\": NaN\n}\n"));
  EXPECT_TRUE(differs_from_level_10("{\n  \"a\": NaN,\n  \"records\": [{\"b\": 1}]\n}\n"));
}

}  // namespace
}  // namespace lynxdb::ingest
