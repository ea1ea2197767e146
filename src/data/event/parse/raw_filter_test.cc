// Lines that a search refuses before they are parsed, one by one and in whole chunks.
#include "data/event/parse/raw_filter.h"

#include <gtest/gtest.h>

namespace lynxdb::event {
namespace {

std::vector<std::string> candidates(const std::vector<std::string>& needles,
                                    std::string_view lines) {
  std::vector<std::string> found;
  const Candidates candidates = RawFilter(needles).find_candidates(lines, {});
  std::size_t refused = candidates.refused_behind;
  for (const Candidates::Line& line : candidates.lines) {
    found.emplace_back(lines.substr(line.begin, lines.find('\n', line.begin) - line.begin));
    refused += line.refused_before;
  }
  EXPECT_EQ(found.size() + refused, 5U);
  return found;
}

constexpr std::string_view kLines = "one /x\ntwo \\/X\nthree\nfour \\/x /x\nfive\n";

TEST(RawFilter, WantsOneLineOfANeedle) {
  const RawFilter filter({"/x\n\\/x"});
  EXPECT_FALSE(filter.is_empty());
  EXPECT_TRUE(filter.may_match("a /X"));
  EXPECT_TRUE(filter.may_match("a \\/x"));
  EXPECT_FALSE(filter.may_match("a x"));
}

TEST(RawFilter, WantsAllNeedles) {
  const RawFilter filter({"a", "/x\n\\/x"});
  EXPECT_TRUE(filter.may_match("a \\/x"));
  EXPECT_FALSE(filter.may_match("b \\/x"));
  EXPECT_FALSE(filter.may_match("a"));
}

TEST(RawFilter, FindsTheLinesOfAChunk) {
  using Found = std::vector<std::string>;
  EXPECT_EQ(candidates({"five"}, kLines), Found{"five"});
  EXPECT_EQ(candidates({"\\/x\n/x"}, kLines), (Found{"one /x", "two \\/X", "four \\/x /x"}));
  EXPECT_EQ(candidates({"one\nfive\nthree"}, kLines), (Found{"one /x", "three", "five"}));
  EXPECT_EQ(candidates({"six\nseven"}, kLines), Found{});
}

}  // namespace
}  // namespace lynxdb::event
