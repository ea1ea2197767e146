// Events behind the header of something that moved them: what is inside counts, and the wrapper
// gives time and host.
#include "data/event/parse/wrapper.h"

#include <gtest/gtest.h>

#include "data/event/parse/parse_testing.h"
#include "data/event/parse/terminal_text.h"

namespace lynxdb::event {
namespace {

using testing::field;
using testing::field_of;
using testing::fields_of;
using testing::options_for;
using testing::parse;

TEST(Wrapper, ContainerFilesHoldEventsOfEveryFormat) {
  const ParsedChunk chunk = parse(
      "2026-01-05T10:00:00.123456789+01:00 stdout F {\"level\":\"error\",\"time\":\"x\",\"a\":1}\n"
      "2026-01-05T10:00:01Z stderr F level=warn msg=\"slow\" ms=812\n"
      "2026-01-05T10:00:02Z stdout F 203.0.113.7 - - [05/Jan/2026:11:00:00 +0000] \"GET /a "
      "HTTP/1.1\" 200 5\n"
      "2026-01-05T10:00:03Z stdout F 2026-01-05 12:00:00,5 ERROR refused\n"
      "2026-01-05T10:00:04Z stdout F \n");
  ASSERT_EQ(chunk.batch.rows(), 5U);
  EXPECT_EQ(fields_of(chunk.batch, 0), R"(a=1 level="error" stream="stdout" time="x")");
  EXPECT_EQ(field(chunk.batch, kTime, 0), "\"2026-01-05T09:00:00.123456789Z\"");
  EXPECT_EQ(field(chunk.batch, kSourcetype, 0), "\"json\"");
  EXPECT_EQ(fields_of(chunk.batch, 1), R"(level="warn" ms=812 msg="slow" stream="stderr")");
  EXPECT_EQ(
      fields_of(chunk.batch, 2),
      R"(bytes=5 client_ip="203.0.113.7" method="GET" protocol="HTTP/1.1" status=200 stream="stdout" uri="/a")");
  EXPECT_EQ(field(chunk.batch, kTime, 2), "\"2026-01-05T10:00:02Z\"");
  EXPECT_EQ(fields_of(chunk.batch, 3), R"(level="ERROR" stream="stdout")");
  EXPECT_EQ(field(chunk.batch, kTime, 3), "\"2026-01-05T10:00:03Z\"");
  EXPECT_EQ(fields_of(chunk.batch, 4), R"(stream="stdout")");
  EXPECT_EQ(field(chunk.batch, kRaw, 4), "\"2026-01-05T10:00:04Z stdout F \"");
}

TEST(Wrapper, WhatIsNearlyJsonIsReadInsideToo) {
  const std::string event = R"({"ua":"a\x22b","took":-,"loss":NaN})";
  for (const std::string prefix :
       {"2026-01-05T10:00:00Z stdout F ", "web-1  | ", "<190>Jan  5 10:00:00 web-1 nginx: "})
    EXPECT_EQ(field(parse(prefix + event).batch, "ua", 0), R"("a\"b")") << prefix;
  EXPECT_EQ(field(parse(R"({"log":"{\"n\":1,\"loss\":NaN}\n","stream":"stdout"})").batch, "n", 0),
            "1");
}

TEST(Wrapper, AnObjectEndsTheFirstLineOfATraceThatEndsWithABrace) {
  EXPECT_EQ(field(parse(R"({"log":"2026-01-05 10:00:00 ERROR {\"n\":1}\n  at f {\n}\n",)"
                        R"("stream":"stderr"})")
                      .batch,
                  "n", 0),
            "1");
}

TEST(Wrapper, PiecesBecomeOneText) {
  Arena arena;
  const std::string lines =
      "2026-01-05T10:00:00Z stdout P {\"a\":\n2026-01-05T10:00:00Z stdout P \"b c\n"
      "2026-01-05T10:00:01Z stdout F \",\"d\":2}";
  const auto wrapper = unwrap(lines, {}, arena);
  ASSERT_TRUE(wrapper);
  EXPECT_EQ(wrapper->event, "{\"a\":\"b c\",\"d\":2}");
  const auto trace =
      unwrap("2026-01-05T10:00:00Z stdout F a\n2026-01-05T10:00:01Z stdout F   b\nc", {}, arena);
  ASSERT_TRUE(trace);
  const auto mixed =
      unwrap("2026-01-05T10:00:00Z stdout P a\n2026-01-05T10:00:01Z stderr F b", {}, arena);
  ASSERT_TRUE(mixed);
  EXPECT_EQ(mixed->event, "a\nb");
  EXPECT_EQ(trace->event, "a\n  b\nc");
}

TEST(Wrapper, KubectlPutsTimesAndPodsInFront) {
  EXPECT_EQ(fields_of("[pod/api-7d9/api] {\"level\":\"warn\",\"pod\":\"own\"}"),
            R"(container="api" level="warn" line.pod="own" pod="api-7d9")");
  const std::string both = "[pod/api-7d9/api] 2026-01-05T10:00:00.5Z {\"ts\":1,\"a\":2}";
  EXPECT_EQ(fields_of(both), R"(a=2 container="api" pod="api-7d9" ts=1)");
  EXPECT_EQ(field_of(both, kTime), "\"2026-01-05T10:00:00.5Z\"");
  EXPECT_EQ(field_of(both, kRaw),
            R"("[pod/api-7d9/api] 2026-01-05T10:00:00.5Z {\"ts\":1,\"a\":2}")");
  EXPECT_EQ(fields_of("2026-01-05T10:00:00.5Z {\"a\":2}"), "a=2");
  EXPECT_EQ(fields_of("2026-01-05T10:00:00.5Z {no object} a=2"), "a=2");
  EXPECT_EQ(fields_of("[pod] a=2"), "a=2");
}

TEST(Wrapper, KubectlsTimeMayStandBeforeOtherHeaders) {
  const std::string time = "2026-01-05T10:00:01.123456789Z";
  EXPECT_EQ(fields_of(time + " E0105 10:00:00.000000 1 a.go:1] x"), R"(level="E")");
  EXPECT_EQ(field_of(time + R"( 1.2.3.4 - - [05/Jan/2026:10:00:00 +0000] "GET /a HTTP/1.1" 200 5)",
                     kTime),
            '"' + time + '"');
}

TEST(Wrapper, SyslogMayMarkItsObject) {
  EXPECT_EQ(field_of(R"(Jan  5 10:00:00 web app[1]: @cee:{"a":2})", "a"), "2");
}

TEST(Wrapper, ComposeNamesTheContainer) {
  EXPECT_EQ(fields_of("api-1  | {\"a\":1}"), R"(a=1 container="api-1")");
  EXPECT_EQ(fields_of("api-1 | a=1"), R"(a=1 container="api-1")");
  const ParsedChunk swarm = parse("web.1.x7k@node-2    | 2026-01-05 10:00:00 WARN a=1");
  EXPECT_EQ(fields_of(swarm.batch), R"(a=1 container="web.1.x7k" level="WARN")");
  EXPECT_EQ(field(swarm.batch, kHost), "\"node-2\"");
  EXPECT_EQ(field(swarm.batch, kTime), "\"2026-01-05T10:00:00Z\"");
  // Other tables.
  EXPECT_EQ(fields_of("ERROR  | a=1"), R"(a=1 level="ERROR")");
  EXPECT_EQ(fields_of("name | a=1"), "a=1");
  EXPECT_EQ(fields_of("api-1  || a=1"), "a=1");
}

TEST(Wrapper, DockersFilesHoldEventsOfEveryFormat) {
  const ParsedChunk json = parse(
      R"({"log":"{\"level\":\"error\",\"time\":\"2020-01-01T00:00:00Z\"}\n","stream":"stderr","time":"2026-01-05T10:00:00.5Z"})");
  EXPECT_EQ(
      fields_of(json.batch),
      R"(level="error" log="{\"level\":\"error\",\"time\":\"2020-01-01T00:00:00Z\"}\n" stream="stderr" time="2020-01-01T00:00:00Z")");
  EXPECT_EQ(field(json.batch, kTime), "\"2026-01-05T10:00:00.5Z\"");
  EXPECT_EQ(field(json.batch, kSourcetype), "\"json\"");
  EXPECT_EQ(field_of(R"({"log":"level=warn ms=8\n","stream":"stdout"})", "ms"), "8");
  EXPECT_EQ(field_of(R"({"log":"ERROR no\n","stream":"stdout"})", "level"), "\"ERROR\"");
  EXPECT_EQ(field_of(R"({"log":"ERROR ms=8\n","other":"stdout"})", "ms"), "null");
  EXPECT_EQ(field_of(R"({"event":{"log":"ms=8\n","stream":"stdout"},"fields":{"a":1}})", "ms"),
            "8");
}

TEST(Wrapper, DocumentsGiveTheFieldsOfObjectsInTheirMessage) {
  // Also when lines of the same names went the fast way before.
  const ParsedChunk chunk = parse(
      "{\"@timestamp\":\"2026-01-05T10:00:00Z\",\"message\":\"plain\"}\n"
      "{\"@timestamp\":\"2026-01-05T10:00:00Z\",\"message\":\"plain\"}\n"
      "{\"@timestamp\":\"2026-01-05T10:00:00Z\",\"message\":\"{\\\"a\\\":1,\\\"ts\\\":5}\"}\n"
      "{\"@timestamp\":\"2026-01-05T10:00:00Z\",\"message\":\"{a} said \\\"b\\\" c=1\"}\n"
      "{\"@timestamp\":\"2026-01-05T10:00:00Z\",\"message\":\"{\\\"message\\\":\\\"x\\\"}\"}\n");
  ASSERT_EQ(chunk.batch.rows(), 5U);
  EXPECT_EQ(field(chunk.batch, "a", 2), "1");
  EXPECT_EQ(field(chunk.batch, "message", 2), R"("{\"a\":1,\"ts\":5}")");
  EXPECT_EQ(field(chunk.batch, "c", 3), "null");
  EXPECT_EQ(field(chunk.batch, "message", 4), "\"x\"");
  for (std::size_t row = 0; row < 5; ++row)
    EXPECT_EQ(field(chunk.batch, kTime, row), "\"2026-01-05T10:00:00Z\"");
}

TEST(Wrapper, TextMayEndWithAnObject) {
  const std::string time = "2026-01-05T10:00:00.5Z";
  const ParsedChunk chunk =
      parse(time + "\tERROR\tmain.go:10\tup {now}\t{\"a\": {\"b\": 1}, \"time\": 5}");
  EXPECT_EQ(fields_of(chunk.batch), R"(a.b=1 level="ERROR" time=5)");
  EXPECT_EQ(field(chunk.batch, kTime), "\"2026-01-05T10:00:00.5Z\"");
  // Fluentd's files.
  EXPECT_EQ(fields_of(parse(time + "\tkube.app\t{\"level\":\"warn\"}").batch), R"(level="warn")");
  EXPECT_EQ(fields_of(parse("<13>Jan  5 10:00:00 web su: x {\"a\":1}").batch),
            R"(a=1 app_name="su" facility=1 level="notice" message="x {\"a\":1}" severity=5)");
  for (const char* rest : {" {\"a\":1", " {a}", " x={\"a\":1}"})
    EXPECT_EQ(field(parse(time + rest).batch, "a"), "null") << rest;
  EXPECT_EQ(field(parse("no log {\"a\":1}").batch, "a"), "null");
}

TEST(Wrapper, ReadsTheJournal) {
  const ParsedChunk chunk = parse(
      R"({"__REALTIME_TIMESTAMP":"1736848800123456","_HOSTNAME":"web-1","PRIORITY":"6","MESSAGE":"took ms=8"})"
      "\n"
      R"({"MESSAGE":[27,91,51,49,109,97,61,49,27,91,48,109],"__REALTIME_TIMESTAMP":"1736848800123456"})"
      "\n"
      R"({"__REALTIME_TIMESTAMP":"1736848800123456","MESSAGE":"{\"a\":2}"})");
  ASSERT_EQ(chunk.batch.rows(), 3U);
  EXPECT_EQ(field(chunk.batch, kTime, 0), "\"2025-01-14T10:00:00.123456Z\"");
  EXPECT_EQ(field(chunk.batch, kHost, 0), "\"web-1\"");
  EXPECT_EQ(field(chunk.batch, "ms", 0), "8");
  EXPECT_EQ(field(chunk.batch, "MESSAGE", 1), "\"a=1\"");
  EXPECT_EQ(field(chunk.batch, "a", 1), "1");
  EXPECT_EQ(field(chunk.batch, "a", 2), "2");
}

TEST(Wrapper, WhatIsInsideDoesNotDependOnTheProjection) {
  for (
      const std::string_view line :
      {R"({"log":"{\"level\":\"error\",\"a\":1}\n","stream":"stderr","time":"2026-01-05T10:00:00.5Z"})",
       R"({"MESSAGE":[97,61,49],"__REALTIME_TIMESTAMP":"1736848800123456","_HOSTNAME":"h"})",
       R"({"message":"{\"a\":1,\"host\":\"h\",\"time\":\"2026-01-05T10:00:00Z\"}"})",
       "2026-01-05T10:00:00Z stderr F host=h level=warn a=1",
       "2026-01-05T10:00:00Z ERROR x host=h {\"a\":1,\"b\":2}",
       "\x1b[36mapi-1  | \x1b[0m{\"a\":1,\"container\":\"b\"}",
       "<14>1 2026-01-15T10:00:00Z web app 1 - - {\"a\":1,\"message\":\"inner\"}"}) {
    const ParsedChunk all = parse(line);
    EXPECT_EQ(field(all.batch, "a"), "1") << line;
    for (const Field& f : all.batch.fields()) {
      ParserOptions options = options_for();
      options.projection = {.all = false, .fields = {f.name}};
      const ParsedChunk one = parse(line, options);
      ASSERT_EQ(one.batch.field_count(), 1U) << f.name;
      EXPECT_EQ(field(one.batch, f.name), field(all.batch, f.name)) << f.name;
    }
  }
}

// --- Syslog with ISO times, as files of today have it

TEST(IsoSyslog, IsReadWithoutPri) {
  const ParsedChunk chunk = parse(
      "2026-12-20T10:00:01.123456+01:00 web-1 sshd[1201]: Failed password uid=0\n"
      "2026-12-20T10:00:02+01:00 web-1 kernel: eth0: link up\n"
      "2026-12-20T10:00:02+0100 web-1 systemd[1]: Started x.service.\n"
      "2026-12-20T10:00:03+01:00 web-1 last message repeated 2 times\n");
  ASSERT_EQ(chunk.batch.rows(), 4U);
  EXPECT_EQ(fields_of(chunk.batch, 0),
            R"(app_name="sshd" message="Failed password uid=0" procid="1201" uid=0)");
  EXPECT_EQ(fields_of(chunk.batch, 1), R"(app_name="kernel" message="eth0: link up")");
  EXPECT_EQ(field(chunk.batch, kTime, 2), "\"2026-12-20T09:00:02Z\"");
  for (std::size_t row = 0; row < 4; ++row) {
    EXPECT_EQ(field(chunk.batch, kHost, row), "\"web-1\"");
    EXPECT_EQ(field(chunk.batch, kSourcetype, row), "\"syslog\"");
  }
}

TEST(IsoSyslog, LeavesApplicationLogsAlone) {
  for (const std::string_view line :
       {"2026-12-20T10:00:01.123Z INFO main: started",
        "2026-12-20T10:00:01.123Z info worker[12]: x",
        "2026-12-20T10:00:01.123456Z  INFO hyper::client: connected",
        "2026-12-20T10:00:01.123Z worker handler: done", "2026-12-20T10:00:01Z error: failed",
        "2026-12-20T10:00:01+01:00 4711 worker: done",
        "2026-12-20T10:00:01+01:00 main com.example.Worker: done",
        "2026-12-20T10:00:01+01:00 main ERROR: done",
        "2026-12-20T10:00:01+01:00 [main] worker: done",
        "2026-12-20T10:00:01 web-1 sshd[1201]: no zone",
        "2026-12-20T10:00:01+01:00 the server said \"x: y\"",
        "2026-12-20T10:00:01+01:00 job {\"a\": 1}"}) {
    EXPECT_EQ(field_of(line, kSourcetype), "\"text\"") << line;
    EXPECT_EQ(field_of(line, kHost), "null") << line;
  }
}

// --- Colours

TEST(TerminalText, HasNoColours) {
  const ParsedChunk chunk = parse(
      "\x1b[36m2025-01-14 10:00:00\x1b[0m \x1b[31mERROR\x1b[0m \x1b[32muser\x1b[0m=amy "
      "\x1b[1;32mcode\x1b[0m=500 refused\n"
      "\x1b[32m{\"a\":\"b\"}\x1b[0m\n"
      "{\"level\":\"\\u001b[32minfo\\u001b[39m\",\"a\":\"c\"}\n");
  ASSERT_EQ(chunk.batch.rows(), 3U);
  EXPECT_EQ(fields_of(chunk.batch, 0), R"(code=500 level="ERROR" user="amy")");
  EXPECT_EQ(field(chunk.batch, kTime, 0), "\"2025-01-14T10:00:00Z\"");
  EXPECT_EQ(fields_of(chunk.batch, 1), R"(a="b")");
  EXPECT_EQ(fields_of(chunk.batch, 2), R"(a="c" level="info")");
  EXPECT_EQ((*chunk.batch.find(kRaw))->string_values()[1], "\x1b[32m{\"a\":\"b\"}\x1b[0m");
}

TEST(TerminalText, KeepsWhatIsNoSequence) {
  Arena arena;
  EXPECT_EQ(without_terminal_escapes("a\x1b]8;;http://x\x1b\\b\x1b]8;;\ac", arena), "abc");
  EXPECT_EQ(without_terminal_escapes("a\x1b", arena), "a\x1b");
  EXPECT_EQ(without_terminal_escapes("a\x1b[31", arena), "a\x1b[31");
  EXPECT_EQ(without_terminal_escapes("\x1b\x1b[0mb", arena),
            "\x1b"
            "b");
  EXPECT_EQ(without_terminal_escapes("\x1b(Bb\x1b[K", arena), "b");
}

}  // namespace
}  // namespace lynxdb::event
