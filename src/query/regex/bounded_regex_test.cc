// Costly patterns and searches are refused, unless a query skips them; large but cheap ones work.
#include "query/regex/bounded_regex.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <ctime>
#include <random>
#include <vector>

#include "query/execution/expression_memory.h"
#include "query/execution/query_scopes.h"
#include "query/execution/spill.h"

namespace lynxdb::query {
namespace {

using ::testing::HasSubstr;

std::string times(std::size_t count, std::string_view text) {
  std::string all;
  while (count-- > 0) all += text;
  return all;
}

struct CostlySearch : ::testing::Test {
  CostlySearch() {
    std::mt19937 random(static_cast<unsigned>(text.size()));
    for (char& letter : text) letter = random() % 2 == 0 ? 'a' : 'b';
  }

  std::string text = std::string(250'000, ' ');
  BoundedRegexPtr regex = *BoundedRegex::compile("x|a" + times(20, "[ab]{1000}") + "[cd]");
  SpillSpace spill{"", 0};
  Execution execution{1U << 20U, spill};
};

TEST(PatternSize, CountsRepetitionsAsIfWrittenOut) {
  EXPECT_EQ(measure_pattern(R"(a+[]{9}]\x{100}\{9)").positions, 5U);
  EXPECT_EQ(measure_pattern("(a{10}b){2,5}").positions, 60U);
  EXPECT_EQ(measure_pattern("(a{0,10}b?){2,5}").optionals, 58U);
  EXPECT_EQ(measure_pattern(R"((ab)(?i)\Q\E{10,})").positions, 30U);
  EXPECT_EQ(measure_pattern(R"((\w[.\w]\W+){2,5}\\w[\\w]\Q\w\E)").word_classes, 15U);
}

TEST(BoundedRegex, RefusesPatternsBeyondItsLimits) {
  EXPECT_TRUE(BoundedRegex::compile(times(999, "(a)")).has_value());
  EXPECT_THAT(BoundedRegex::compile(times(1000, "(a)")).error().message, HasSubstr("999 groups"));
  EXPECT_THAT(BoundedRegex::compile(times(17, "a{0,1000}")).error().message, HasSubstr("large"));
  for (const std::string_view broken : {"\\", "[", "[^", "(", ")", "(?", "\\p{", "?", "a{9,1}"})
    EXPECT_FALSE(BoundedRegex::compile(broken).has_value()) << broken;
}

TEST(BoundedRegex, FindsOneOfManyWordsInALongText) {
  std::string words = "nobody";
  for (int i = 1000; i < 3000; ++i) words += "|user" + std::to_string(i);
  const std::string text = times(100'000, "user999 ") + "user2345=7";
  const BoundedRegexPtr regex = *BoundedRegex::compile("(" + words + ")=(.)");
  std::array<std::string_view, 3> groups;
  ASSERT_TRUE(*regex->try_find(text, groups));
  EXPECT_THAT(groups, ::testing::ElementsAre("user2345=7", "user2345", "7"));
  EXPECT_FALSE(*regex->try_find(std::string_view(text).substr(0, text.size() - 1)));
}

TEST(BoundedRegex, AShortPatternGetsThroughTheLongestEvent) {
  const BoundedRegexPtr regex = *BoundedRegex::compile(R"(^(\S{1,255}) (\S{1,500}) (.*))");
  const std::string text = "bob /a é" + std::string(900'000, 'y');
  std::array<std::string_view, 4> groups;
  const Result<bool> found = regex->try_find(text, groups);
  ASSERT_TRUE(found.has_value() && *found);
  EXPECT_EQ(groups[2], "/a");
  EXPECT_EQ(groups[3].size(), 900'002U);
}

TEST(BoundedRegex, RefusesManyGroupsInALongMatch) {
  const BoundedRegexPtr regex = *BoundedRegex::compile(times(900, "(a*)"));
  const std::string text(100'000, 'a');
  std::vector<std::string_view> groups(901);
  EXPECT_FALSE(regex->try_find(text, groups).has_value());
  EXPECT_TRUE(*regex->try_find(text));
}

TEST_F(CostlySearch, IsRefusedAndLeavesThePatternUsable) {
  for (int i = 0; i < 2; ++i) {
    EXPECT_THAT(regex->try_find(text).error().message, HasSubstr("too complex"));
    EXPECT_TRUE(*regex->try_find("abx"));
  }
}

TEST_F(CostlySearch, FailsTheQueryWhereNoErrorCanBeReturned) {
  ExpressionMemory scope(execution);
  EXPECT_FALSE(regex->find(text));
  EXPECT_THAT(scope.check("where").error().message, HasSubstr("too complex"));
}

TEST_F(CostlySearch, FailsOnlyTheInnermostTrial) {
  ExpressionMemory scope(execution);
  const SearchTrial outer;
  {
    const SearchTrial inner;
    EXPECT_FALSE(regex->find(text));
    EXPECT_TRUE(SearchTrial::has_failed());
  }
  EXPECT_FALSE(SearchTrial::has_failed());
  EXPECT_TRUE(scope.check("where").has_value());
}

TEST_F(CostlySearch, RunsToItsEndOutsideAQuery) {
  text[6000] = 'x';
  EXPECT_FALSE(regex->try_find(text).has_value());
  EXPECT_TRUE(regex->find(text));
}

TEST_F(CostlySearch, DoesNotStartInACancelledQuery) {
  ExpressionMemory scope(execution);
  execution.cancellation.cancel();
  EXPECT_FALSE(*regex->try_find("x" + text));
  EXPECT_EQ(scope.check("where").error().code, ErrorCode::kCancelled);
}

// The automaton gives up on these, or finds a long match whose groups are costly.
TEST_F(CostlySearch, EndsAtTheDeadlineAlthoughThePatternIsShort) {
  text = times(4, text);
  for (const char* pattern : {"a[ab]{1000}[cd]", "((?:[ab]*a){300})"}) {
    Execution timed{1U << 20U, spill};
    timed.cancellation.set_deadline(std::chrono::steady_clock::now() +
                                    std::chrono::milliseconds(100));
    ExpressionMemory scope(timed);
    std::array<std::string_view, 2> room;
    const BoundedRegexPtr slow = *BoundedRegex::compile(pattern);
    const std::clock_t began = std::clock();
    EXPECT_FALSE(slow->find(text, std::span(room).first(slow->group_count() + 1))) << pattern;
    EXPECT_LT(std::clock() - began, CLOCKS_PER_SEC) << pattern;
    EXPECT_EQ(scope.check("rex").error().code, ErrorCode::kTimeout);
  }
}

TEST_F(CostlySearch, FindsGroupsInTheCallersTextOnAnotherThread) {
  text += "a" + std::string(50, 'b') + "c";
  std::array<std::string_view, 3> groups;
  const BoundedRegexPtr slow = *BoundedRegex::compile("^[ab]*a([ab]{50})(x)?c");
  ASSERT_TRUE(*slow->try_find(text, groups));
  EXPECT_EQ(groups[1].data(), text.data() + text.size() - 51);
  EXPECT_EQ(groups[1].size(), 50U);
  EXPECT_EQ(groups[2].data(), nullptr);
}

}  // namespace
}  // namespace lynxdb::query
