// Lines that begin with a time of day are told from those that only look like it.
#include "data/event/time/clock_lines.h"

#include <gtest/gtest.h>

#include <string>

#include "data/event/time/time_format.h"

namespace lynxdb::event {
namespace {

constexpr std::int64_t kReceipt = 1'768'473'000'000'000'000;  // 2026-01-15T10:30:00Z

std::string clock_in(std::string_view line) {
  const auto found = clock_at_start(line, {.receipt_ns = kReceipt, .clock_before_ns = kReceipt});
  return found ? format_time(found->ns, "%FT%H:%M:%S.%N").substr(0, 23) : "none";
}

TEST(ClockLines, BeginWithATimeOfDay) {
  for (const char* line :
       {"10:30:01.250 [main] INFO  c.e.App - started", "10:30:01,250 INFO  [org.jboss.as] x",
        "[10:30:01.250] [Server thread/INFO]: x", "[10:30:01:250] x", "INFO  10:30:01,250 x",
        "[WARN] 10:30:01.250 x", "ERROR: [10:30:01.250] x", "\x1b[32m10:30:01.250\x1b[0m x",
        "10:30:01.250 AM x", "top - 10:30:01.250 up", "10:30:01.250 UTC x", "11:30:01.250 +0100 x",
        "10:30:01.250"})
    EXPECT_EQ(clock_in(line), "2026-01-15T10:30:01.250") << line;
  EXPECT_EQ(clock_in("[main] [10:30:01.250] x"), "2026-01-15T10:30:01.250");
  EXPECT_EQ(clock_in("MSI (c) (34:F8) [10:30:01:250]: x"), "2026-01-15T10:30:01.250");
  EXPECT_EQ(clock_in("9:30:01 PM x"), "2026-01-15T21:30:01.000");
  for (const char* line : {"10:31AM INF x", "[10:31] <amy> x", "10:31 < amy> x", "10:31 -!- x"})
    EXPECT_EQ(clock_in(line), "2026-01-15T10:31:00.000") << line;
}

TEST(ClockLines, OtherLinesDoNot) {
  for (const char* line : {"", "x 10:30:01", " 10:30:01", "10:30 x", "10:30", "[10:30 x]",
                           "10:30:011", "25:30:01 x", "10:61:01 x", "10:30:01:22:33:44 x",
                           "10:30:01::1", "10:30:01-11:30:01", "00:00:01,000 --> 00:00:02,000",
                           "10:30:01/x", "1:2:3 x", "2026-01-15 10:30:01", "INFORMATION 10:30:01"})
    EXPECT_EQ(clock_in(line), "none") << line;
}

TEST(ClockLines, TellWhetherALogHasNoDates) {
  EXPECT_TRUE(has_clocks_alone("10:30:01 since 2025-01-01 10:00:00\nat x\nat y\n10:30:02 b\n"));
  EXPECT_TRUE(has_clocks_alone("10:30:01 a"));
  EXPECT_TRUE(has_clocks_alone("Server 1.2\n\n10:30:01 a\n10:30:02 b\n"));
  EXPECT_FALSE(has_clocks_alone("took\n10:30:01 a\n"));
  EXPECT_FALSE(has_clocks_alone("2026-01-15 10:30:00 a\n10:30:01 x\n"));
  EXPECT_FALSE(has_clocks_alone("{\"a\":1}\n{\"a\":2}\n10:30:01 x\n10:30:01 x\n"));
  EXPECT_FALSE(has_clocks_alone("10:30:01 15/01/2026 a\n10:30:02 15/01/2026 a\n"));
  EXPECT_FALSE(has_clocks_alone(""));
}

}  // namespace
}  // namespace lynxdb::event
