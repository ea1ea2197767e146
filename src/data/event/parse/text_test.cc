// The level of a text line, and headers of CLF and syslog: which fields each gives and what fits.
#include "data/event/parse/text.h"

#include <gtest/gtest.h>

#include "data/event/parse/parse_testing.h"

namespace lynxdb::event {
namespace {

using testing::field;
using testing::field_of;
using testing::fields_of;
using testing::parse;

// --- Level

TEST(Level, IsTheFirstWholeWord) {
  EXPECT_EQ(find_level(" - INFO  [main] ERROR"), "INFO");
  EXPECT_EQ(find_level("INFORMATION MYERROR ERROR_CODE WARN: x"), "WARN");
  EXPECT_EQ(find_level("all is well"), "");
  for (const char* level :
       {"TRACE", "DEBUG", "INFO", "NOTICE", "WARN", "WARNING", "ERROR", "ERR", "FATAL", "CRIT",
        "CRITICAL", "ALERT", "EMERG", "PANIC", "FINE", "FINER", "FINEST", "SEVERE", "VERBOSE"}) {
    EXPECT_EQ(find_level(std::string("x ") + level), level);
  }
}

// Words are found 16 bytes at a time.
TEST(Level, IsFoundAtEveryPlaceOfTheFirst128Bytes) {
  for (std::size_t at = 0; at < 140; ++at) {
    for (const char* behind : {"", " and much more text behind it"}) {
      EXPECT_EQ(find_level(std::string(at, '-') + "ERR" + behind), at < 128 ? "ERR" : "") << at;
      EXPECT_EQ(find_level(std::string(at + 1, 'x') + "ERR" + behind), "") << at;
    }
  }
}

TEST(Level, MayStandBeforeTheTime) {
  EXPECT_EQ(field_of("INFO 2026-01-15 10:00:00 all is well", "level"), "\"INFO\"");
  EXPECT_EQ(field_of("[warn] 2026-01-15 10:00:00 slow", "level"), "\"warn\"");
}

TEST(Level, CountsInLowerCaseOnlyInBrackets) {
  EXPECT_EQ(find_level("error [notice] x"), "notice");
  EXPECT_EQ(find_level("<Warn> x"), "Warn");
  EXPECT_EQ(find_level("an error occurred"), "");
}

TEST(Level, MayStandBehindAModuleOrBeforeSpaces) {
  EXPECT_EQ(find_level("[core:error] [pid 7] x"), "error");
  EXPECT_EQ(find_level("[:error] [pid 7] x"), "error");
  EXPECT_EQ(find_level("[info     ] started"), "info");
  EXPECT_EQ(find_level("http://error] x"), "");
}

TEST(Level, MayBeShort) {
  EXPECT_EQ(find_level("[INF] started"), "INF");
  EXPECT_EQ(find_level("[wrn] slow"), "wrn");
  EXPECT_EQ(find_level(" WRN slow"), "WRN");
  EXPECT_EQ(find_level("[10:00:00 INF] started"), "INF");
  EXPECT_EQ(find_level("the ratio is INF"), "");
}

TEST(Level, IsNoHost) {
  EXPECT_EQ(field_of("Jan 15 10:00:00 inf sshd[7]: up", kHost), "\"inf\"");
  EXPECT_EQ(field_of("Jan 15 10:00:00 INF sshd[7]: up", kHost), "null");
}

TEST(Level, IsTheLetterOfKlog) {
  EXPECT_EQ(field_of("E0304 10:00:00.000000       1 a.go:114] all INFO is lost", "level"), "\"E\"");
  EXPECT_EQ(field_of("I0304 10:00:00.000000       1 a.go:114] started", "level"), "\"I\"");
}

TEST(Level, MayStandBeforeAColon) {
  EXPECT_EQ(field_of("fail: Shop.Cart[3]", "level"), "\"fail\"");
  EXPECT_EQ(field_of("dbug: Shop.Cart[3]", "level"), "\"dbug\"");
  EXPECT_EQ(field_of("2026-01-15 10:00:00 info: started, no ERROR", "level"), "\"info\"");
  EXPECT_EQ(field_of("[10:00:00] warn: slow", "level"), "\"warn\"");
  EXPECT_EQ(field_of("Jan 15 10:00:00 web sshd[7]: error: no key", "level"), "\"error\"");
  EXPECT_EQ(field_of("there was an error: no key", "level"), "null");
  EXPECT_EQ(field_of("fine: all is well", "level"), "null");
  EXPECT_EQ(field_of("error:no_such_code", "level"), "null");
}

TEST(Level, StandsWhereProgramsPutIt) {
  const std::string time = "2026-01-15 10:00:00";
  const std::vector<std::pair<std::string, std::string>> lines = {
      {time + "|Warn|Shop.Cart|slow", "Warn"},                                   // NLog
      {time + ".123456 [ 7 ] {} <Information> Application: up", "Information"},  // ClickHouse
      {time + " 0 [System] [MY-010116] up", "System"},
      {time + " [System] ERROR down", "ERROR"},
      {time + " 0 [Note] [MY-010747] up", "Note"},            // MySQL
      {time + "\tinfo\tmain.go:10\tan ERROR", "info"},        // zap
      {time + ", Info                  CBS    up", "Info"},   // Windows
      {time + " queries: info: client 10.0.0.1#53", "info"},  // BIND
      {"[1768473000] unbound[5:0] error: no route", "error"},
      {"[15-Jan-2026 10:00:00 UTC] PHP Warning:  Undefined $a", "Warning"},
      {"[15-Jan-2026 10:00:00 UTC] PHP Parse error:  syntax error", "error"},
      {"01-15 10:00:00.123  1702  2395 D WindowManager: x", "D"},
      {"01-15 10:00:00.123 E/Camera( 7): x", "E"},
      {"2026-01-15T10:00:00.000+0000 I NETWORK  [conn1] up", "I"},  // MongoDB
      {"[E 2026-01-15 10:00:00.123 ServerApp] x", "E"},             // Jupyter
  };
  for (const auto& [line, level] : lines)
    EXPECT_EQ(field_of(line, "level"), '"' + level + '"') << line;
  for (const char* sentence :
       {" I am ready", " I/O error (7)", " error while reading", " Information: none", " note: x",
        " D minor", " UTC [7] LOG:  ready", " CEF:0|a|b|1|7|alert|5|"})
    EXPECT_EQ(field_of(time + sentence, "level"), "null") << sentence;
}

TEST(Level, OfPostgresIsItsLabel) {
  const std::string prefix = "2026-01-05 10:00:00.123 UTC [12] app@shop ";
  EXPECT_EQ(fields_of(prefix + "LOG:  statement: select 'ERROR'"), R"(error_severity="LOG")");
  EXPECT_EQ(fields_of(prefix + "LOG: ready"), R"(error_severity="LOG")");
  EXPECT_EQ(fields_of(prefix + "STATEMENT:  select 'ERROR'"), "");
  EXPECT_EQ(fields_of(prefix + "ERROR:  no LOG:  here"), R"(level="ERROR")");
  EXPECT_EQ(field_of("Jan  5 10:00:00 db postgres[12]: [5-1] LOG:  ready", "error_severity"),
            "\"LOG\"");
}

TEST(Zones, AreKnownByTheirAbbreviations) {
  EXPECT_EQ(field_of("2026-01-05 10:00:00 ICT up", kTime), "\"2026-01-05T03:00:00Z\"");
  EXPECT_EQ(field_of("2026-01-05 10:00:00 ART up", kTime), "\"2026-01-05T13:00:00Z\"");
  EXPECT_EQ(field_of("2026-01-05 10:00:00 WITA up", kTime), "\"2026-01-05T02:00:00Z\"");
  EXPECT_EQ(field_of("2026-01-05 10:00:00 PET [12] up", kTime), "\"2026-01-05T15:00:00Z\"");
  EXPECT_EQ(field_of("2026-01-05 10:00:00 PET adopted", kTime), "\"2026-01-05T10:00:00Z\"");
}

TEST(Zones, ThatNobodyKnowsAreCounted) {
  for (const char* line :
       {"2024-01-05 10:00:00 XJT [12] up", "[2024-01-05 10:00:00 XJT] up",
        "Fri Jan  5 10:00:00 XJT 2024 up", R"({"ts":"2024-01-05 10:00:00 XJT"})"}) {
    const ParsedChunk chunk = testing::parse(line);
    EXPECT_EQ(chunk.counts.unknown_zones, 1U) << line;
    EXPECT_EQ(testing::field(chunk.batch, kTime), "\"2024-01-05T10:00:00Z\"") << line;
  }
  for (const char* rest : {" GET [12]", " CRIT [12]", " SENT mail", "Z XJT [1]", "+07:00 XJT [1]"})
    EXPECT_EQ(testing::parse(std::string("2026-01-05 10:00:00") + rest).counts.unknown_zones, 0U);
}

TEST(Level, StandsWithin128Bytes) {
  EXPECT_EQ(find_level(std::string(127, '.') + "ERROR"), "ERROR");
  EXPECT_EQ(find_level(std::string(128, '.') + "ERROR"), "");
}

TEST(Level, IsSearchedAfterTheTimestamp) {
  EXPECT_EQ(field_of("ERROR before 2026-01-15 10:00:00 WARN after", "level"), "\"WARN\"");
  EXPECT_EQ(field_of("2026-01-15 10:00:00 WARN level=low", "level"), "\"low\"");
}

// --- CLF

TEST(Clf, GivesTheFieldsOfTheCommonFormat) {
  EXPECT_EQ(
      fields_of(R"(1.2.3.4 id bob [15/Jan/2026:10:00:00 +0100] "GET /a?b=c HTTP/1.1" 200 512)"),
      R"(bytes=512 client_ip="1.2.3.4" ident="id" method="GET" protocol="HTTP/1.1" status=200 uri="/a?b=c" user="bob")");
  EXPECT_EQ(field_of(R"(1.2.3.4 - - [15/Jan/2026:10:00:00 +0100] "-" 200 -)", kTime),
            "\"2026-01-15T09:00:00Z\"");
}

TEST(Clf, GivesTheFieldsOfTheCombinedFormat) {
  EXPECT_EQ(
      fields_of(
          R"(::1 - - [15/Jan/2026:10:00:00 +0000] "GET / HTTP/2" 304 - "http://r/" "curl \"8\"" rt=0.1 x)"),
      R"(client_ip="::1" method="GET" protocol="HTTP/2" referer="http://r/" rt=0.1 status=304 uri="/" user_agent="curl \"8\"")");
}

TEST(Clf, KeepsOddRequestsWhole) {
  EXPECT_EQ(fields_of(R"(h - - [15/Jan/2026:10:00:00 +0000] "\x16\x03 a b c" 400 0)"),
            R"(bytes=0 client_ip="h" request="\\x16\\x03 a b c" status=400)");
  EXPECT_EQ(fields_of(R"(h - - [15/Jan/2026:10:00:00 +0000] "-" 408 -)"),
            R"(client_ip="h" status=408)");
  EXPECT_EQ(fields_of(R"(h - - [15/Jan/2026:10:00:00 +0000] "GET /" 408 -)"),
            R"(client_ip="h" request="GET /" status=408)");
}

TEST(Clf, ExtractsPairsFromTheRestAlone) {
  EXPECT_EQ(
      fields_of(
          R"(h - - [15/Jan/2026:10:00:00 +0000] "GET /?user=eve HTTP/1.1" 200 1 "-" "a b=c" status=1 z=2)"),
      R"(bytes=1 client_ip="h" method="GET" protocol="HTTP/1.1" status=200 uri="/?user=eve" user_agent="a b=c" z=2)");
}

TEST(Clf, MayHaveMoreFieldsInFront) {
  const std::string rest = R"( - bob [15/Jan/2026:10:00:00 +0000] "GET /a HTTP/1.1" 200 5)";
  const std::string fields = R"( method="GET" protocol="HTTP/1.1" status=200 uri="/a" user="bob")";
  EXPECT_EQ(fields_of("shop.example:443 203.0.113.7" + rest),
            R"(bytes=5 client_ip="203.0.113.7")" + fields + R"( vhost="shop.example:443")");
  EXPECT_EQ(fields_of("shop.example client.example" + rest),
            R"(bytes=5 client_ip="client.example")" + fields + R"( vhost="shop.example")");
  EXPECT_EQ(fields_of("203.0.113.7, 10.0.0.2" + rest),
            R"(bytes=5 client_ip="203.0.113.7")" + fields);
  EXPECT_EQ(fields_of("2026-01-15T10:00:01Z 2001:db8::7" + rest),
            R"(bytes=5 client_ip="2001:db8::7")" + fields);
  EXPECT_EQ(
      field_of(R"(::1 - Amy Lee [15/Jan/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 5)", "user"),
      "\"Amy Lee\"");
  // A message about a request is none.
  EXPECT_EQ(field_of("2026-01-15 10:00:00 WARN slow: 203.0.113.7" + rest, kSourcetype), "\"text\"");
}

TEST(Clf, ReadsHaproxy) {
  const std::string line =
      R"(10.0.1.2:33317 [06/Feb/2009:12:14:14.655] http-in~ static/srv1 10/0/30/69/109 200 2750 - - ---- 1/1/1/1/0 0/0 {1wt.eu} {} "GET /a HTTP/1.1")";
  EXPECT_EQ(
      fields_of(line),
      R"(backend="static" bytes=2750 client_ip="10.0.1.2" frontend="http-in" method="GET" protocol="HTTP/1.1" server="srv1" status=200 uri="/a")");
  EXPECT_EQ(field_of(line, kTime), "\"2009-02-06T12:14:14.655Z\"");
  EXPECT_EQ(field_of("Feb  6 12:14:14 lb haproxy[14389]: " + line, "status"), "200");
  EXPECT_EQ(field_of("Feb  6 12:14:14 lb haproxy[14389]: " + line, kSourcetype), "\"syslog\"");
  EXPECT_EQ(field_of("10.0.1.2:33317 [06/Feb/2009:12:14:14.655] in a/b 0/0/5 212 -- 0/0", "status"),
            "null");
}

TEST(Clf, MayHaveAnIsoTimeAndFieldsBehindIt) {
  const std::string_view line =
      R"(::1 - - [2026-01-15T10:00:00+01:00] shop.example "GET /a HTTP/1.1" 200 5 "-" "curl/8" 0.012)";
  EXPECT_EQ(
      fields_of(line),
      R"(bytes=5 client_ip="::1" method="GET" protocol="HTTP/1.1" status=200 uri="/a" user_agent="curl/8")");
  EXPECT_EQ(field_of(line, kTime), "\"2026-01-15T09:00:00Z\"");
  EXPECT_EQ(
      field_of(R"(::1 - - [15/Jan/2026:10:00:00 +0000] "shop.example" "GET /a HTTP/1.1" 200 5)",
               "uri"),
      "\"/a\"");
}

TEST(Clf, RefusesOtherLines) {
  for (const std::string_view line :
       {R"(h - - [15/Foo/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 1)",
        R"(h - - "GET / HTTP/1.1" 200 1)", R"(h - - [15/Jan/2026:10:00:00 +0000] "GET / HTTP/1.1)",
        R"(h - - [15/Jan/2026:10:00:00 +0000] "GET /" ok 1)",
        R"(h - [15/Jan/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 1)"}) {
    EXPECT_EQ(field_of(line, kSourcetype), "\"text\"") << line;
  }
}

// --- Syslog

TEST(Syslog, ReadsRfc5424) {
  const ParsedChunk chunk = parse(
      R"(<165>1 2026-01-15T10:00:00.003Z web.example evntslog 88 ID47 [ex@1 iut="3" src="a \"b\" \]"][p@2 q=""] )"
      "\xef\xbb\xbf"
      "took=5ms n=3");
  EXPECT_EQ(
      fields_of(chunk.batch),
      R"(app_name="evntslog" facility=20 level="notice" message="took=5ms n=3" msgid="ID47" n=3 procid="88" )"
      R"(sd.ex@1.iut="3" sd.ex@1.src="a \"b\" ]" sd.p@2.q="" severity=5 took="5ms")");
  EXPECT_EQ(field(chunk.batch, kHost), "\"web.example\"");
  EXPECT_EQ(field(chunk.batch, kTime), "\"2026-01-15T10:00:00.003Z\"");
}

TEST(Syslog, DashesAreAbsent) {
  const ParsedChunk chunk = parse("<0>1 - - - - - -");
  EXPECT_EQ(fields_of(chunk.batch), R"(facility=0 level="emerg" severity=0)");
  EXPECT_EQ(field(chunk.batch, kHost), "null");
  EXPECT_EQ(field(chunk.batch, kTime), "\"2026-01-15T10:30:00Z\"");
}

TEST(Syslog, ReadsRfc3164) {
  const ParsedChunk chunk = parse("<13>Jan  5 10:00:00 web su[123]: user=bob said hi");
  EXPECT_EQ(
      fields_of(chunk.batch),
      R"(app_name="su" facility=1 level="notice" message="user=bob said hi" procid="123" severity=5 user="bob")");
  EXPECT_EQ(field(chunk.batch, kHost), "\"web\"");
  EXPECT_EQ(field(chunk.batch, kTime), "\"2026-01-05T10:00:00Z\"");
  EXPECT_EQ(field_of("<13>2026-01-15T10:00:00Z web su: x", "app_name"), "\"su\"");
  EXPECT_EQ(field_of("<13>Jan  5 10:00:00 su[1]: no host", "app_name"), "\"su\"");
  EXPECT_EQ(field_of("<13>Jan  5 10:00:00 web no tag here", "message"), "\"no tag here\"");
}

TEST(Syslog, ReadsWhatCiscosDevicesSend) {
  const std::string fields =
      R"(app_name="%SYS-5-CONFIG_I" facility=23 k=1 level="notice" message="x k=1" severity=5)";
  for (const auto& [header, time] : std::vector<std::pair<std::string, std::string>>{
           {"123: Jan  5 10:00:00.123 CET: ", "2026-01-05T09:00:00.123Z"},
           {"123: *Jan  5 10:00:00: ", "2026-01-05T10:00:00Z"},
           {"123: .Jan  5 10:00:00: ", "2026-01-05T10:00:00Z"},
           {": 2026 Jan  5 10:00:00 UTC: ", "2026-01-05T10:00:00Z"},
           {"123: sw-1: *Jan  5 10:00:00: ", "2026-01-05T10:00:00Z"},
           {"123: 1d02h: ", "2026-01-15T10:30:00Z"},
           {"123: ", "2026-01-15T10:30:00Z"}}) {
    const std::string line = "<189>" + header + "%SYS-5-CONFIG_I: x k=1";
    EXPECT_EQ(fields_of(parse(line).batch), fields) << line;
    EXPECT_EQ(field_of(line, kTime), '"' + time + '"') << line;
  }
  EXPECT_EQ(field_of("<187>45: sw-1: *Jan  5 10:00:00: %LINK-3-UPDOWN: x", kHost), "\"sw-1\"");
}

TEST(Syslog, ReadsHeadersWithoutPri) {
  EXPECT_EQ(
      fields_of("Dec 10 06:55:46 LabSZ sshd[24200]: Invalid user webmaster from 173.234.31.186"),
      R"(app_name="sshd" message="Invalid user webmaster from 173.234.31.186" procid="24200")");
  EXPECT_EQ(field_of("Dec 10 06:55:46 LabSZ sshd[24200]: x", kTime), "\"2025-12-10T06:55:46Z\"");
  EXPECT_EQ(field_of("Dec 10 06:55:46 something else happened", kSourcetype), "\"text\"");
}

TEST(Syslog, AFileOfOneMachineMayLackItsName) {  // As dnsmasq writes it.
  EXPECT_EQ(fields_of(parse("Jan  5 10:00:00 dnsmasq[5]: query[A] a.example from 10.0.0.1").batch),
            R"(app_name="dnsmasq" message="query[A] a.example from 10.0.0.1" procid="5")");
  for (const char* other : {"Jan  5 10:00:00 dnsmasq: x", "Jan  5 10:00:00 ERROR[5]: x",
                            "Jan  5 10:00:00 main[a]: x", "Jan  5 10:00:00 [5]: x"})
    EXPECT_EQ(field_of(other, kSourcetype), "\"text\"") << other;
}

TEST(Syslog, ReadsHerokusLogs) {
  const std::string time = "2026-01-15T10:00:00.123456+00:00 ";
  EXPECT_EQ(
      fields_of(parse(time + R"(app[web.1]: {"a":5,"level":"error"})").batch),
      R"-(a=5 app_name="app" level="error" message="{\"a\":5,\"level\":\"error\"}" procid="web.1")-");
  EXPECT_EQ(field_of(time + "heroku[router]: at=info status=200", "status"), "200");
  EXPECT_EQ(field_of(time + "heroku[router]: at=info", kTime), "\"2026-01-15T10:00:00.123456Z\"");
  EXPECT_EQ(field_of(time + "main[web.1]: x", kSourcetype), "\"text\"");
}

TEST(Syslog, TakesTheFieldsOfAJsonMessage) {
  const ParsedChunk chunk = parse(
      R"(<14>1 2026-01-15T10:00:00Z web app 1 - - {"a":{"b":1},"message":"inner","level":"x","time":5})");
  EXPECT_EQ(
      fields_of(chunk.batch),
      R"(a.b=1 app_name="app" facility=1 level="x" message="inner" procid="1" severity=6 time=5)");
  EXPECT_EQ(field(chunk.batch, kSourcetype), "\"syslog\"");
  EXPECT_EQ(field_of("<14>1 - - app - - - {\"a\":1", "a"), "null");
}

TEST(Syslog, HeaderWinsForTheHostAlone) {
  EXPECT_EQ(field_of("<13>Jan  5 10:00:00 web su: host=other level=warn", kHost), "\"web\"");
  EXPECT_EQ(field_of("<13>Jan  5 10:00:00 web su: host=other level=warn", "level"), "\"warn\"");
  EXPECT_EQ(field_of("<13>1 - - su - - - host=other", kHost), "\"other\"");
}

TEST(Syslog, CiscosFirewallsPutAColonBehindTheHost) {
  EXPECT_EQ(field_of("<166>Jan 05 2026 10:00:00 asa-1 : %ASA-6-302013: Built", "app_name"),
            "\"%ASA-6-302013\"");
}

TEST(Syslog, APriorityWithoutAHeaderGivesItsFields) {
  EXPECT_EQ(field_of("<11>disk full", "level"), "\"err\"");
  EXPECT_EQ(field_of("<11>disk full", "message"), "\"disk full\"");
  EXPECT_EQ(field_of("<14>WARN slow", "level"), "\"WARN\"");
  EXPECT_EQ(field_of("<189>devname=fw-1 action=deny", "devname"), "\"fw-1\"");
  EXPECT_EQ(field_of("<14>{\"a\":1}", "a"), "1");
  EXPECT_EQ(field_of("<14>shop[7]: paid", "app_name"), "\"shop\"");
  EXPECT_EQ(field_of("<14>ERROR: unpaid", "app_name"), "null");
}

TEST(Syslog, AHeaderCountsThoughItsStructuredDataIsCut) {
  const std::string_view line = R"(<13>1 - web shop - - [a@1 k="v" long="cu)";
  EXPECT_EQ(field_of(line, "host"), "\"web\"");
  EXPECT_EQ(field_of(line, "app_name"), "\"shop\"");
  EXPECT_EQ(field_of(line, "sd.a@1.k"), "\"v\"");
  EXPECT_EQ(field_of(line, "sd.a@1.long"), "null");
  EXPECT_EQ(field_of("<13>1 - web shop - - [cu", "message"), "\"[cu\"");
}

TEST(Syslog, RefusesOtherLines) {
  for (const std::string_view line :
       {"<192>Jan  5 10:00:00 web su: x", "<>Jan  5 10:00:00 web su: x", "<13>hello",
        "<13>1 yesterday web app - - - x", "<13>1 - web app - - bad", "<13>2 - - - - - -"}) {
    EXPECT_EQ(field_of(line, kSourcetype), "\"text\"") << line;
  }
}

}  // namespace
}  // namespace lynxdb::event
