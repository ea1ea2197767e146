// A problem is reported for as long as its check finds it, with the time when it began.
#include "platform/base/problems.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

namespace lynxdb::base {
namespace {

TEST(Problems, KeepsTheStartOfACauseUntilItEnds) {
  ManualClock clock(100);
  Problems problems(clock);
  std::string message = "1 s";
  problems.add([&](std::vector<Problem>& out) {
    if (!message.empty()) out.push_back({.cause = "slow", .message = message});
  });
  EXPECT_EQ(problems.current().at(0).since_ns, 100);
  clock.advance(std::chrono::nanoseconds(50));
  message = "2 s";
  EXPECT_EQ(problems.current(),
            (std::vector<Problem>{{.cause = "slow", .message = "2 s", .since_ns = 100}}));
  message.clear();
  EXPECT_TRUE(problems.current().empty());
  message = "3 s";
  EXPECT_EQ(problems.current().at(0).since_ns, 150);
}

TEST(Problems, PrefersTheTimeThatACheckGives) {
  Problems problems;
  problems.add([](std::vector<Problem>& out) {
    out.push_back({.cause = "away", .message = "m", .since_ns = 7});
  });
  EXPECT_EQ(problems.current().at(0).since_ns, 7);
}

TEST(Problems, AScopedCheckEndsWithItsRegistration) {
  Problems problems;
  Problems::Registration registration = problems.add_scoped(
      [](std::vector<Problem>& out) { out.push_back({.cause = "first", .message = "m"}); });
  problems.add(
      [](std::vector<Problem>& out) { out.push_back({.cause = "second", .message = "m"}); });
  EXPECT_EQ(problems.current().at(0).cause, "first");
  registration.reset();
  ASSERT_EQ(problems.current().size(), 1U);
  EXPECT_EQ(problems.current().at(0).cause, "second");
}

TEST(Problems, BoundsTheirNumberAndCutsTextBetweenCharacters) {
  Problems problems;
  std::string text;
  while (text.size() < 2 * Problems::kTextBytesMax) text += "é";
  problems.add([&](std::vector<Problem>& out) {
    out.resize(1000, {.cause = "many", .message = text, .advice = text});
  });
  const std::vector<Problem> found = problems.current();
  ASSERT_EQ(found.size(), Problems::kProblemsMax);
  EXPECT_LE(found[0].message.size(), Problems::kTextBytesMax);
  EXPECT_TRUE(found[0].message.ends_with("é..."));
  EXPECT_EQ(found[0].advice, found[0].message);
}

}  // namespace
}  // namespace lynxdb::base
