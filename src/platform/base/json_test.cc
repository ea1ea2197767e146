// Json accepts exactly RFC 8259, keeps values as they were written, and reads what is absent as
// empty.
#include "platform/base/json.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace lynxdb::base {
namespace {

using ::testing::ElementsAre;
using ::testing::StartsWith;

TEST(Json, ReadsMembersAndItemsOfEveryType) {
  const Json json(R"( {"s":"a\n\u00e9", "n":-1.5, "c":7, "t":true, "z":null, "l":["x",1,"y"]} )");
  EXPECT_EQ(json["s"].text(), "a\né");
  EXPECT_EQ(json["n"].number(), -1.5);
  EXPECT_EQ(json["c"].count(), 7U);
  EXPECT_TRUE(json["t"].is_true());
  EXPECT_EQ(json["z"].kind(), Json::Kind::kNull);
  EXPECT_FALSE(json["z"].has_value());
  EXPECT_EQ(json["l"].items().size(), 3U);
  EXPECT_THAT(json["l"].texts(), ElementsAre("x", "y"));
  EXPECT_EQ(json.members().back().name(), "l");
  EXPECT_EQ(Json(R"("alone")").text(), "alone");
}

TEST(Json, WhatIsMissingOrOfAnotherTypeReadsAsEmpty) {
  const Json json(R"({"n":-1,"s":"5","t":"true","l":[1]})");
  EXPECT_TRUE(json["no"]["such"].is_missing());
  EXPECT_TRUE(json["l"][""].is_missing());
  EXPECT_EQ(json["no"].compact("null"), "null");
  EXPECT_EQ(json["n"].text("none"), "none");
  EXPECT_EQ(json["n"].count(), std::nullopt);
  EXPECT_EQ(json["s"].number(9), 9);
  EXPECT_FALSE(json["t"].is_true());
  EXPECT_TRUE(json.items().empty());
  EXPECT_TRUE(json["l"].members().empty());
  EXPECT_TRUE(Json("{").is_missing());
}

TEST(Json, KeepsValuesAsWrittenAndNumbersOfAnySize) {
  const Json json(R"({"a": [ 1.50 , { } , "b c" ] ,"big":123456789012345678901234,"huge":1e999})");
  EXPECT_EQ(json["a"].source(), R"([ 1.50 , { } , "b c" ])");
  EXPECT_EQ(json["a"].compact(), R"([1.50,{},"b c"])");
  EXPECT_EQ(json["big"].source(), "123456789012345678901234");
  EXPECT_EQ(json["big"].count(), std::nullopt);
  EXPECT_EQ(json["huge"].number(-1), -1);
  EXPECT_EQ(Json("18446744073709551615").count(), UINT64_MAX);
}

TEST(Json, ListsDuplicatesAndFindsTheFirst) {
  const Json json(R"({"a":1,"\u0061":2})");
  EXPECT_EQ(json["a"].count(), 1U);
  EXPECT_EQ(json.members().at(1).name(), "a");
}

TEST(Json, RefusesWhatIsNotJsonEvenWhereNothingIsKept) {
  for (const std::string text :
       {"{",     "[1",      "[[1]",       "1]",       "1],[2",     "1,2",           "{} x",
        "[1,]",  "[1 2]",   "[1}",        R"({"a"})", R"({"a":})", "{1:2}",         "01",
        "1.",    "-",       "1e",         "+1",       "nul",       "truex",         "NaN",
        R"("a)", R"("\x")", R"("\ud80")", "\"\n\"",   "\"\xff\"",  "\xef\xbb\xbf{}"}) {
    const Result<Json> json = Json::parse(text);
    ASSERT_FALSE(json) << text;
    EXPECT_THAT(json.error().message, StartsWith("not valid JSON: ")) << text;
    EXPECT_FALSE(Json::parse(R"([{"a":)" + text + "}]", {.children_max = 1})) << text;
  }
  EXPECT_FALSE(Json::parse(" "));
}

TEST(Json, ALoneSurrogateIsReplacedOrRefused) {
  constexpr std::string_view kText = R"("\ud83d\ud83d\ude00\ude00\\ud83d")";
  EXPECT_EQ(Json(kText).text(), "\uFFFD😀\uFFFD\\ud83d");
  EXPECT_EQ(Json(kText).source(), kText);
  EXPECT_FALSE(Json::parse(kText, {.refuses_lone_surrogates = true}));
}

TEST(Json, LimitsDepth) {
  const auto nested = [](std::size_t n) { return std::string(n, '[') + std::string(n, ']'); };
  EXPECT_TRUE(Json::parse(nested(1024)));
  EXPECT_FALSE(Json::parse(nested(100'000)));
  EXPECT_EQ(Json::parse(nested(3), {.depth_max = 2}).error().message,
            "nested more than 2 levels deep");
}

TEST(Json, WithALimitOnChildrenKeepsOnlyThoseOfTheRoot) {
  const Json json = Json::parse("[[1,2,3],4]", {.children_max = 2}).value();
  EXPECT_EQ(json.items().at(0).source(), "[1,2,3]");
  EXPECT_TRUE(json.items().at(0).items().empty());
  EXPECT_EQ(Json::parse("[1,2,3]", {.children_max = 2}).error().code, ErrorCode::kOutOfBudget);
}

TEST(Json, AValueOutlivesItsRootAndTheText) {
  const Json value = Json(std::string(R"({"name":"longer than a short string"})"))["name"];
  EXPECT_EQ(value.source(), R"("longer than a short string")");
}

}  // namespace
}  // namespace lynxdb::base
