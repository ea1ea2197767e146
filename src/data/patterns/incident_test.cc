// Root exceptions, required words and onsets: what incident analysis builds on.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <vector>

#include "data/patterns/exceptions.h"
#include "data/patterns/message.h"
#include "data/patterns/onset.h"

namespace lynxdb::patterns {
namespace {

TEST(RootException, IsTheInnermostOneInEachLanguage) {
  EXPECT_EQ(
      root_exception("failed\na.Outer: x\n\tat a.B.c(B.java:1)\nCaused by: a.MidException: y\n"
                     "\tSuppressed: a.CloseException\n\tCaused by: a.HiddenException\n"
                     "Caused by: java.io.EOFException\r\n\t... 2 more"),
      "EOFException");
  EXPECT_EQ(root_exception("failed\nTraceback (most recent call last):\n  File \"a.py\", line 1\n"
                           "    f()\napp.DoesNotExist: 7\n\nDuring handling\n\nValueError: x"),
            "DoesNotExist");
  EXPECT_EQ(
      root_exception("System.AggregateException: x\n ---> System.Net.SocketException (111): y"),
      "SocketException");
  EXPECT_EQ(root_exception("TypeError: x\n    at f (a.js:1:2)"), "TypeError");
  EXPECT_EQ(hidden_root_exception("TypeError: x\n    at f (a.js:1:2)"), "");
  EXPECT_EQ(root_exception("settings\nName: a\nError count is 0"), "");
}

TEST(RootException, NarrowsAPatternOnlyIfThePatternNamesOne) {
  const std::string_view message = "job 7 failed\njava.io.EOFException: x";
  EXPECT_TRUE(has_pattern(message, "job <*> failed"));
  EXPECT_TRUE(has_pattern("resp=500 bytes=9932", "resp=<*> bytes=<*>"));
  EXPECT_TRUE(has_pattern("resp=500 bytes=9932", "resp=<size>=<*>"));  // As 0.11.0 wrote it.
  EXPECT_TRUE(has_pattern(message, with_exception("job <*> failed", "EOFException")));
  EXPECT_FALSE(has_pattern(message, with_exception("job <*> failed", "IOException")));
}

TEST(RequiredWords, LeaveOutPlaceholders) {
  EXPECT_THAT(required_words("<time> sent <size> to <host> job_<*> finished"),
              ::testing::ElementsAre("finished", "job_", "sent"));
}

TEST(Onset, IsTheLastingRiseAndNotNoiseOrAnEarlierBurst) {
  for (unsigned seed = 0; seed < 5; ++seed) {
    std::mt19937 random(seed);
    std::vector<double> counts(400);
    for (double& count : counts) count = std::poisson_distribution<int>(2)(random);
    EXPECT_EQ(find_onset(counts, 0), std::nullopt);
    for (std::size_t i = 50; i < 60; ++i) counts[i] += 60;
    EXPECT_EQ(find_onset(counts, 0), 50U);
    EXPECT_EQ(find_onset(counts, 70), std::nullopt);
    for (std::size_t i = 300; i < counts.size(); ++i) counts[i] += 8;
    EXPECT_NEAR(static_cast<double>(find_onset(counts, 0).value_or(0)), 300, 2);
  }
}

}  // namespace
}  // namespace lynxdb::patterns
