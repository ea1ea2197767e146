// Logs without dates: each time of day has the right one, counted back from the last.
#include "data/event/time/log_dates.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "data/event/time/time_format.h"

namespace lynxdb::event {
namespace {

constexpr std::int64_t kToday = 1'768'473'000'000'000'000;  // 2026-01-15T10:30:00Z

using Times = std::vector<std::string>;

// Of lines that are nothing but a clock: days of January 2026, and the clock.
Times times(const std::vector<std::string>& clocks, std::string_view written) {
  std::string lines;
  for (const std::string& clock : clocks) lines += clock + '\n';
  const std::int64_t written_ns = *parse_timestamp(written, {});
  TimestampDefaults defaults{.receipt_ns = written_ns, .clock_before_ns = written_ns};
  defaults.clock_before_ns = dated_start(*clocks_of(lines, defaults), written_ns, {});
  Times found;
  for (const std::string& clock : clocks) {
    defaults.clock_before_ns = clock_at_start(clock, defaults)->ns;
    found.push_back(format_time(defaults.clock_before_ns, "%d %H:%M:%S"));
  }
  return found;
}

TEST(LogDates, HaveDatesThatAreCountedBack) {
  EXPECT_EQ(
      times({"08:00:00", "21:00:00", "00:00:01", "23:00:00", "01:00:00"}, "2026-01-15T01:00:02Z"),
      (Times{"13 08:00:00", "13 21:00:00", "14 00:00:01", "14 23:00:00", "15 01:00:00"}));
  // A time that is ahead of the last change is of the day before.
  EXPECT_EQ(times({"15:00:00", "15:00:01"}, "2026-01-15T10:00:00Z"),
            (Times{"14 15:00:00", "14 15:00:01"}));
  // Lines of two threads cross, also at midnight.
  EXPECT_EQ(times({"10:00:02", "10:00:01", "23:59:59", "00:00:00", "23:59:59", "00:00:01"},
                  "2026-01-15T00:00:02Z"),
            (Times{"14 10:00:02", "14 10:00:01", "14 23:59:59", "15 00:00:00", "14 23:59:59",
                   "15 00:00:01"}));
  // A job of every night.
  EXPECT_EQ(times({"03:00:01", "03:00:40", "03:00:01", "03:00:39"}, "2026-01-15T03:00:39Z"),
            (Times{"14 03:00:01", "14 03:00:40", "15 03:00:01", "15 03:00:39"}));
  // Summer time ends.
  EXPECT_EQ(times({"02:59:59", "02:00:00", "02:30:00"}, "2026-01-15T03:00:39Z"),
            (Times{"15 02:59:59", "15 02:00:00", "15 02:30:00"}));
}

std::string day_named(std::string_view path) {
  const auto said = day_in_name(path);
  return said ? format_time(said->day * kNsPerDay, "%F") : "none";
}

TEST(LogDates, MayHaveTheirDateInTheNameOfTheFile) {
  EXPECT_EQ(day_named("/var/log/server.log.2026-01-13"), "2026-01-13");
  EXPECT_EQ(day_named("2026-01-13-1.log.gz"), "2026-01-13");
  EXPECT_EQ(day_named("app_20260113.log"), "2026-01-13");
  EXPECT_EQ(day_named("20260113_103000.log"), "2026-01-13");
  for (const char* path : {"", "app.log", "/2026-01-13/app.log", "app-20261301.log", "120260113",
                           "202601131", "app-2026.log", "2026-01-1"})
    EXPECT_EQ(day_named(path), "none") << path;
}

TEST(LogDates, EveryCutOfANameIsSafe) {
  const std::string_view name = "a/2026-01-13.20260113";
  for (std::size_t begin = 0; begin < name.size(); ++begin) {
    for (std::size_t end = begin; end <= name.size(); ++end) {
      const std::string copy(name.substr(begin, end - begin));  // On the heap, for sanitizers.
      (void)day_in_name(copy);
    }
  }
}

TEST(LogDates, AreOfTheDayThatTheLogSays) {
  const auto ns = [](std::string_view time) { return *parse_timestamp(time, {}); };
  const ClockSpan span{.first_ns = ns("2026-01-15T10:00:00Z"),
                       .last_ns = ns("2026-01-16T09:00:00Z")};
  const std::int64_t written_ns = ns("2026-01-16T09:00:00Z");
  const auto start = [&](std::string_view day, bool is_first) {
    const SaidDay said{.day = days_of(ns(day)), .is_first = is_first};
    return format_time(dated_start(span, written_ns, {}, said), "%d");
  };
  // The file was copied.
  EXPECT_EQ(start("2026-01-07", false), "07");
  EXPECT_EQ(start("2026-01-07", true), "07");
  // Names may have the day when the file was put aside.
  for (const char* day : {"2026-01-14", "2026-01-15", "2026-01-16", "2026-01-17"})
    EXPECT_EQ(start(day, false), "15") << day;
  EXPECT_EQ(start("2026-01-14", true), "14");

  const auto said_in = [](std::string_view sample) {
    const auto said = day_in_head(sample, {.receipt_ns = kToday});
    return said ? format_time(said->day * kNsPerDay, "%F") : "none";
  };
  EXPECT_EQ(said_in("--- Log opened Tue Jan 13 10:00:00 2026\n10:00 <amy> x\n"), "2026-01-13");
  EXPECT_EQ(said_in("=== started: 13/01/2026  23:59:59 ===\nMSI (c) (34:F8) [00:00:00:123]: x\n"),
            "2026-01-14");
  EXPECT_EQ(said_in("Built 2025-01-13 17:00:00\n10:00:00 x\n"), "none");
  EXPECT_EQ(said_in("10:00:00 x 2025-01-13 10:00:00\n"), "none");
}

TEST(LogDates, AreNeverBefore1970) {
  const std::int64_t ns = *parse_timestamp("1970-01-01T10:00:00Z", {});
  EXPECT_EQ(dated_start({.first_ns = ns, .last_ns = ns}, 0, {}), ns + kNsPerDay);
}

TEST(LogDates, MayBeOfAZoneFurtherEast) {
  const std::int64_t written_ns = *parse_timestamp("2026-01-15T09:30:00.4Z", {});
  const std::int64_t last_ns = *parse_timestamp("2026-01-15T10:30:00Z", {});
  EXPECT_EQ(dated_start({.first_ns = last_ns, .last_ns = last_ns}, written_ns, {}), last_ns);
  EXPECT_EQ(
      dated_start({.first_ns = last_ns, .last_ns = last_ns}, written_ns - 60 * kNsPerSecond, {}),
      last_ns - kNsPerDay);
}

}  // namespace
}  // namespace lynxdb::event
