// Every timestamp format of the ingest guide is found in text and read from documents; impossible
// dates and numbers that only look like times are not.
#include "data/event/time/timestamp.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "data/event/time/time_format.h"

namespace lynxdb::event {
namespace {

constexpr std::int64_t kReceipt = 1'768'473'000'000'000'000;  // 2026-01-15T10:30:00Z
const TimestampDefaults kDefaults{.receipt_ns = kReceipt};

std::string shown(std::int64_t ns) { return format_time(ns, "%Y-%m-%dT%H:%M:%S.%N"); }

std::string in_text(std::string_view line) {
  const auto found = find_timestamp(line, kDefaults);
  return found ? shown(found->ns) : "none";
}
std::string in_document(std::string_view text) {
  const auto ns = parse_timestamp(text, kDefaults);
  return ns ? shown(*ns) : "none";
}

// A space in front keeps a time from the short way that plain ones in UTC take.
TEST(PlainUtcTime, IsReadLikeAnyOther) {
  for (const std::string time :
       {"2024-02-29T23:59:60Z", "1970-01-01T00:00:00.1Z", "2262-04-11T23:47:15.999Z",
        "2026-01-15T10:30:00.123456789Z", "2026-01-15T10:30:00.1234567891Z"}) {
    EXPECT_NE(in_document(time), "none") << time;
    for (std::size_t at = 0; at < time.size(); ++at) {
      for (const char other : std::string_view("0123679/:.,- TZx\xb0")) {
        std::string changed = time;
        changed[at] = other;
        EXPECT_EQ(in_document(changed), in_document(" " + changed)) << changed;
        changed.erase(at, 1);
        EXPECT_EQ(in_document(changed), in_document(" " + changed)) << changed;
      }
    }
  }
}

struct Case {
  const char* text;
  const char* want;
};

class EveryFormat : public ::testing::TestWithParam<Case> {};

TEST_P(EveryFormat, IsReadFromADocument) {
  EXPECT_EQ(in_document(GetParam().text), GetParam().want);
}
TEST_P(EveryFormat, IsFoundAtTheStartOfALine) {
  EXPECT_EQ(in_text(std::string(GetParam().text) + " ERROR went wrong"), GetParam().want);
}
TEST_P(EveryFormat, IsFoundAloneOnALine) { EXPECT_EQ(in_text(GetParam().text), GetParam().want); }

INSTANTIATE_TEST_SUITE_P(
    Formats, EveryFormat,
    ::testing::Values(Case{"2026-01-15T10:30:00.123Z", "2026-01-15T10:30:00.123000000"},
                      Case{"2026/02/14 14:52:01", "2026-02-14T14:52:01.000000000"},
                      Case{"2015-07-29 17:41:41,536", "2015-07-29T17:41:41.536000000"},
                      Case{"2026-01-15T10:30:00.123456789+02:00", "2026-01-15T08:30:00.123456789"},
                      Case{"2026-01-15T10:30:00-0530", "2026-01-15T16:00:00.000000000"},
                      Case{"2026-01-15T10:30:00+01", "2026-01-15T09:30:00.000000000"},
                      Case{"2026-01-15 10:30:00 UTC", "2026-01-15T10:30:00.000000000"},
                      Case{"2026-01-15 10:30:00 GMT", "2026-01-15T10:30:00.000000000"},
                      Case{"2026-01-15 10:30:00 +0200", "2026-01-15T08:30:00.000000000"},
                      Case{"1737000000", "2025-01-16T04:00:00.000000000"},
                      Case{"1737000000.5", "2025-01-16T04:00:00.500000000"},
                      Case{"1737000000123", "2025-01-16T04:00:00.123000000"},
                      Case{"1737000000123456", "2025-01-16T04:00:00.123456000"},
                      Case{"1737000000123456789", "2025-01-16T04:00:00.123456789"},
                      Case{"15/Jan/2026:10:30:00 +0000", "2026-01-15T10:30:00.000000000"},
                      Case{"15/Jan/2026:10:30:00 -0700", "2026-01-15T17:30:00.000000000"},
                      Case{"Jan  2 15:04:05", "2026-01-02T15:04:05.000000000"},
                      Case{"Jan 02 15:04:05", "2026-01-02T15:04:05.000000000"},
                      Case{"Dec 10 06:55:46", "2025-12-10T06:55:46.000000000"},
                      Case{"Jan 2 2019 15:04:05", "2019-01-02T15:04:05.000000000"},
                      Case{"Jan 2 15:04:05 2019", "2019-01-02T15:04:05.000000000"},
                      Case{"Sun Dec 04 04:47:44 2005", "2005-12-04T04:47:44.000000000"},
                      Case{"Sun Dec 04 04:47:44.123456 2005", "2005-12-04T04:47:44.123456000"},
                      Case{"Mon, 02 Jan 2006 15:04:05 GMT", "2006-01-02T15:04:05.000000000"},
                      Case{"Monday, 02-Jan-06 15:04:05 GMT", "2006-01-02T15:04:05.000000000"},
                      Case{"14 Feb 2026 14:52:01.234", "2026-02-14T14:52:01.234000000"},
                      Case{"4 FEB 2026 14:52:01", "2026-02-04T14:52:01.000000000"},
                      Case{"17/06/09 20:10:40", "2017-06-09T20:10:40.000000000"},
                      Case{"081109 203615", "2008-11-09T20:36:15.000000000"},
                      Case{"E0102 15:04:05.678", "2026-01-02T15:04:05.678000000"},
                      Case{"2005-06-03-15.42.50.675872", "2005-06-03T15:42:50.675872000"}));

// What programs print, each by its name where few others do so.
INSTANTIATE_TEST_SUITE_P(
    Programs, EveryFormat,
    ::testing::Values(
        Case{"2026-01-05 10:00:00.123 CET", "2026-01-05T09:00:00.123000000"},  // PostgreSQL
        Case{"2026-07-05 10:00:00.123 -03", "2026-07-05T13:00:00.123000000"},
        Case{"7/16/2021 11:46:59 PM-0600", "2021-07-17T05:46:59.000000000"},
        Case{"1/15/2026 12:30:00 AM", "2026-01-15T00:30:00.000000000"},  // Windows, American
        Case{"1/15/2026, 12:30:00 PM", "2026-01-15T12:30:00.000000000"},
        Case{"1/15/2026 10:30:00\xE2\x80\xAFPM", "2026-01-15T22:30:00.000000000"},
        Case{"15/01/2026 10:30:00", "2026-01-15T10:30:00.000000000"},  // British, French
        Case{"15/01/2026 10:30:00 p. m.", "2026-01-15T22:30:00.000000000"},
        Case{"15.01.2026 10:30", "2026-01-15T10:30:00.000000000"},  // German
        Case{"15.1.2026, 9:30:00", "2026-01-15T09:30:00.000000000"},
        Case{"15-01-2026 10:30:00", "2026-01-15T10:30:00.000000000"},    // Dutch
        Case{"2026/01/15 - 10:30:00", "2026-01-15T10:30:00.000000000"},  // gin
        Case{"2026/1/5 9:05:03", "2026-01-05T09:05:03.000000000"},       // Japanese
        Case{"2026.01.15 10:30:00", "2026-01-15T10:30:00.000000000"},
        Case{"Jan 14, 2025 10:00:00 PM", "2025-01-14T22:00:00.000000000"},  // java.util.logging
        Case{"Dez. 20, 2025 10:00:00 AM", "2025-12-20T10:00:00.000000000"},
        Case{"d\xC3\xA9"
             "c. 20, 2025 10:00:00 AM",
             "2025-12-20T10:00:00.000000000"},
        Case{"15. Januar 2026 10:30", "2026-01-15T10:30:00.000000000"},
        Case{"1/15/26 10:30:00:123 CET", "2026-01-15T09:30:00.123000000"},  // WebSphere
        Case{"2026-01-15T10:30:00.123+01:00[Europe/Berlin]", "2026-01-15T09:30:00.123000000"},
        Case{"2026-01-15 10:30:00.5 +0100 CET m=+0.012", "2026-01-15T09:30:00.500000000"},  // Go
        Case{"Thu Jan 15 10:30:00 CET 2026", "2026-01-15T09:30:00.000000000"},              // date
        Case{"Thu 15 Jan 2026 10:30:00 AM CET", "2026-01-15T09:30:00.000000000"},
        Case{"Thu 2026-01-15 10:30:00 CET", "2026-01-15T09:30:00.000000000"},  // systemctl
        Case{"Thu Jan 15 2026 10:30:00 GMT+0100 (Central European Standard Time)",
             "2026-01-15T09:30:00.000000000"},                                         // JavaScript
        Case{"Thu Jan 15 10:30:00 2026 +0100", "2026-01-15T09:30:00.000000000"},       // Git
        Case{"15-Jul-2025 10:30:00 Europe/Berlin", "2025-07-15T08:30:00.000000000"},   // PHP
        Case{"15-JAN-26 10.30.00.123456 PM +01:00", "2026-01-15T21:30:00.123456000"},  // Oracle
        Case{"Jan 15 2026 10:30AM", "2026-01-15T10:30:00.000000000"},                  // SQL Server
        Case{"2007-02-09-17.16.10.573000-300", "2007-02-09T22:16:10.573000000"},       // Db2
        Case{"130322  9:05:03", "2013-03-22T09:05:03.000000000"},                      // MySQL
        Case{"2019-04-03  9:05:03", "2019-04-03T09:05:03.000000000"},                  // MariaDB
        Case{"15-Jan-2026::10:30:00", "2026-01-15T10:30:00.000000000"},                // Erlang
        Case{"14 Nov 07:01:22.119", "2025-11-14T07:01:22.119000000"},                  // Redis
        Case{"2026 Jan 15 10:30:00", "2026-01-15T10:30:00.000000000"},                 // NX-OS
        Case{"15Jan2026 10:30:00", "2026-01-15T10:30:00.000000000"},       // Check Point
        Case{"jan/15/2026 10:30:00", "2026-01-15T10:30:00.000000000"},     // RouterOS
        Case{"2026.01.15-10.30.00:123", "2026-01-15T10:30:00.123000000"},  // Unreal
        Case{"20260115T103000Z", "2026-01-15T10:30:00.000000000"},
        Case{"20260115-10:30:00.123", "2026-01-15T10:30:00.123000000"},  // FIX
        Case{"20171224-0:0:1:17", "2017-12-24T00:00:01.017000000"},
        Case{"20260115103000", "2026-01-15T10:30:00.000000000"},
        Case{"20260115103000123", "2026-01-15T10:30:00.123000000"},
        Case{"03-17 16:13:38.811", "2025-03-17T16:13:38.811000000"},                // Android
        Case{"01/15-10:30:00.123456", "2026-01-15T10:30:00.123456000"},             // Snort
        Case{"03/04/2025-10:30:00.123456", "2025-03-04T10:30:00.123456000"},        // Suricata
        Case{"1234:20260115:103000.123", "2026-01-15T10:30:00.123000000"},          // Zabbix
        Case{"I20260115 10:30:00.123456", "2026-01-15T10:30:00.123456000"},         // glog
        Case{"10:30:00.123 CET Thu Jan 15 2026", "2026-01-15T09:30:00.123000000"},  // Cisco
        Case{"2026:01:15-10:30:00", "2026-01-15T10:30:00.000000000"},               // Sophos
        Case{"@400000006786393c075bcd15", "2025-01-14T10:15:14.123456789"},         // daemontools
        Case{"10:30:00 15/01/2026", "2026-01-15T10:30:00.000000000"},
        Case{"14/11/25 10:00:00", "2025-11-14T10:00:00.000000000"},
        Case{"25/11/14 10:00:00", "2025-11-14T10:00:00.000000000"},           // Spark, Hadoop
        Case{"25/11/14@10:00:00.123+0100", "2025-11-14T09:00:00.123000000"},  // OpenEdge
        Case{"2026-01-15 10:30:00 GMT+5:30", "2026-01-15T05:00:00.000000000"},
        Case{"2026-01-15 10:30:00 (CET)", "2026-01-15T09:30:00.000000000"},
        Case{"2026-01-15 10:30:00 Eastern Standard Time", "2026-01-15T15:30:00.000000000"},
        Case{"7/15/2025 10:30:00 AM Eastern Daylight Time", "2025-07-15T14:30:00.000000000"},
        Case{"15.07.2025 10:30:00 W. Europe Standard Time", "2025-07-15T08:30:00.000000000"},
        Case{"2025-07-15 10:30:00 GMT Standard Time", "2025-07-15T09:30:00.000000000"},
        Case{"2026-01-15 10:30:00 Coordinated Universal Time", "2026-01-15T10:30:00.000000000"}));

TEST(Timestamp, DocumentsAlsoTakeDatesAlone) {
  EXPECT_EQ(in_document("2026-01-15"), "2026-01-15T00:00:00.000000000");
  EXPECT_EQ(in_document(" 2026-01-15T10:30Z "), "2026-01-15T10:30:00.000000000");
  EXPECT_EQ(in_text("2026-01-15 was a Thursday"), "none");
  EXPECT_EQ(in_document("100000000"), "1973-03-03T09:46:40.000000000");
}

TEST(Timestamp, DocumentsAlsoTakeDaysWithNamedMonths) {
  const std::string day = "2026-03-04T00:00:00.000000000";
  for (const char* text : {"4-Mar-26", "04-Mar-2026", "4 March 2026", "Mar 4, 2026", "4. Mar 2026"})
    EXPECT_EQ(in_document(text), day) << text;
  EXPECT_EQ(in_document("Mar 4, 2026 @ 10:30:00.123"), "2026-03-04T10:30:00.123000000");  // Kibana
  EXPECT_EQ(in_document("/Date(1768473000123)/"), "2026-01-15T10:30:00.123000000");  // PowerShell
  EXPECT_EQ(in_document("Mar 2026"), "none");
  EXPECT_EQ(in_document("4 Mar"), "none");
  EXPECT_EQ(in_document("may 5 times"), "none");
}

TEST(Timestamp, DocumentsMustBeTimestampsAsAWhole) {
  EXPECT_EQ(in_document("2026-01-15T10:30:00Z and more"), "none");
  EXPECT_EQ(in_document("at 2026-01-15T10:30:00Z"), "none");
  EXPECT_EQ(in_document(""), "none");
  EXPECT_EQ(in_document("12345"), "none");
  EXPECT_EQ(in_document("99999999"), "none");
}

TEST(Timestamp, IsFoundAfterEveryDelimiter) {
  for (const char c : std::string_view(" \t[(<>\"'|,;=")) {
    SCOPED_TRACE(c);
    EXPECT_EQ(in_text(std::string("abc") + c + "2026-01-15T10:30:00Z] x"),
              "2026-01-15T10:30:00.000000000");
  }
  EXPECT_EQ(in_text("x2026-01-15T10:30:00Z"), "none");
  EXPECT_EQ(in_text("x:2026-01-15T10:30:00Z"), "none");
}

// Lines whose time is not where others have it.
TEST(Timestamp, IsFoundWhereProgramsPutIt) {
  const std::string far(300, 'x');
  const std::vector<Case> cases = {
      {"type=SYSCALL msg=audit(1736848800.123:456): arch=c000003e",
       "2025-01-14T10:00:00.123000000"},
      {"date=2019-05-10 time=11:37:47 logid=\"13\" tz=\"-0700\"", "2019-05-10T18:37:47.000000000"},
      {"000123: *Jan 15 10:30:00.123 CET: %SYS-5-CONFIG_I", "2026-01-15T09:30:00.123000000"},
      {"192.168.114.201, -, 03/20/2001, 7:55:20, W3SVC2", "2001-03-20T07:55:20.000000000"},
      {"10,01/15/26,10:30:00,Assign,10.0.0.5", "2026-01-15T10:30:00.000000000"},
      {"2019-12-04\t21:02:31\tLAX1", "2019-12-04T21:02:31.000000000"},
      {"[10.30 16:49:06] chrome.exe - proxy", "2025-10-30T16:49:06.000000000"},
      {"INFO [01-15|10:30:00.123] Imported", "2026-01-15T10:30:00.123000000"},  // geth
      {"CEF:0|V|P|1|2|x|3|src=10.0.0.1 rt=1737000000123 start=5", "2025-01-16T04:00:00.123000000"},
      {"CEF:0|V|P|1|2|x|3|end=1737000000123 src=10.0.0.1", "2025-01-16T04:00:00.123000000"},
      {"12:2026-01-15 10:30:00 x", "2026-01-15T10:30:00.000000000"},
      {"2026-01-15 10:30 ERROR x", "2026-01-15T10:30:00.000000000"}};
  for (const Case& line : cases) EXPECT_EQ(in_text(line.text), line.want) << line.text;
  EXPECT_EQ(in_text("<Event a='" + far + "'><TimeCreated SystemTime='2026-01-15T10:30:00.5Z'/>"),
            "2026-01-15T10:30:00.500000000");
  EXPECT_EQ(in_text("CEF:0|V|P|1|2|x|3|msg=" + far + " rt=Jan 15 2026 10:30:00 src=10.0.0.1"),
            "2026-01-15T10:30:00.000000000");
  EXPECT_EQ(in_text("<![LOG[" + far + "]LOG]!><time=\"10:30:00.5-60\" date=\"01-15-2026\" x"),
            "2026-01-15T09:30:00.500000000");
}

TEST(Timestamp, OtherNumbersAreNone) {
  for (const char* text :
       {"1.2.3 10:30:00", "10.1.12.26 10:30:00 GET", "nginx 1.2.26 10:30:00", "12.20.2026 EUR",
        "32/12/2025 10:00:00", "30/02/2025 10:00:00", "13/13/2025 10:00:00", "1/2 10:30", "3/4/5 x",
        "12/20/2026", "took 10:30:00 in 2026", "10:30:00 x", "12345678 10:30:00",
        "a 12-15 10:30:00 x", "12/20/2025 25:00:00", "12/20/2025 10:61:00", "20251345103000",
        "May 5 things", "Jan. 5"}) {
    EXPECT_EQ(in_text(text), "none") << text;
  }
  EXPECT_EQ(in_text("2026-01-15 10:30:00 -15 C"), "2026-01-15T10:30:00.000000000");
  EXPECT_EQ(in_text("2026-01-15 10:30:00 EUR 12"), "2026-01-15T10:30:00.000000000");
  for (const char* host :
       {"pm-1", "am.example.com", "MSK-DC01", "utc-2x", "Z-9", "CETUS", "-11:30:00"}) {
    EXPECT_EQ(in_text("2026-01-15 10:30:00 " + std::string(host) + " x"),
              "2026-01-15T10:30:00.000000000")
        << host;
  }
  EXPECT_EQ(in_text("2026-01-15 10:30:00-11:30:00 x"), "2026-01-15T10:30:00.000000000");
  const auto syslog = bsd_timestamp_at("Jan 15 10:30:00 pm cron[1]: x", kDefaults);
  EXPECT_EQ(shown(syslog->ns), "2026-01-15T10:30:00.000000000");
  EXPECT_EQ(in_text("2026-01-15 15:30:00 AM x"), "2026-01-15T15:30:00.000000000");
}

TEST(Timestamp, IsSearchedInTheFirst256Bytes) {
  EXPECT_NE(in_text(std::string(255, ' ') + "2026-01-15T10:30:00Z"), "none");
  EXPECT_EQ(in_text(std::string(256, ' ') + "2026-01-15T10:30:00Z"), "none");
}

TEST(Timestamp, TheFirstPlaceWins) {
  EXPECT_EQ(in_text("[Sun Dec 04 04:47:44 2005] at 2026-01-15T10:30:00Z"),
            "2005-12-04T04:47:44.000000000");
  EXPECT_EQ(in_text("- 1117838570 2005.06.03 R02-M1 2005-06-03-15.42.50.675872 x"),
            "2005-06-03T22:42:50.000000000");
}

TEST(Timestamp, AWrittenDateIsBetterThanANumber) {
  for (const char* line :
       {"4294967295 2026-01-14 10:00:00 x", "order 1736848800 2026-01-14T10:00:00Z x",
        "[1736848800] [2026-01-14 10:00:00] x", "4294967295,2026-01-14 10:00:00,x",
        "4294967295 [main] 2026-01-14 10:00:00 x", "1736848800123 Jan 14 10:00:00 x"})
    EXPECT_EQ(in_text(line), "2026-01-14T10:00:00.000000000") << line;
  // The same time, but for the zone that the date lacks.
  EXPECT_EQ(in_text("1768381200 2026-01-14 10:00:00 x"), "2026-01-14T09:00:00.000000000");
  EXPECT_EQ(in_text("1736848800 a b since 2026-01-14 10:00:00"), "2025-01-14T10:00:00.000000000");
}

TEST(Timestamp, ACommaMayEndATime) {
  TimestampDefaults defaults = kDefaults;
  const auto read = [&](std::string_view line) {
    return shown(find_timestamp(line, defaults)->ns).substr(11);
  };
  EXPECT_EQ(read("2026-01-15T10:30:00,404,GET"), "10:30:00.404000000");
  defaults.commas_end_times = true;
  EXPECT_EQ(read("2026-01-15T10:30:00,404,GET"), "10:30:00.000000000");
  EXPECT_EQ(read("2026-01-15T10:30:00.5,404,GET"), "10:30:00.500000000");
  EXPECT_EQ(read("2026-01-15T10:30:00,GET"), "10:30:00.000000000");
}

TEST(Timestamp, ReadsTheDatesOfDotNet) {
  EXPECT_EQ(in_document("/Date(1736848800123)/"), "2025-01-14T10:00:00.123000000");
  EXPECT_EQ(in_document("/Date(1736848800123+0100)/"), "2025-01-14T10:00:00.123000000");
  EXPECT_EQ(in_document("/Date(soon)/"), "none");
}

TEST(Timestamp, NumbersAreTimesOnlyAmongTheFirstThreeWords) {
  EXPECT_NE(in_text("a b 1737000000 c"), "none");
  EXPECT_EQ(in_text("a b c 1737000000"), "none");
  EXPECT_EQ(in_text("id=1737000000 x"), "none");
  EXPECT_EQ(in_text("12345678901 x"), "none");
  EXPECT_EQ(in_text("1737000000x y"), "none");
  EXPECT_NE(in_text("[1737000000] y"), "none");
}

TEST(Timestamp, ImpossibleDatesDoNotFit) {
  for (const char* text : {"2026-02-29T10:30:00Z", "2026-13-01T10:30:00Z", "2026-04-31T10:30:00Z",
                           "2026-00-10T10:30:00Z", "2026-01-15T24:30:00Z", "2026-01-15T10:60:00Z",
                           "2026-01-15T10:30:61Z", "1969-12-31T23:59:59Z", "2263-01-01T00:00:00Z",
                           "31/Feb/2026:10:30:00 +0000", "Feb 30 10:00:00", "Foo 12 10:00:00"}) {
    EXPECT_EQ(in_document(text), "none") << text;
    EXPECT_EQ(in_text(text), "none") << text;
  }
  EXPECT_EQ(in_document("2024-02-29T10:30:00Z"), "2024-02-29T10:30:00.000000000");
  EXPECT_EQ(in_document("1970-01-01T00:00:00Z"), "1970-01-01T00:00:00.000000000");
  EXPECT_EQ(in_document("2262-04-11T23:47:14Z"), "2262-04-11T23:47:14.000000000");
}

TEST(Timestamp, WithoutYearLiesAtMostADayAhead) {
  EXPECT_EQ(in_text("Jan 16 10:29:00 x"), "2026-01-16T10:29:00.000000000");
  EXPECT_EQ(in_text("Jan 16 10:31:00 x"), "2025-01-16T10:31:00.000000000");
  EXPECT_EQ(in_text("Feb 29 10:31:00 x"), "2024-02-29T10:31:00.000000000");
  // Received in the last hours of the year, written in the first of the next.
  const TimestampDefaults new_year{.receipt_ns =
                                       *parse_timestamp("2025-12-31T23:59:59Z", kDefaults)};
  EXPECT_EQ(shown(find_timestamp("Jan  1 00:00:10 x", new_year)->ns),
            "2026-01-01T00:00:10.000000000");
}

TEST(Timestamp, WithoutZoneIsOfTheDefaultZone) {
  const TimestampDefaults berlin{.receipt_ns = kReceipt, .zone = TimeZone::of_offset(3600)};
  EXPECT_EQ(shown(*parse_timestamp("2026-01-15 10:30:00", berlin)),
            "2026-01-15T09:30:00.000000000");
  EXPECT_EQ(shown(*parse_timestamp("2026-01-15 10:30:00Z", berlin)),
            "2026-01-15T10:30:00.000000000");
  EXPECT_EQ(shown(*parse_timestamp("Jan 15 10:30:00", berlin)), "2026-01-15T09:30:00.000000000");
}

TEST(Timestamp, EpochNumbersTakeTheirUnitFromTheirSize) {
  EXPECT_EQ(timestamp_of_epoch(std::int64_t{99'999'999}), std::nullopt);
  EXPECT_EQ(timestamp_of_epoch(std::int64_t{-1}), std::nullopt);
  EXPECT_EQ(timestamp_of_epoch(std::int64_t{1'737'000'000}), 1'737'000'000'000'000'000);
  EXPECT_EQ(timestamp_of_epoch(std::int64_t{1'737'000'000'000}), 1'737'000'000'000'000'000);
  EXPECT_EQ(timestamp_of_epoch(std::int64_t{99'999'999'999}), std::nullopt);  // Year 5138.
  EXPECT_EQ(timestamp_of_epoch(1737000000.25), 1'737'000'000'250'000'000);
  EXPECT_EQ(timestamp_of_epoch(1e300), std::nullopt);
}

TEST(Timestamp, FoundBytesAreNamed) {
  const auto found = find_timestamp("x [2026-01-15T10:30:00Z] y", kDefaults);
  ASSERT_TRUE(found);
  EXPECT_EQ(found->begin, 3U);
  EXPECT_EQ(found->end, 23U);
}

TEST(Timestamp, EveryCutOfEveryFormatIsSafe) {
  const TimestampDefaults clocks{
      .receipt_ns = kReceipt, .clock_before_ns = kReceipt, .commas_end_times = true};
  for (const std::string text : {"2026-01-15 10:30:00 W. Europe Standard Time",
                                 "2026-01-15 10:30:00 (CET)",
                                 "2026-01-15 10:30:00 GMT+5:30",
                                 "[main] (c) (34:F8) [10:30:00:123]: x",
                                 "\x1b[32m10:30:00.123 AM CET\x1b[0m",
                                 "9:30 <amy> x",
                                 "/Date(1736848800123+0100)/",
                                 "4294967295 [2026-01-15 10:30:00,404,x",
                                 "25/11/14@10:00:00.123+0100",
                                 "# User@Host: a\nSET timestamp=1736848800.5;",
                                 "# Time: 1\nSET timestamp=1;",
                                 "2026-01-15T10:30:00.123456789+02:00",
                                 "Mon, 02 Jan 2006 15:04:05 GMT",
                                 "Sun Dec 04 04:47:44.123456 2005",
                                 "15/Jan/2026:10:30:00 +0000",
                                 "*Jan. 15, 2026 9:30:00 a. m. CET",
                                 "15.01.26, 10.30.00.5 PM GMT+01:00",
                                 "<![LOG[x]LOG]!><time=\"10:30:00.5-60\" date=\"01-15-2026\"",
                                 "date=2019-05-10 time=11:37:47 tz=\"-0700\"",
                                 "10:30:00.1 CET Thu Jan 15 2026",
                                 "20171224-0:0:1:17",
                                 "1234:20260115:103000.123",
                                 "audit(1736848800.123:4)",
                                 "I20260115 10:30:00.1",
                                 "2026 Jan 15 10:30:00 Europe/Berlin",
                                 "01/15-10:30:00.123456"}) {
    for (std::size_t cut = 0; cut <= text.size(); ++cut) {
      const std::string copy(text.data(), cut);  // On the heap: sanitizers see a read beyond it.
      (void)find_timestamp(copy, kDefaults);
      (void)parse_timestamp(copy, kDefaults);
      (void)find_timestamp(copy, clocks);
    }
  }
}

}  // namespace
}  // namespace lynxdb::event
