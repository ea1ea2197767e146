// A cron expression names the same times as a clock on the wall, and none of them twice.
#include "services/catalog/cron.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ctime>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "data/event/time/time_format.h"

namespace lynxdb::catalog {
namespace {

// In UTC, as is `after`.
std::vector<std::string> cron_ticks(const char* text, const char* zone, const char* after,
                                    int count) {
  const Cron cron = Cron::parse(text, zone).value();
  std::int64_t ns = event::parse_time(after, "%F %R").value();
  std::vector<std::string> ticks;
  for (int i = 0; i < count; ++i) ticks.push_back(event::format_time(ns = cron.next(ns), "%F %R"));
  return ticks;
}

TEST(Cron, AgreesWithTheCalendarOfLibcForEveryMinuteOfAYear) {
  const std::vector<std::pair<const char*, std::function<bool(const std::tm&)>>> cases = {
      {"0 8 * * MON", [](auto& t) { return t.tm_min == 0 && t.tm_hour == 8 && t.tm_wday == 1; }},
      {"*/25 9-17/4 * feb,DEC sat-sun",
       [](auto& t) {
         return t.tm_min % 25 == 0 && (t.tm_hour == 9 || t.tm_hour == 13 || t.tm_hour == 17) &&
                (t.tm_mon == 1 || t.tm_mon == 11) && t.tm_wday % 6 == 0;
       }},
      {"59 23 13,31 * 5",
       [](auto& t) {
         return t.tm_min == 59 && t.tm_hour == 23 &&
                (t.tm_mday == 13 || t.tm_mday == 31 || t.tm_wday == 5);
       }},
      {"50/5  0\t*/2 * 7",
       [](auto& t) {
         return t.tm_min >= 50 && t.tm_min % 5 == 0 && t.tm_hour == 0 && t.tm_mday % 2 == 1 &&
                t.tm_wday == 0;
       }},
      {"@monthly", [](auto& t) { return t.tm_min + t.tm_hour == 0 && t.tm_mday == 1; }}};
  constexpr std::time_t kFrom = 1'830'297'600;  // 2028, a leap year.
  for (const auto& [text, matches] : cases) {
    const Cron cron = Cron::parse(text, "+05:45").value();
    std::int64_t tick_ns = cron.next((kFrom * event::kNsPerSecond) - 1);
    for (std::time_t second = kFrom; second < kFrom + (366 * event::kSecondsPerDay); second += 60) {
      const std::time_t local = second + 20'700;
      std::tm parts{};
      const bool is_tick = matches(*::gmtime_r(&local, &parts));
      ASSERT_EQ(tick_ns == second * event::kNsPerSecond, is_tick) << text << " at " << second;
      if (is_tick) tick_ns = cron.next(tick_ns);
    }
  }
}

TEST(Cron, ATimeThatTheClocksSkipRunsOnce) {
  EXPECT_THAT(cron_ticks("30 2 * * *", "Europe/Berlin", "2027-03-27 00:00", 3),
              ::testing::ElementsAre("2027-03-27 01:30", "2027-03-28 01:30", "2027-03-29 00:30"));
  EXPECT_THAT(cron_ticks("30 2,3 * * *", "Europe/Berlin", "2027-03-28 01:10", 2),
              ::testing::ElementsAre("2027-03-28 01:30", "2027-03-29 00:30"));
}

TEST(Cron, ATimeThatTheClocksRepeatRunsOnceUnlessEveryHourMatches) {
  EXPECT_THAT(cron_ticks("30 2 * * *", "Europe/Berlin", "2027-10-30 12:00", 2),
              ::testing::ElementsAre("2027-10-31 00:30", "2027-11-01 01:30"));
  EXPECT_THAT(cron_ticks("*/30 * * * *", "Europe/Berlin", "2027-10-30 23:45", 5),
              ::testing::ElementsAre("2027-10-31 00:00", "2027-10-31 00:30", "2027-10-31 01:00",
                                     "2027-10-31 01:30", "2027-10-31 02:00"));
}

TEST(Cron, FindsALeapDayEightYearsAway) {
  EXPECT_EQ(cron_ticks("0 0 29 2 *", "", "2096-03-01 00:00", 1).front(), "2104-02-29 00:00");
}

TEST(Cron, SaysWhatIsWrong) {
  for (const auto& [text, why] :
       std::vector<std::pair<const char*, const char*>>{{"", "five fields"},
                                                        {"0 0 8 * * *", "five fields"},
                                                        {"60 * * * *", "'60' as its minute"},
                                                        {"*/0 * * * *", "minute"},
                                                        {"*/90 * * * *", "minute"},
                                                        {"1, * * * *", "minute"},
                                                        {"0 22-6 * * *", "hour"},
                                                        {"0 0 0 * *", "day of the month"},
                                                        {"0 0 * mon *", "month"},
                                                        {"0 0 * * 8", "weekday"},
                                                        {"0 0 30 2 *", "never comes"}})
    EXPECT_THAT(Cron::parse(text, "").error().message, ::testing::HasSubstr(why)) << text;
  EXPECT_FALSE(Cron::parse("@daily", "Mars/Olympus"));
}

}  // namespace
}  // namespace lynxdb::catalog
