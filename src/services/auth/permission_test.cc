// Patterns fit what the shell's would.
#include "services/auth/permission.h"

#include <fnmatch.h>
#include <gtest/gtest.h>

namespace lynxdb::auth {
namespace {

std::vector<std::string> all_words(std::string_view letters) {
  std::vector<std::string> words = {""};
  for (std::size_t i = 0; words[i].size() < 5; ++i)
    for (const char letter : letters) words.push_back(words[i] + letter);
  return words;
}

TEST(Pattern, FitsAsFnmatchDoes) {
  const std::vector<std::string> names = all_words("aA");
  for (const std::string& pattern : all_words("aA*"))
    for (const std::string& name : names)
      ASSERT_EQ(matches_pattern(pattern, name), ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0)
          << pattern << " " << name;
}

}  // namespace
}  // namespace lynxdb::auth
