// The nodes that report a skewed clock are the ones whose clocks are wrong.
#include "node/cluster/clock_skew.h"

#include <gtest/gtest.h>

#include <string>

namespace lynxdb::node {
namespace {

constexpr std::int64_t kSkewMonthS = std::int64_t{30} * 86400;

// One letter for each node: + or - if it reports being ahead or behind. Times are in seconds.
std::string skew_reports(const std::vector<std::int64_t>& clocks, std::int64_t trusted = 0) {
  constexpr std::int64_t kNs = 1'000'000'000;
  std::string letters;
  for (std::size_t own = 0; own < clocks.size(); ++own) {
    std::vector<std::int64_t> others;
    for (std::size_t i = 0; i < clocks.size(); ++i)
      if (i != own) others.push_back((clocks[i] - clocks[own]) * kNs);
    const auto problem = clock_skew_problem(others, (trusted - clocks[own]) * kNs, {});
    if (!problem) letters += '.';
    if (problem) letters += problem->message.find("ahead") == std::string::npos ? '-' : '+';
  }
  return letters;
}

TEST(ClockSkew, IsReportedByTheNodesThatLeftTrustedTime) {
  EXPECT_EQ(skew_reports({0, 2, -2}), "...");
  EXPECT_EQ(skew_reports({0, 60, 0}), ".+.");
  EXPECT_EQ(skew_reports({0, 0, -kSkewMonthS}), "..-");
  EXPECT_EQ(skew_reports({kSkewMonthS, kSkewMonthS, 0}), "++.");
  EXPECT_EQ(skew_reports({kSkewMonthS, -kSkewMonthS, 0}), "+-.");
  EXPECT_EQ(skew_reports({kSkewMonthS, 0}), "+.");
}

TEST(ClockSkew, GoesByTheMajorityAfterAllNodesWereOff) {
  EXPECT_EQ(skew_reports({0, 0, 0}, -kSkewMonthS), "...");
  EXPECT_EQ(skew_reports({0, 0, 3600}, -kSkewMonthS), "..+");
}

}  // namespace
}  // namespace lynxdb::node
