// Zones are offsets, or rules of the system's time zone data with daylight saving.
#include "data/event/time/time_zone.h"

#include <gtest/gtest.h>

#include <string>

#include "data/event/time/time_format.h"
#include "data/event/time/timestamp.h"

namespace lynxdb::event {
namespace {

std::string in_utc(std::string_view text, const TimeZone& zone) {
  const auto ns = parse_timestamp(text, {.zone = zone});
  return ns ? format_time(*ns, "%F %T") : "none";
}

TEST(TimeZone, IsAnOffsetOrUtc) {
  EXPECT_EQ(*TimeZone::named("+02:00"), TimeZone::of_offset(7200));
  EXPECT_EQ(*TimeZone::named("-0530"), TimeZone::of_offset(-19'800));
  EXPECT_EQ(*TimeZone::named("utc"), TimeZone());
  EXPECT_EQ(TimeZone::of_offset(-19'800).abbreviation_at(0), "-05:30");
}

TEST(TimeZone, HasDaylightSavingByName) {
  const TimeZone berlin = *TimeZone::named("Europe/Berlin");
  EXPECT_EQ(in_utc("2026-01-15 10:30:00", berlin), "2026-01-15 09:30:00");
  EXPECT_EQ(in_utc("2026-07-15 10:30:00", berlin), "2026-07-15 08:30:00");
  EXPECT_EQ(in_utc("2026-07-15 10:30:00Z", berlin), "2026-07-15 10:30:00");
  const std::int64_t july = *parse_timestamp("2026-07-15 10:30:00", {});
  EXPECT_EQ(berlin.offset_at(july), 7200);
  EXPECT_EQ(berlin.abbreviation_at(july), "CEST");
}

TEST(TimeZone, TimesThatExistTwiceOrNeverHaveOneMeaning) {
  const TimeZone berlin = *TimeZone::named("Europe/Berlin");
  EXPECT_EQ(in_utc("2026-10-25 02:30:00", berlin), "2026-10-25 00:30:00");  // The first one.
  EXPECT_EQ(in_utc("2026-10-25 03:00:00", berlin), "2026-10-25 02:00:00");
  EXPECT_EQ(in_utc("2026-03-29 02:30:00", berlin), "2026-03-29 01:30:00");  // 03:30 there.
}

TEST(TimeZone, DecidesWhatItsAbbreviationsMean) {
  EXPECT_EQ(in_utc("2026-07-15 20:30:00 CST", {}), "2026-07-16 02:30:00");
  EXPECT_EQ(in_utc("2026-07-15 20:30:00 CST", *TimeZone::named("Asia/Shanghai")),
            "2026-07-15 12:30:00");
  EXPECT_EQ(in_utc("2026-07-15 20:30:00 PDT", *TimeZone::named("Asia/Shanghai")),
            "2026-07-16 03:30:00");
}

TEST(TimeZone, RefusesOtherNames) {
  for (const char* name : {"", "Mars", "Europe", "Europe/", "Europe/Atlantis", "/etc/passwd",
                           "../x", "Europe//Berlin", "Europe/../Europe/Berlin", "+99:00"}) {
    const Result<TimeZone> zone = TimeZone::named(name);
    ASSERT_FALSE(zone.has_value()) << name;
    EXPECT_EQ(zone.error().code, ErrorCode::kInvalidArgument);
  }
}

TEST(TimeZone, IsFoundBehindATime) {
  TimeZone zone;
  EXPECT_EQ(zone_name_at("Europe/Berlin] PHP", zone), "Europe/Berlin");
  EXPECT_EQ(zone, *TimeZone::named("Europe/Berlin"));
  EXPECT_EQ(zone_name_at("America/Argentina/Buenos_Aires x", zone),
            "America/Argentina/Buenos_Aires");
  EXPECT_EQ(zone_name_at("Europe/Atlantis", zone), "");
  EXPECT_EQ(zone_name_at("GET /Berlin", zone), "");
}

}  // namespace
}  // namespace lynxdb::event
