// What the functions that read and make JSON give.
#include "query/expression/functions/testing.h"

#include "query/expression/functions/json_text.h"

namespace lynxdb::query::function_tests {
namespace {

TEST(JsonExtract, FollowsPaths) {
  expect_results({{"json_extract(j, \"a.b[0]\")", "1"},
                  {"json_extract(j, \"a.b[-1]\")", "\"x\""},
                  {"json_extract(j, \"a.b\")", "[1,2.5,\"x\"]"},
                  {"json_extract(j, \"a.b[9]\")", "null"},
                  {"json_extract(j, \"a.c\")", "null"},
                  {"json_extract(j, \"items[*].sku\")", "[\"p\",\"q\"]"},
                  {"json_extract(j, \"items.sku\")", "[\"p\",\"q\"]"},
                  {"json_extract(j, \"items[1]\")", "\"{\\\"sku\\\":\\\"q\\\"}\""},
                  {"json_extract(j, \"nope.x\")", "null"},
                  {"json_extract(missing, \"a\")", "null"},
                  {"json_extract(s, \"a\")", "null"},
                  {"json_extract(i, \"a\")", "null"},
                  {"json_extract(arr, \"[1].k\")", "2"},
                  {"json_extract(j, missing)", "null"},
                  {"json_extract(j, s)", "null"}},
                 row());
}

TEST(JsonText, ChecksNumbersAndNestsAtMost512Deep) {
  for (const char* text : {"0", "-0.50", "12E+3", "1e-999"}) EXPECT_TRUE(json_type(text)) << text;
  for (const char* text : {"", "-", "01", "+1", "1.", ".5", "1e", "1e+-2"})
    EXPECT_FALSE(json_type(text)) << text;
  const std::string deepest = std::string(512, '[') + "1" + std::string(512, ']');
  EXPECT_TRUE(json_elements(deepest));
  EXPECT_FALSE(json_elements("[" + deepest + "]"));
  EXPECT_FALSE(json_type("[" + deepest + "]"));
}

TEST(JsonFunctions, InspectText) {
  expect_results({{"json_valid(j)", "true"},
                  {"json_valid(s)", "false"},
                  {"json_valid(missing)", "false"},
                  {"json_valid(\"[1,]\")", "false"},
                  {"json_valid(\"01\")", "false"},
                  {"json_valid(\"123456789012345678901234567890\")", "true"},
                  {"json_valid(\"{} x\")", "false"},
                  {"json_keys(j)", "[\"a\",\"items\",\"d.e\"]"},
                  {"json_keys(j, \"a\")", "[\"b\",\"c\"]"},
                  {"json_keys(arr)", "null"},
                  {"json_keys(missing)", "null"},
                  {"json_array_length(arr)", "3"},
                  {"json_array_length(j, \"items\")", "2"},
                  {"json_array_length(j)", "null"},
                  {"json_array_length(missing)", "null"},
                  {"json_type(j)", "\"object\""},
                  {"json_type(j, \"a.b[1]\")", "\"float\""},
                  {"json_type(j, \"a.c\")", "\"null\""},
                  {"json_type(j, \"zz\")", "null"},
                  {"json_type(arr)", "\"array\""},
                  {"json_type(missing)", "null"},
                  {"json_type(j, \"a.b[0]\")", "\"int\""}},
                 row());
}

TEST(JsonFunctions, MakeText) {
  expect_results({{"json_object(\"a\", i, \"b\", missing)", R"("{\"a\":42,\"b\":null}")"},
                  {"json_object()", "\"{}\""},
                  {"json_object(missing, 1)", "null"},
                  {"json_array(1, \"x\", missing, yes)", R"("[1,\"x\",null,true]")"},
                  {"json_array()", "\"[]\""},
                  {"json_array(l)", R"("[[\"b\",\"a\",\"b\",\"10\",\"9\"]]")"},
                  {"json_set(\"{}\", \"a.b\", 1)", R"("{\"a\":{\"b\":1}}")"},
                  {"json_set(arr, \"[0]\", \"x\")", R"("[\"x\",{\"k\": 2},[3]]")"},
                  {"json_set(arr, \"[3]\", \"[4]\")", R"("[1,{\"k\": 2},[3],[4]]")"},
                  {"json_set(arr, \"[9]\", 1)", R"("[1,{\"k\": 2},[3]]")"},
                  {"json_set(s, \"a\", 1)", "null"},
                  {"json_set(missing, \"a\", 1)", "null"},
                  {"json_remove(arr, \"[1].k\")", R"("[1,{},[3]]")"},
                  {"json_remove(arr, \"[0]\")", R"("[{\"k\": 2},[3]]")"},
                  {"json_remove(arr, \"[7]\")", R"("[1,{\"k\": 2},[3]]")"},
                  {"json_remove(missing, \"a\")", "null"},
                  {"json_remove(s, \"a\")", "null"},
                  {"json_merge(\"{\\\"a\\\":1,\\\"b\\\":2}\", \"{\\\"b\\\":3,\\\"c\\\":4}\")",
                   R"("{\"a\":1,\"b\":3,\"c\":4}")"},
                  {"json_merge(arr, j)", "null"},
                  {"json_merge(j, missing)", "null"}},
                 row());
}

}  // namespace
}  // namespace lynxdb::query::function_tests
