// A date stands for all of the time that it names, in its zone, and is never outside the clock.
#include "query/elastic/query/dates.h"

#include <gtest/gtest.h>

#include <string>

namespace lynxdb::elastic {
namespace {

constexpr std::int64_t kDatesNowNs = 1'774'953'015'250 * kNsPerMs;  // 2026-03-31T10:30:15.250Z

std::string span_of(std::string_view text, std::string_view zone = "",
                    std::string_view names = "") {
  const Result<TimeRange> range = DateFormat::named(names, zone)->read(text, kDatesNowNs);
  if (!range) return range.error().message;
  const DateFormat shown{DateFormat::Kind::kIsoNanos};
  return shown.write(range->from_ns) + " " + shown.write(range->to_ns);
}

TEST(Dates, AreAsLongAsTheirLastPart) {
  EXPECT_EQ(span_of("1000"), "1970-01-01T00:00:01.000Z 1970-01-01T00:00:01.001Z");
  EXPECT_EQ(span_of("60", "", "epoch_second"), "1970-01-01T00:01:00.000Z 1970-01-01T00:01:01.000Z");
  EXPECT_EQ(span_of("2026-01-15T10:00+01:00"), "2026-01-15T09:00:00.000Z 2026-01-15T09:01:00.000Z");
  EXPECT_EQ(span_of("2026-01-15T10:00:00.000000005Z"),
            "2026-01-15T10:00:00.000000005Z 2026-01-15T10:00:00.000000006Z");
  EXPECT_EQ(span_of("2026-03-29", "Europe/Berlin"),
            "2026-03-28T23:00:00.000Z 2026-03-29T22:00:00.000Z");
}

TEST(Dates, AreMovedAndRoundedByTheCalendar) {
  EXPECT_EQ(span_of("now-1M"), "2026-02-28T10:30:15.250Z 2026-02-28T10:30:15.251Z");
  EXPECT_EQ(span_of("now/w"), "2026-03-30T00:00:00.000Z 2026-04-06T00:00:00.000Z");
  EXPECT_EQ(span_of("now-3d/h", "Europe/Berlin"),
            "2026-03-28T11:00:00.000Z 2026-03-28T12:00:00.000Z");
  EXPECT_EQ(span_of("2026-01-15||+1y/y"), "2027-01-01T00:00:00.000Z 2028-01-01T00:00:00.000Z");
}

TEST(Dates, StopAtTheEndsOfTheClock) {
  for (const char* early : {"-5", "-1e300", "0001-01-01", "now-4000000000y", "now-4000000000w"})
    EXPECT_EQ(span_of(early), "1970-01-01T00:00:00.000Z 1970-01-01T00:00:00.000Z") << early;
  for (const char* late : {"1e300", "9999-12-31", "now+4000000000y", "now+4000000000h"})
    EXPECT_EQ(span_of(late), "2200-01-01T00:00:00.000Z 2200-01-01T00:00:00.000Z") << late;
}

TEST(Dates, AreRefusedWhenTheyAreNone) {
  for (const std::string text : {"", "now-", "now-1x", "now*2d", "2026-13-01", "yesterday"})
    EXPECT_EQ(span_of(text), "[" + text + "] is not a valid date");
  EXPECT_FALSE(DateFormat::named("dd/MM/yyyy"));
  for (const char* text : {"", "1M", "1.5h", "h", "99999d"}) EXPECT_FALSE(read_duration_ms(text));
}

TEST(Dates, AreWrittenInTheirZone) {
  EXPECT_EQ(DateFormat::named("", "-03:30")->write(kDatesNowNs), "2026-03-31T07:00:15.250-03:30");
}

}  // namespace
}  // namespace lynxdb::elastic
