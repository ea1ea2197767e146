// Matching without an engine gives what RE2 gives, or says that it does not know.
#include "query/expression/patterns/regex_direct.h"

#include <gtest/gtest.h>
#include <re2/re2.h>

#include <array>
#include <random>

#include "platform/base/sanitized_testing.h"
#include "query/expression/patterns/regex.h"
#include "query/expression/patterns/regex_testing.h"

namespace lynxdb::query {
namespace {

using Found = DirectMatcher::Found;

TEST(DirectMatcher, AnswersUsualPatternsItself) {
  const std::string_view line =
      "Failed password for invalid user pi from 10.2.3.4 port 22: <a.b@example.org> took 1.5 ms";
  const std::pair<const char*, const char*> cases[] = {
      {R"(port (?<p>\d+))", "22"},
      {R"(for (?:invalid user )?(\S+) from)", "pi"},
      {R"(([\w.]+)@\w+\.(?:com|org))", "a.b"},
      {R"(\b(\d{1,3}(?:\.\d{1,3}){3})\b)", "10.2.3.4"},
      {R"((?i)^FAILED (.*?) FOR)", "password"},
      {R"(.* (\S+) ms$)", "1.5"}};
  for (const auto& [pattern, captured] : cases) {
    std::array<std::string_view, 2> groups;
    ASSERT_EQ(DirectMatcher::compile(pattern).value().find(line, groups, 0), Found::kYes)
        << pattern;
    EXPECT_EQ(groups[1], captured) << pattern;
  }
}

TEST(DirectMatcher, FindsTheFirstRunThatIsLongEnough) {
  const DirectMatcher ids = *DirectMatcher::compile("[0-9a-f]{4,}");
  std::array<std::string_view, 1> match;
  ASSERT_EQ(ids.find("bad id 12ab3, c0de", match, 0), Found::kYes);
  EXPECT_EQ(match[0], "12ab3");
  ASSERT_EQ(ids.find("bad id 12ab3, c0de", match, 9), Found::kYes);
  EXPECT_EQ(match[0], "c0de");
  EXPECT_EQ(ids.find("bad id 12ab3, c0de", match, 15), Found::kNo);
}

TEST(DirectMatcher, LeavesRareAndLargePatternsToTheEngine) {
  for (const char* pattern : {"a([[:digit:]]+)", "\\Qa\\E", "a([\xc3\xa4]+)", "(?i)\xc3\xa4",
                              "a(\\pN+)", "\\x41", "(a*)*", "(a|)+", "(a|bc){500}", "a{01}"})
    EXPECT_FALSE(DirectMatcher::compile(pattern).has_value()) << pattern;
}

TEST(DirectMatcher, AsksTheEngineAboutBytesBeyondAsciiInOpenClasses) {
  std::array<std::string_view, 2> groups;
  const DirectMatcher open = *DirectMatcher::compile("a=([^ ]+)");
  EXPECT_EQ(open.find("a=x y\xc3\xa4", groups, 0), Found::kYes);
  EXPECT_EQ(open.find("a=x\xc3\xa4 y", groups, 0), Found::kUnknown);
  const DirectMatcher closed = *DirectMatcher::compile("a=([a-z]+)");
  EXPECT_EQ(closed.find("a=x\xc3\xa4 y", groups, 0), Found::kYes);
  EXPECT_EQ(groups[1], "x");
  for (const char* words : {"a=(\\w+)", "a=(\\W*)", "a=([^\\w]*)", "a=([.\\w]+)"}) {
    EXPECT_EQ(DirectMatcher::compile(words)->find("a=\xc3\xa4", groups, 0), Found::kUnknown)
        << words;
  }
  EXPECT_EQ(DirectMatcher::compile("a=(\\w+)", true)->find("a=\xc3\xa4", groups, 0), Found::kNo);
}

TEST(DirectMatcher, GivesUpWhereItWouldTakeLong) {
  const std::string text = std::string(200'000, 'a') + "?!";
  for (const char* pattern : {"a([a-z]+)[!=]", "(a+)+$", "(a|aa)*b?$", "a.*?a.*?a.*?[bc]"})
    EXPECT_EQ(DirectMatcher::compile(pattern)->find(text, {}, 0), Found::kUnknown) << pattern;
}

class RandomPatterns {
 public:
  explicit RandomPatterns(std::uint32_t seed) : random_(seed) {}

  std::size_t below(std::size_t n) { return random_() % n; }

  std::string pattern(std::size_t depth = 0) {
    std::string all;
    for (std::size_t parts = below(depth == 0 ? 6 : 4); parts > 0; --parts) {
      if (below(12) == 0)
        all += one_of({"^", "$", "\\b", "\\B", "\\A", "\\z", "(?i)", "(?m)", "(?s)", "(?U)", "|"});
      all += depth < 2 && below(3) == 0 ? group(depth) : std::string(atom());
      if (below(3) == 0)
        all += one_of({"+", "+", "*", "?", "+?", "*?", "??", "{2}", "{1,3}", "{2,}", "{0,2}?"});
    }
    return all;
  }

  std::string text() {
    const bool is_ascii = below(3) != 0;
    std::string all;
    for (std::size_t pieces = below(below(8) == 0 ? 80 : 16); pieces > 0; --pieces) {
      if (!is_ascii && below(5) == 0)
        all += one_of({"\xc3\xa4", "\xff", "\xc3", "\xe2\x84\xaa", "\xc5\xbf"});
      all += one_of({"a", "a", "b", "ab", "A", "1", " ", "=", ".", "-", "]", "\n", "k", "{", "_"});
    }
    return all;
  }

 private:
  std::string_view one_of(std::initializer_list<std::string_view> choices) {
    return choices.begin()[below(choices.size())];
  }

  std::string_view atom() {
    if (below(2) == 0)
      return one_of(
          {"a", "b", "ab", "1", " ", "=", "\\.", "-", "]", "K", "s", "\\n", "\xc3\xa4", "{"});
    return one_of({".",    "\\d",  "\\D",   "\\w",   "\\W",     "\\s",    "\\S",
                   "[a]",  "[^a]", "[ab1]", "[^ ]",  "[a-k]",   "[^\\d]", "[\\w.]",
                   "[-a]", "[a-]", "[]a]",  "[^]1]", "[a-b-1]", "[^\\W]", "[\\d-b]"});
  }

  std::string group(std::size_t depth) {
    std::string all(one_of({"(", "(", "(", "(?:", "(?i:", "(?-i:"}));
    all += pattern(depth + 1);
    while (below(3) == 0) all += "|" + pattern(depth + 1);
    return all + ")";
  }

  std::mt19937 random_;
};

TEST(DirectMatcher, AgreesWithTheEngineOnAnyPatternAndText) {
  constexpr std::size_t kPatterns = base::testing::kIsSanitized ? 500 : 2500;
  RandomPatterns random(17);
  std::size_t matches = 0;
  std::size_t misses = 0;
  for (std::size_t round = 0; round < kPatterns; ++round) {
    const std::string pattern = random.pattern();
    const re2::RE2 engine(pattern, re2::RE2::Quiet);
    const std::optional<DirectMatcher> matcher =
        engine.ok() ? DirectMatcher::compile(pattern, true) : std::nullopt;
    if (!matcher) continue;
    const int count = engine.NumberOfCapturingGroups() + 1;
    for (int i = 0; i < 20; ++i) {
      const std::string text = random.text();
      const std::size_t start = random.below(2) * random.below(text.size() + 1);
      std::vector<std::string_view> groups(count);
      const Found found = matcher->find(text, groups, start);
      if (found == Found::kUnknown) continue;
      std::vector<re2::StringPiece> expected(count);
      const bool is_match =
          engine.Match(text, start, text.size(), re2::RE2::UNANCHORED, expected.data(), count);
      ASSERT_EQ(found == Found::kYes, is_match) << pattern << " in '" << text << "' from " << start;
      ++(is_match ? matches : misses);
      for (int g = 0; is_match && g < count; ++g) {
        ASSERT_TRUE(groups[g].data() == expected[g].data() &&
                    groups[g].size() == expected[g].size())
            << "group " << g << " of " << pattern << " in '" << text << "' from " << start;
      }
    }
  }
  EXPECT_GT(matches, 3 * kPatterns);
  EXPECT_GT(misses, 3 * kPatterns);
}

// Stray characters give the odd syntax on which two parsers may disagree.
TEST(DirectMatcher, GivesAllMatchesAndGroupsOfTheEngineAlsoForMutatedPatterns) {
  constexpr std::size_t kPatterns = base::testing::kIsSanitized ? 200 : 1000;
  constexpr std::string_view kStray = "\\[]^-{},()?:|*+$.012abiQEdw";
  RandomPatterns random(19);
  std::size_t matches = 0;
  for (std::size_t round = 0; round < kPatterns; ++round) {
    std::string pattern = random.pattern();
    for (std::size_t edits = random.below(3); edits > 0; --edits)
      pattern.replace(random.below(pattern.size() + 1), random.below(2), 1,
                      kStray[random.below(kStray.size())]);
    RegexComparison comparison(pattern);
    for (int i = 0; i < 8 && comparison.is_valid(); ++i) {
      const std::string text = random.text();
      ASSERT_EQ(comparison.difference(text), "") << pattern << " in '" << text << "'";
    }
    matches += comparison.matches_compared();
  }
  EXPECT_GT(matches, 5 * kPatterns);
}

TEST(DirectMatcher, FindsMatchesOfClassesAtAnyPlaceOfALongText) {
  const std::pair<const char*, std::string> cases[] = {
      {R"(\d{3}-\d{2}-\d{4})", "123-45-6789"},
      {R"(\b\d{1,3}\.\d{1,3}\.\d+)", "10.2.345"},
      {R"([a-z]+\d [A-Z]{2}x?)", "web1 DE"},
      {R"((?:[a-z]+|_+)\d{30}[A-F])", "off" + std::string(30, '7') + "C"},
      {R"([0-9a-f]{8})", "00c0ffee"}};
  const std::string others = "1.x 12-3 q1 D 123-45-678 #";
  for (const auto& [pattern, match] : cases) {
    const RegexTree tree = *parse_regex(pattern, true);
    ASSERT_TRUE(stencil_of(tree, landmarks_of(tree)).has_value()) << pattern;
    const DirectMatcher matcher = *DirectMatcher::compile(pattern, true);
    for (std::size_t before = 0; before < 100; ++before) {
      for (const std::size_t behind : {0U, 1U, 40U}) {
        const std::string head = (before % 2 == 0 ? "" : others) + std::string(before, ' ');
        const std::string text = head + match + std::string(behind, '!');
        std::array<std::string_view, 1> found;
        ASSERT_EQ(matcher.find(text, found, 0), Found::kYes) << pattern << " in " << text;
        ASSERT_EQ(found[0], match) << text;
        ASSERT_EQ(matcher.find(text, found, head.size() + 4), Found::kNo) << text;
      }
    }
  }
}

TEST(DirectMatcher, KeepsAFixedTextThatNoStencilHas) {
  const RegexTree tree = *parse_regex(R"(\d{4}.*y)", true);
  EXPECT_FALSE(stencil_of(tree, landmarks_of(tree)).has_value());
}

TEST(DirectMatcher, AgreesWithTheEngineWhereWordsHaveAllLetters) {
  RandomPatterns random(18);
  std::size_t answers = 0;
  for (int round = 0; round < 300; ++round) {
    const std::string pattern = random.pattern();
    // A pattern with \Q is left to the engine.
    const Result<RegexPtr> engine = Regex::compile(pattern + "\\Q\\E");
    const std::optional<DirectMatcher> matcher =
        engine ? DirectMatcher::compile(pattern) : std::nullopt;
    for (int i = 0; matcher && i < 20; ++i) {
      const std::string text = random.text();
      SCOPED_TRACE(pattern + " in '" + text + "'");
      std::array<std::string_view, 3> groups;
      std::array<std::string_view, 3> expected;
      const Found found = matcher->find(text, groups, 0);
      if (found == Found::kUnknown) continue;
      ++answers;
      ASSERT_EQ(found == Found::kYes, (*engine)->find(text, expected));
      if (found == Found::kYes) ASSERT_EQ(groups, expected);
    }
  }
  EXPECT_GT(answers, 2000U);
}

}  // namespace
}  // namespace lynxdb::query
