// A JSON line gets back exactly the white space that `_raw` lost, and other text is left alone.
#include "data/event/json_spacing.h"

#include <gtest/gtest.h>

#include <array>
#include <random>

#include "data/event/parse/json_reader.h"

namespace lynxdb::event {
namespace {

std::string spacing_restored(std::string_view json) {
  Arena arena;
  return std::string(with_spacing(compacted(json, arena), spacing_of(json), arena));
}

TEST(JsonSpacing, TheUsualStylesTakeOneLetter) {
  EXPECT_EQ(spacing_of(R"({"a":"x, y: z","b":[1,2]})"), "");
  EXPECT_EQ(spacing_of(R"({"a": "x"})"), "a");
  for (const std::string_view json :
       {R"({"a": 1, "b": {"c": [1, "\\", "\": "]}, "d": {}})", R"({"a": 1,"b": 2})",
        R"({ "a": 1, "b": [1, 2] })", R"({ "id" : 5 , "b" : [ 1 , 2 ] })"}) {
    EXPECT_EQ(spacing_of(json).size(), 1U) << json;
    EXPECT_EQ(spacing_restored(json), json);
  }
}

TEST(JsonSpacing, AnySpacingComesBackAndItsCodeHoldsNoText) {
  constexpr std::array<std::string_view, 19> kTokens = {
      "{", R"("a \" {")", ":",       "[", "12", ",", "{", "}", ",", "null",
      "]", ",",           R"("\\")", ":", "[",  "[", "]", "]", "}"};
  constexpr std::array<std::string_view, 6> kSpaces = {"", "", " ", " ", "\n  ", "\r\t"};
  std::mt19937 random(7);
  for (int round = 0; round < 2000; ++round) {
    std::string json;
    for (const std::string_view token : kTokens)
      json.append(json.empty() ? "" : kSpaces[random() % (round % 2 == 0 ? 3 : 6)]).append(token);
    ASSERT_EQ(spacing_restored(json), json);
    const std::string code = spacing_of(json);
    ASSERT_TRUE(code.size() <= 1 || code.find_first_not_of("0123456789 \t\r\n") == code.npos);
  }
}

TEST(JsonSpacing, IsBounded) {
  EXPECT_EQ(spacing_restored("{" + std::string(kSpacingBytesMax, ' ') + "}"), "{}");
}

TEST(JsonSpacing, ACodeThatDoesNotFitChangesNothing) {
  Arena arena;
  EXPECT_EQ(with_spacing("a:b,c", "a", arena), "a:b,c");
  EXPECT_EQ(with_spacing(R"({"a": 1})", "a", arena), R"({"a": 1})");
  for (const char* code : {"z", "0 1", "0 9", "0x3", " ", "99999999999999999999999 1", "\xff"})
    EXPECT_EQ(with_spacing(R"({"a":1})", code, arena), R"({"a":1})") << code;
}

}  // namespace
}  // namespace lynxdb::event
