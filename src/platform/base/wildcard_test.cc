// Patterns match what the shell's would, and their stars take what a search by trial finds first.
#include "platform/base/wildcard.h"

#include <fnmatch.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace lynxdb::base {
namespace {

std::vector<std::string> short_words_of(std::string_view letters) {
  std::vector<std::string> words = {""};
  for (std::size_t i = 0; words[i].size() < 5; ++i)
    for (const char letter : letters) words.push_back(words[i] + letter);
  return words;
}

// The text of each star, followed by a comma.
std::string runs_by_trial(const std::string& pattern, const std::string& text) {
  if (pattern.empty()) return "";
  const std::string rest = pattern.substr(1);
  if (pattern[0] != '*') return runs_by_trial(rest, text.substr(1));
  std::size_t length = 0;
  while (::fnmatch(rest.c_str(), text.c_str() + length, 0) != 0) ++length;
  return text.substr(0, length) + "," + runs_by_trial(rest, text.substr(length));
}

TEST(Wildcards, MatchAsFnmatchDoesWithTheShortestRunsFirst) {
  const std::vector<std::string> texts = short_words_of("aA");
  for (const std::string& pattern : short_words_of("aA*")) {
    for (const std::string& text : texts) {
      const bool matches = ::fnmatch(pattern.c_str(), text.c_str(), 0) == 0;
      ASSERT_EQ(matches_wildcards(pattern, text), matches) << pattern << " " << text;
      if (!matches) continue;
      std::string runs;
      matches_wildcards(pattern, text, [&](std::string_view run) { runs.append(run) += ','; });
      ASSERT_EQ(runs, runs_by_trial(pattern, text)) << pattern << " " << text;
    }
  }
}

TEST(Wildcards, HaveNoOtherSpecialCharacter) {
  EXPECT_FALSE(matches_wildcards("?", "a"));
  EXPECT_FALSE(matches_wildcards("[a]", "a"));
  EXPECT_TRUE(matches_wildcards("\\*", "\\a"));
}

}  // namespace
}  // namespace lynxdb::base
