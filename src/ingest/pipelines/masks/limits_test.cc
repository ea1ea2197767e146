// Long events are masked in linear time. A pattern that cannot be is stopped, and its event is
// stored without any of its text, and with the reason.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "ingest/pipelines/masks/match_scan.h"
#include "ingest/pipelines/masks/testing.h"

namespace lynxdb::pipelines {
namespace {

std::string repeated_text(const std::string& unit, std::size_t count) {
  std::string text;
  for (std::size_t i = 0; i < count; ++i) text += unit;
  return text;
}

// Reading the rest of the line for each of these would take minutes.
TEST(MaskLimits, LongLinesFullOfSecretsAreMaskedInPlace) {
  struct Case {
    MaskSpec mask;
    std::string unit;
    std::string masked;
  };
  const Case cases[] = {
      {{.preset = "card"}, "4111111111111111 ", "[card] "},
      {{.preset = "token"}, "AKIAabcdefgh12345678.", "[token]."},
      {{.preset = "token"}, "a://u:p@h,", "a://u:[token]@h,"},
      {{.preset = "token"}, "u:p@tcp(h:1)/d,", "u:[token]@tcp(h:1)/d,"},
      {{.fields = {"pin"}}, "{value:123,name:pin},", "{value:[masked],name:pin},"},
      {{.fields = {"pin"}}, "value=value='pin", "value=value='pin"},
      {{.fields = {"pin"}}, "[['pin','123']]", "[['pin','[masked]']]"},
      {{.fields = {"pin"}}, "pin: &#39;123&#39; ", "pin: &#39;[masked]&#39; "},
      {{.preset = "email"}, "ann@example.com,", "[email],"},
      {{.pattern = R"(é\w+)"}, "éabcdefgh ", "[masked] "},
      {{.fields = {"pin"}}, "<pin>123<x>", "<pin>[masked]<x>"}};
  constexpr std::size_t kCount = 10'000;
  for (const Case& each : cases) {
    const std::string text = repeated_text(each.unit, kCount);
    const std::string masked = repeated_text(each.masked, kCount);
    EXPECT_TRUE(masked_event(each.mask, "x " + text).raw == "x " + masked) << each.unit;
    EXPECT_TRUE(masked_event(each.mask, R"({"m":")" + text + R"("})").raw ==
                R"({"m":")" + masked + R"("})")
        << each.unit;
  }
}

TEST(MaskLimits, ThousandsOfDifferentSecretsLoseAllTheirCopies) {
  std::string text;
  std::string numbers;
  for (int i = 0; i < 3000; ++i) {
    text += "pin=s" + std::to_string(10'000 + i) + " was=s" + std::to_string(10'000 + i) + " ";
    numbers += std::to_string(i) + ",";
  }
  const MaskedEvent masked =
      masked_event({.fields = {"pin"}}, R"({"m":")" + text + R"(","n":[)" + numbers + "0]}");
  EXPECT_TRUE(masked.raw == R"({"m":")" + repeated_text("pin=[masked] was=[masked] ", 3000) +
                                R"(","n":[)" + numbers + "0]}");
}

TEST(MaskLimits, AQuadraticPatternFailsItsEventAndSaysWhy) {
  for (const char* pattern : {R"(id=\d+(.*secret)?)", R"(id=\d+(?<secret>.*secret|y)?)"}) {
    const MaskedEvent masked =
        masked_event({.pattern = pattern}, "user=ann " + repeated_text("id=1 ", 100'000));
    EXPECT_EQ(masked.raw, "[masked]");
    EXPECT_THAT(masked.error, ::testing::HasSubstr("the pattern took too long"));
    EXPECT_THAT(masked.fields, ::testing::Not(::testing::HasSubstr("ann")));
  }
}

// A copy for each match would take quadratic time.
TEST(MaskLimits, ThousandsOfWordClassesCopyATextOnlyOnce) {
  const FinderPtr finder = *make_regex_finder(R"(id=\w+|#\w{1000}\w{1000}\w{1000})");
  const std::string text = "id=Ира id=José";
  Finder::Notes notes;
  const Match first = finder->find(text, 0, notes).value();
  EXPECT_EQ(first.end, text.find(' '));
  EXPECT_EQ(notes.of_regex.with_stand_ins.size(), text.size());
  const Match second = finder->find(text, first.end, notes).value();
  EXPECT_EQ(text.substr(second.begin, second.end - second.begin), "id=José");
}

TEST(MaskLimits, OnlySlowSearchesUseUpTheReserve) {
  using std::chrono::microseconds;
  const FinderPtr finder = *make_regex_finder("a");
  const std::string text = repeated_text("a   ", 5000);
  SearchReserve reserve;
  microseconds now{0};
  reserve.cpu_time = [&now] { return now; };
  const auto matches_found = [&](microseconds per_match) {
    MatchScan scan(*finder, text, reserve);
    std::size_t count = 0;
    for (std::size_t from = 0; const std::optional<Match> match = scan.next(from); ++count) {
      from = match->end;
      now += per_match;
    }
    EXPECT_EQ(scan.gave_up(), count < 5000);
    return count;
  };
  // 200 ms last for about 200 of these searches, and the next slow text gets next to nothing.
  EXPECT_THAT(matches_found(microseconds(1000)),
              ::testing::AllOf(::testing::Gt(200U), ::testing::Lt(250U)));
  EXPECT_LT(matches_found(microseconds(1000)), 50U);
  EXPECT_EQ(matches_found(microseconds(3)), 5000U);
}

}  // namespace
}  // namespace lynxdb::pipelines
