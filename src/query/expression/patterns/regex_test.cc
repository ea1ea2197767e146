// Regexes: both spellings of named groups, errors that say what is wrong, matches with positions,
// replacements with groups; hostile patterns cost bounded memory and time.
#include "query/expression/patterns/regex.h"

#include "platform/base/utf8_encoding.h"
#include "query/expression/patterns/regex_literal.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::query {
namespace {

using ::testing::HasSubstr;

RegexPtr regex_of(std::string_view pattern) {
  Result<RegexPtr> regex = Regex::compile(pattern);
  EXPECT_TRUE(regex.has_value()) << pattern;
  return regex ? *regex : nullptr;
}

std::string error_of(std::string_view pattern) {
  const Result<RegexPtr> regex = Regex::compile(pattern);
  return regex ? "" : regex.error().message;
}

std::string replaced(std::string_view pattern, std::string_view text, std::string_view with) {
  std::string out;
  const bool any = RegexReplacement(regex_of(pattern), with).apply(text, out);
  return any ? out : "(no match)";
}

TEST(Regex, FindsAnywhere) {
  EXPECT_TRUE(regex_of("b+")->matches("abbbc"));
  EXPECT_FALSE(regex_of("^b")->matches("ab"));
  EXPECT_TRUE(regex_of("")->matches(""));
  EXPECT_TRUE(regex_of("(?i)ERROR")->matches("an error"));
  EXPECT_TRUE(regex_of("plain text")->matches("some plain text here"));
  EXPECT_FALSE(regex_of("plain text")->matches("Plain Text"));
}

TEST(Regex, TakesNamedGroupsInBothSpellings) {
  for (const char* pattern :
       {"(?P<user>\\w+)=(\\d+)-(?P<id>x)?", "(?<user>\\w+)=(\\d+)-(?<id>x)?"}) {
    const RegexPtr regex = regex_of(pattern);
    ASSERT_EQ(regex->group_count(), 3U);
    ASSERT_EQ(regex->named_groups().size(), 2U);
    EXPECT_EQ(regex->named_groups()[0].name, "user");
    EXPECT_EQ(regex->named_groups()[0].index, 1U);
    EXPECT_EQ(regex->named_groups()[1].name, "id");
    EXPECT_EQ(regex->named_groups()[1].index, 3U);
    std::array<std::string_view, 4> groups;
    ASSERT_TRUE(regex->find("  bob=7- ", groups));
    EXPECT_EQ(groups[0], "bob=7-");
    EXPECT_EQ(groups[1], "bob");
    EXPECT_EQ(groups[2], "7");
    EXPECT_EQ(groups[3].data(), nullptr);
  }
}

TEST(Regex, LeavesEscapesAndClassesAlone) {
  EXPECT_TRUE(regex_of("\\(?<a>")->matches("<a>"));
  EXPECT_TRUE(regex_of("[(?<]x")->matches("<x"));
  EXPECT_TRUE(regex_of("[]a]x")->matches("]x"));
  EXPECT_TRUE(regex_of("[[:alpha:](?<]+1")->matches("ab<1"));
  EXPECT_TRUE(regex_of("\\Q(?<n>\\E")->matches("(?<n>"));
}

// The first match, or "-".
std::string first(std::string_view pattern, std::string_view text, bool ascii_words = false) {
  const Result<RegexPtr> regex = Regex::compile(pattern, ascii_words);
  EXPECT_TRUE(regex.has_value()) << pattern;
  std::array<std::string_view, 1> match;
  const bool found = regex && (*regex)->find(text, match);
  EXPECT_EQ(regex && (*regex)->matches(text), found) << pattern;
  return found ? std::string(match[0]) : "-";
}

TEST(Regex, WordsHaveTheLettersOfAllLanguages) {
  EXPECT_EQ(first("user=(?<u>\\w+)", "user=José ok"), "user=José");
  EXPECT_EQ(first("user=(?<u>\\w+)", "user=Ирина ok"), "user=Ирина");
  EXPECT_EQ(first("\\w+", "«हिन्दी»"), "हिन्दी");  // With marks.
  EXPECT_EQ(first("\\w+", "— ٣_a"), "٣_a");
  EXPECT_EQ(first("\\W+", "José — Ирина"), " — ");
  EXPECT_EQ(first("[\\w.-]+", "<jo.sé-x>"), "jo.sé-x");
  EXPECT_EQ(first("[\\w-.]+", "<jo.sé-x>"), "jo.sé-x");
  EXPECT_EQ(first("[^\\w]+", "é—é"), "—");
  EXPECT_EQ(first("x=([^\\w]+)", "x=—é"), "x=—");
  EXPECT_EQ(first("[]\\w]+", "(é])"), "é]");
  EXPECT_EQ(first("[[:digit:]\\w]+", "-é1-"), "é1");
  EXPECT_EQ(first("(?i)É\\w", "éé"), "éé");
  EXPECT_EQ(first("\\d+|\\s+", "é٣ 3"), " ");
  EXPECT_EQ(replaced("\\w+", "José, Ирина", "<$0>"), "<José>, <Ирина>");
}

TEST(Regex, OnlyTheEscapeStandsForAWord) {
  EXPECT_EQ(first("\\\\w+", "é\\ww"), "\\ww");
  EXPECT_EQ(first("[\\\\w]+", "é\\wé"), "\\w");
  EXPECT_EQ(first("\\Q\\w\\E", "é\\w"), "\\w");
  EXPECT_EQ(first("\\Q\\w", "é"), "-");
}

TEST(Regex, NonWordsInBracketsKnowAllLetters) {
  EXPECT_EQ(first("[^\\W]+", "José"), "José");
  EXPECT_EQ(first("[^\\W\\d_]+", "_1Ирина2"), "Ирина");
  EXPECT_EQ(first("[\\W_]+", "é_—😀é"), "_—😀");
  EXPECT_EQ(first("[\\W-a]+", "é—a-b"), "—a-");
  EXPECT_EQ(first("(?i)[^а-я\\W]+", "ИринаJosé"), "José");
  EXPECT_EQ(first("[\\\\W]+", "é—\\W"), "\\W");
}

// Outside brackets, RE2 itself negates the letters.
TEST(Regex, BracketsChangeNothingAboutNonWords) {
  std::string text;
  for (std::uint32_t code = 0; code < 0x110000; code += code < 0x3000 ? 1 : 97)
    if (code < 0xd800 || code > 0xdfff) base::append_utf8(code, text);
  EXPECT_EQ(replaced("[\\W]+", text, ""), replaced("\\W+", text, ""));
  EXPECT_EQ(replaced("(?i)[^\\W]+", text, ""), replaced("\\w+", text, ""));
}

// Masks rely on it in languages without spaces.
TEST(Regex, WordEdgesAreThoseOfAscii) {
  EXPECT_EQ(first("\\b\\d{4}\\b", "卡号4111已"), "4111");
  EXPECT_EQ(first("\\b\\w+\\b", "José"), "Jos");
}

TEST(Regex, LargePatternsKnowAllLetters) {
  EXPECT_EQ(first("^\\w{900}|^J\\w+", "José"), "José");
  EXPECT_EQ(first("^\\w+|" + std::string(131'065, 'a'), "José"), "José");
  EXPECT_EQ(first("\\w{1,1000}@[\\w.]{1,1000}\\W", "«José@пример.中𠀀»"), "José@пример.中𠀀»");
}

// An alternative that never matches, with more \w than RE2 can hold with all letters.
const std::string kManyWords = "|#\\w{1000}\\w{1000}\\w{1000}";

TEST(Regex, ThousandsOfWordClassesMatchAsAFewDo) {
  // With the Kelvin sign, the long s, and bytes that are not UTF-8.
  const std::string text =
      "José — ÉÀ ирина Ёж αβγ.हिन्दी ٣ 中文𠀀😀 \u212a\u017f ks \xc3é\xa9 \xed\xa0\x80 ª\xe4\xb8";
  for (const std::string pattern : {"\\w+",           "\\W+",
                                    "[\\w-.]+",       "[^\\w ]",
                                    "[\\W]",          "(\\w)(x)?(\\w*)",
                                    "é\\W|ж",         "(?i)é\\w",
                                    "[а-я]+\\w",      "(?i)[^а-я\\W]",
                                    "\\p{Greek}+",    "\\pN|\\PL",
                                    "[\\p{Han}.]\\w", "\\xe9|\\x{4e2d}",
                                    "[\\300-\\311]",  "\\Q\\中\\E|\\Q文\\E\\w",
                                    "(?i)k\\w|s",     "\\w\\b.",
                                    "^\\w|.$",        "\\w*",
                                    "[^α-β\\W]+",     "(?i)[\\W_]+"})
    EXPECT_EQ(replaced("(?:" + pattern + ")" + kManyWords, text, "<$0|$1|$2|$3>"),
              replaced(pattern, text, "<$0|$1|$2|$3>"))
        << pattern;
}

TEST(Regex, ThousandsOfWordClassesGiveGroupsInTheCallersText) {
  const std::string text = "— Ирина";
  std::array<std::string_view, 3> groups;
  ASSERT_TRUE(regex_of("(\\w+)(x)?" + kManyWords)->find(text, groups));
  EXPECT_EQ(groups[1].data(), text.data() + text.find("И"));
  EXPECT_EQ(groups[1], "Ирина");
  EXPECT_EQ(groups[2].data(), nullptr);
}

// The parser cannot be cancelled, and stops compiling patterns by this cost.
TEST(Regex, ChoosingStandInsCountsAsCompileCost) {
  EXPECT_LT(regex_of("\\w{1000}")->compile_cost(), 10'000U);
  EXPECT_GT(regex_of("a" + kManyWords)->compile_cost(), 1'000'000U);
}

TEST(Regex, RefusesThousandsOfWordClassesBesideHundredsOfLetters) {
  const auto letters = [](int count) {
    std::string pattern;
    for (int i = 0; i < count; ++i) pattern += fmt::format("\\x{{{:x}}}", 0x4e00 + i);
    return pattern;
  };
  EXPECT_EQ(error_of(letters(256) + kManyWords), "");
  EXPECT_THAT(error_of(letters(257) + kManyWords), HasSubstr("too many \\w"));
  EXPECT_THAT(error_of(letters(256) + kManyWords + kManyWords), HasSubstr("too many \\w"));
  EXPECT_TRUE(Regex::compile(letters(257) + kManyWords, true).has_value());
}

TEST(Regex, WordsMayBeThoseOfAscii) {
  EXPECT_EQ(first("user=(?<u>\\w+)", "user=José", true), "user=Jos");
  EXPECT_EQ(first("\\w+", "éa", true), "a");
  EXPECT_EQ(first("[\\w]+|x", "éa", true), "a");
}

TEST(Regex, SaysWhatIsWrong) {
  EXPECT_THAT(error_of("(a"), HasSubstr("invalid regex"));
  EXPECT_THAT(error_of("a(?=b)"), HasSubstr("look-ahead"));
  EXPECT_THAT(error_of("a(?!b)"), HasSubstr("look-ahead"));
  EXPECT_THAT(error_of("(?<=a)b"), HasSubstr("look-behind"));
  EXPECT_THAT(error_of("(?<!a)b"), HasSubstr("look-behind"));
  EXPECT_THAT(error_of("(a)\\1"), HasSubstr("back-reference"));
  EXPECT_THAT(error_of("(?P<n>a)(?P=n)"), HasSubstr("back-reference"));
  EXPECT_THAT(error_of("(?>a)"), HasSubstr("atomic"));
  EXPECT_THAT(error_of("((a{1000}){1000}){1000}"), HasSubstr("invalid regex"));
  EXPECT_THAT(error_of(std::string(140'000, 'a')), HasSubstr("128 KiB"));
  EXPECT_THAT(error_of("a\\"), HasSubstr("invalid regex"));
  EXPECT_THAT(error_of("[a"), HasSubstr("invalid regex"));
}

TEST(Regex, WalksThroughAllMatchesWithoutRepeatingEmptyOnes) {
  const RegexPtr regex = regex_of("x*");
  const std::string_view text = "aüx";
  std::vector<std::string_view> found;
  std::array<std::string_view, 1> group;
  for (std::size_t at = 0; regex->find(text, group, at); at = Regex::after(text, group[0]))
    found.push_back(group[0]);
  EXPECT_THAT(found, ::testing::ElementsAre("", "", "x", ""));
}

// In quadratic time this would take a quarter of an hour.
TEST(Regex, WalksThroughManyMatchesOfOneChoiceInLinearTime) {
  const std::string text = std::string(std::size_t{1} << 20U, 'a') + std::string(16U << 20U, ' ');
  std::string replaced;
  EXPECT_TRUE(RegexReplacement(regex_of("a|b"), "").apply(text, replaced, text.size()));
  EXPECT_EQ(replaced.size(), 16U << 20U);
}

TEST(Regex, FindsTheFirstOfSeveralChoicesAtAnyDistance) {
  const RegexPtr regex = regex_of(R"(\d*(?:timeout|me|refused)!)");
  std::array<std::string_view, 1> group;
  for (const std::size_t near : {1024, 9 * 1024, 73 * 1024})
    for (std::size_t gap = near - 12; gap < near + 4; ++gap) {
      const std::string text = "me" + std::string(gap, ' ') + "12timeout! me! refused!";
      ASSERT_TRUE(regex->find(text, group));
      EXPECT_EQ(group[0], "12timeout!") << gap;
    }
}

TEST(Regex, StaysLinearOnPatternsThatExplodeElsewhere) {
  EXPECT_FALSE(regex_of("^(a+)+$")->matches(std::string(50'000, 'a') + "b"));
}

TEST(RegexLiteral, IsWhatEveryMatchContains) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"status=5\\d\\d", "status=5"},
      {"took (\\d+)ms", "took "},
      {"(?P<a>x+) end", " end"},
      {"(?<a>x) end", " end"},
      {"abc|def", ""},
      {"(abc|def)gh", "gh"},
      {"abcd*", "abc"},
      {"abcd?e", "abc"},
      {"abc{0,2}d", "ab"},
      {"abc+d", "abc"},
      {"level={error|warn}", ""},
      {"id={abcd}", "abcd"},
      {"(?i)abc", ""},
      {"a\\.b\\/c", "a.b/c"},
      {"x[abc]+yyy", "yyy"},
      {"[]x]yy", "yy"},
      {"[[:alpha:]]yy", ""},
      {"\\Qa|b\\E", ""},
      {"\\x41bc", ""},
      {"\\pLabc", ""},
      {"(a(b|c)[)]d)?ef", "ef"},
      {"grü*n", "gr"},
      {"^abc$", "abc"},
      {"(\\))abc", "abc"},
      {"a.bc", "bc"},
      {"(?:x|y)z(?s:.)", ""},
  };
  for (const auto& [pattern, literal] : cases)
    EXPECT_EQ(required_literal(pattern), literal) << pattern;
}

// All patterns of a few parts against all short texts: the literal never hides a match.
TEST(RegexLiteral, NeverChangesWhatMatches) {
  const std::vector<std::string> parts = {"abc", "a",       "b?",    "(b|c)", "[ab]+", "c*", "|",
                                          "\\w", "(?:ab)?", "{0,1}", "^",     "$",     "."};
  std::vector<std::string> texts{""};
  for (std::size_t i = 0; texts.size() < 1000; ++i)
    for (const char letter : {'a', 'b', 'c'}) texts.push_back(texts[i] + letter);
  for (const std::string& a : parts)
    for (const std::string& b : parts)
      for (const std::string& c : parts) {
        const std::string pattern = a + b + c;
        const Result<RegexPtr> regex = Regex::compile(pattern);
        // An empty group in front proves nothing, so this one has no literal.
        const Result<RegexPtr> plain = Regex::compile("(?:" + pattern + ")");
        ASSERT_EQ(regex.has_value(), plain.has_value()) << pattern;
        if (!regex) continue;
        for (std::size_t i = 0; i < texts.size(); i += 7) {
          std::array<std::string_view, 1> x;
          std::array<std::string_view, 1> y;
          ASSERT_EQ((*regex)->matches(texts[i]), (*plain)->matches(texts[i]))
              << pattern << " " << texts[i];
          ASSERT_EQ((*regex)->find(texts[i], x), (*plain)->find(texts[i], y))
              << pattern << " " << texts[i];
          ASSERT_EQ(x[0], y[0]) << pattern << " " << texts[i];
        }
      }
}

TEST(RegexReplacement, PutsGroupsIn) {
  EXPECT_EQ(replaced("(\\w)(\\d)", "a1 b2", "$2\\1"), "1a 2b");
  EXPECT_EQ(replaced("(?<n>\\d)", "a1", "<${n}${1}>"), "a<11>");
  EXPECT_EQ(replaced("a", "aba", "$0$0"), "aabaa");
  EXPECT_EQ(replaced("a", "a", "$9${no}"), "");
  EXPECT_EQ(replaced("a", "a", "$$ \\\\ $"), "$ \\ $");
  EXPECT_EQ(replaced("b", "a", "x"), "(no match)");
  EXPECT_EQ(replaced("", "ab", "-"), "-a-b-");
  EXPECT_EQ(replaced("^", "\xff\xfe", "x"), "x\xff\xfe");
}

}  // namespace
}  // namespace lynxdb::query
