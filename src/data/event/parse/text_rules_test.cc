// URLs and guessed times decide nothing about an event; logs of devices and logs without times give
// their fields and whole traces.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "data/event/parse/parse_testing.h"

namespace lynxdb::event::testing {
namespace {

using LineTable = std::vector<std::pair<std::string, std::string>>;
constexpr std::string_view kReceiptJson = "\"2026-01-15T10:30:00Z\"";

// An empty value stands for a missing field.
void expect_field(std::string_view name, const LineTable& table,
                  const ParserOptions& options = options_for()) {
  for (const auto& [line, value] : table)
    EXPECT_EQ(field_of(line, name, options), value.empty() ? "null" : '"' + value + '"') << line;
}

ParserOptions with_retention() {
  ParserOptions options = options_for();
  options.oldest_ns = options.oldest_guess_ns = kReceipt - 7 * 86'400'000'000'000;
  return options;
}

std::size_t count_joined(const std::vector<std::string>& lines, const std::string& prefix = "") {
  const ParserOptions options = options_for();
  std::string input;
  for (const std::string& line : lines) input.append(prefix).append(line).append("\n");
  const auto [text, owner] = chunk_of(input);
  const InputTraits traits = TimeProbe(options).traits_of(text, std::nullopt);
  return EventParser(options).parse(text, owner, {.traits = &traits}).batch.rows();
}

TEST(UrlText, SetsNeitherTimeNorLevelNorHost) {
  const LineTable surroundings = {{"GET ", ""},
                                  {"\"POST ", " HTTP/1.1\""},
                                  {"method=GET path=", ""},
                                  {"path=", ""},
                                  {"url=http://example.com", ""},
                                  {"GET shop.example.com", ""},
                                  {"fetched https://example.com:8443", ""},
                                  {"Started GET \"", "\""},
                                  {"<14>1 - - app - - - level=\"\" GET ", ""}};
  for (const auto& [before, after] : surroundings) {
    for (const char* target : {"/a?since=2020-01-01T00:00:00Z",
                               "/a?x=1&to=2020-01-01T00:00:00Z",
                               "/a?ts=1577836800",
                               "/a?r=[2020-01-01T00:00:00Z,2020-01-02T00:00:00Z]",
                               "/a(at='2020-01-01T00:00:00Z')",
                               "/a#t=2020-01-01T00:00:00Z",
                               "/a?level=error",
                               "/a?x=1,level=error",
                               "/a;level=error",
                               "/a?flag&level=error",
                               "/a?q=ERROR",
                               "/ERROR/1",
                               "/a?q=[error]",
                               "/a?host=db",
                               "/a?x=1|HOST=db",
                               "/a?status=1",
                               "/a,time=2020-01-01T00:00:00Z",
                               "/a,level=fatal,host=db,status=1",
                               "/a:b/ERROR",
                               "/a?q='"}) {
      const std::string rest = after + " status=500 user='amy'";
      const EventBatch batch = parse(std::string(before).append(target).append(rest)).batch;
      const EventBatch plain = parse(std::string(before).append("/a").append(rest)).batch;
      for (const char* name : {"_time", "level", "host", "status", "user"})
        EXPECT_EQ(field(batch, name), field(plain, name)) << before << target;
    }
  }
}

TEST(UrlText, FillsOnlyUnusedNames) {
  EXPECT_EQ(fields_of("GET /a?page=2 ms=3"), "ms=3 page=2");
  EXPECT_EQ(fields_of("GET /a?n=1 n=2 n=3"), "n=2");
  expect_field("app_name", {{"Jan  5 10:00:00 web shop[1]: GET /a?app_name=x", "shop"}});
  std::string many = "GET /a?";
  for (int i = 0; i < 300; ++i) many += "k" + std::to_string(i) + "=1;";
  EXPECT_EQ(field_of(many + " status=500", "status"), "500");
}

TEST(UrlText, EndsWhereTheLineGoesOn) {
  expect_field("level", {{"method=GET,url=/a?x=1,level=warn", "warn"},
                         {"path=/a,level=warn", "warn"},
                         {"web|GET /a?x=1|ERROR|slow", "ERROR"},
                         {"[/a?x=1][ERROR] slow", "ERROR"},
                         {"/var/log/app.log:ERROR slow", "ERROR"},
                         {"[main/INFO] up", "INFO"}});
  expect_field(kTime, {{"/var/log/a.log:12:2026-01-05 10:00:00 up", "2026-01-05T10:00:00Z"},
                       {"\"/a?x=1\",\"2026-01-05 10:00:00\"", "2026-01-05T10:00:00Z"}});
}

TEST(GuessedTime, IsIgnoredOutsideTheRetention) {
  for (const char* line :
       {"expired at 2020-01-01 00:00:00", "ERROR since=2020-01-01T00:00:00Z",
        "order 1234567890 paid", "op=read time=150000000", "saved order time=2020-01-01T00:00:00Z",
        R"(got {"timestamp":"2020-01-01T00:00:00Z"})", "01/02/2025 10:00:00 which month",
        "valid until 2030-01-01 00:00:00"}) {
    EXPECT_EQ(field_of(line, kTime, with_retention()), kReceiptJson) << line;
    EXPECT_NE(field_of(line, kTime), kReceiptJson) << line;
  }
  expect_field(kTime,
               {{"done at 2026-01-14 00:00:00", "2026-01-14T00:00:00Z"},
                {"since=2020-01-01T00:00:00Z ts=2026-01-14T00:00:00Z", "2026-01-14T00:00:00Z"}},
               with_retention());
}

TEST(GuessedTime, IsNotTheOneThatALineStates) {
  for (const char* line :
       {"2020-01-01 00:00:00 up", "INFO [main] 2020-01-01 00:00:00 up", "[2020-01-01 00:00:00] up",
        "level=info time=\"2020-01-01T00:00:00Z\"", "ts=1577836800 up",
        "type=X msg=audit(1577836800.000:1):", "7:M 01 Jan 2020 00:00:00.000 * up"})
    expect_field(kTime, {{line, "2020-01-01T00:00:00Z"}}, with_retention());
}

TEST(DeviceLogs, NameTheirZoneInAPair) {
  const std::string time = "date=2026-01-05 time=11:00:00 ";
  expect_field(kTime, {{time + "timezone=CET a=1", "2026-01-05T10:00:00Z"},
                       {time + "tz=\"Europe/Berlin\"", "2026-01-05T10:00:00Z"},
                       {"timezone=\"+01\" " + time, "2026-01-05T10:00:00Z"},
                       {time + "url=\"/a?tz=+0100\"", "2026-01-05T11:00:00Z"},
                       {time + "timezone=", "2026-01-05T11:00:00Z"}});
}

TEST(DeviceLogs, HaveValuesWithSpaces) {
  for (const char* line :
       {"CEF: 0|V|P|1|7|a=b \\| c|3|msg=no key n=1",
        "<14>1 - fw CEF - - - 0|V|P|1|7|x|3|msg=no key n=1",
        "Jan  5 10:00:00 fw LEEF: 1.0|V|P|1|7|msg=no key\tn=1",
        "LEEF:2.0|V|P|1|7|x5E|msg=no key^^n=1", "LEEF:2.0|V|P|1|7|0x7c|msg=no key|n=1",
        "LEEF:2.0|V|P|1|7||msg=no key\tn=1", "LEEF:2.0|V|P|1|7|msg=no key\tn=1",
        "<13>1 2026-01-05T10:00:00Z fw LEEF:1.0|V|P|1|7|msg=no key n=1"}) {
    expect_field("msg", {{line, "no key"}});
    EXPECT_EQ(field_of(line, "n"), "1") << line;
  }
}

TEST(DeviceLogs, NameTheirHost) {
  for (const char* line :
       {"Jan  5 10:00:00 fw-1 action=deny", "Jan  5 10:00:00 fw-1 CEF:0|V|P|1|7|x|3|n=1",
        "2026-01-05T10:00:00.123456+01:00 fw-1 date=2026-01-05",
        "<11>1 2026-01-05T10:00:00Z fw-1 app 7 - failed", "LEEF:2.0|V|P|1|7|^|n=1^host=fw-1"}) {
    expect_field(kHost, {{line, "fw-1"}});
  }
  expect_field(kHost,
               {{"Jan  5 10:00:00 login user=amy", ""}, {"Jan  5 10:00:00 eth0 is down", ""}});
}

TEST(AuditLogs, HavePairsInsideAndAfterTheirMessage) {
  EXPECT_EQ(fields_of("pid=1 auid=7 msg='pid=2 res=failed'\x1dUID=\"root\""),
            R"(UID="root" auid=7 msg="pid=2 res=failed" pid=1 res="failed")");
  EXPECT_EQ(fields_of("msg='res=failed'"), R"(msg="res=failed")");
}

TEST(LevelMarks, CountOnlyInTheirPlace) {
  const std::string time = "2026-01-05 10:00:00 ";
  expect_field("level", {{"ERRO[0003] failed", "ERRO"},
                         {"FATA[2026-01-05T10:00:00Z] failed", "FATA"},
                         {time + "DEBU up", "DEBU"},
                         {time + "[alrt] <0.1.0> down", "alrt"},
                         {time + "[W] an ERROR", "W"},
                         {time + "E! down", "E"},
                         {time + "error connection refused", "error"},
                         {"GET api/v1/ERROR", ""},
                         {"from example.com/ERROR", ""},
                         {"got url=https://h/a;level=error", ""},
                         {time + "warning hostd[7] slow", "warning"},
                         {time + "%PM-SP-4-ERR_DISABLE: ERROR", "warning"},
                         {"Jan  5 10:00:00 sw 12: %LINK-3-UPDOWN: down", "err"},
                         {"Jan  5 10:00:00 sw %%01IFNET/4/LINK_STATE(l): down", "warning"},
                         {"7:S 05 Jan 10:00:00.123 . ping", "debug"},
                         {time + "[C] INFO up", "INFO"},
                         {time + "option [D] chosen", ""},
                         {time + "error count=0", ""},
                         {time + "error rate is low", ""},
                         {time + "moved to TRAC", ""},
                         {time + "# comment", ""},
                         {time + "50%-3-x: y", ""}});
}

TEST(StackTraces, StayWithTheirErrorUnlessRoutingIsLegacy) {
  const std::vector<std::vector<std::string>> traces = {
      {"panic: nil", "[signal SIGSEGV: segmentation violation]", "",
       "goroutine 1 [running]:", "net/http.(*conn).serve(0xc0, {0x7f?, 0x2})", "\t/a.go:1 +0x1",
       "created by main.run in goroutine 1", "\t/a.go:2"},
      {"ERROR failed", "", "a.BException: x", "\tat a.B.run(B.java:1)"},
      {"ERROR:root:failed", "Traceback (most recent call last):", "  File \"a.py\"",
       "shop.Cart.DoesNotExist: none"},
      {"fail: Shop.Api[0]", "      Error while paying"},
      {"ERROR failed", "Stack trace:", "#0 /a.php(1): run()", "#1 {main}"}};
  for (std::vector<std::string> lines : traces) {
    lines.insert(lines.end(), {"created by amy", " INFO up"});
    for (const char* prefix : {"", "2026-01-05T10:00:00Z stderr F ", "api-1  | "}) {
      EXPECT_EQ(count_joined(lines, prefix), 3U) << prefix << lines[1];
    }
  }
  EXPECT_EQ(count_joined({"up", "failed", "a.BException: x", "\tat a.B.run(B.java:1)"}), 2U);
  EXPECT_EQ(count_joined({"fruit:", "  apple", "  pear"}), 3U);
}

}  // namespace
}  // namespace lynxdb::event::testing
