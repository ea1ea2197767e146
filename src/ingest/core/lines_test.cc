// Lines become stored events without any server: who brings them learns how many were stored, which
// were refused and why, and whether it helps to send them again.
#include "ingest/core/lines.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>

#include "ingest/core/testing/memory_sink.h"

namespace lynxdb::ingest {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::HasSubstr;

class LinesTest : public ::testing::Test {
 protected:
  LinesOutcome store(const std::string& text, Origin origin = {}, BodyHints hints = {}) {
    std::promise<LinesOutcome> told;
    store_lines(ingester_, {make_body(text), hints, std::move(origin)},
                [&told](const LinesOutcome& outcome) { told.set_value(outcome); });
    return told.get_future().get();
  }

  base::ManualClock clock_{testing::kNow};
  testing::MemorySink sink_;
  Ingester ingester_{sink_, clock_, {.line_bytes_max = 1000}, 1};
};

TEST_F(LinesTest, BecomeEventsWithTheLabelsOfTheirOrigin) {
  const LinesOutcome outcome =
      store("{\"n\":1}\nplain words\n", {.source = "udp", .index = "net", .host = "h1"},
            {.type = BodyType::kText});
  EXPECT_FALSE(outcome.refusal);
  EXPECT_EQ(outcome.stored, 2U);
  EXPECT_EQ(outcome.refused, 0U);
  EXPECT_THAT(sink_.values("_raw"), ElementsAre("{\"n\":1}", "plain words"));
  EXPECT_THAT(sink_.values("_source"), ElementsAre("udp", "udp"));
  EXPECT_THAT(sink_.values("_index"), ElementsAre("net", "net"));
  EXPECT_THAT(sink_.values("host"), ElementsAre("h1", "h1"));
  EXPECT_EQ(ingester_.counters().events, 2U);
}

TEST_F(LinesTest, AreReadInTheFormatOfTheirProtocol) {
  store("<13>Jan 15 10:29:59 web-1 app[7]: hello\n", {}, {.format = "syslog"});
  EXPECT_THAT(sink_.values("app_name"), ElementsAre("app"));
  EXPECT_THAT(sink_.values("host"), ElementsAre("web-1"));
}

TEST_F(LinesTest, AreRefusedOneByOneForEver) {
  sink_.refuse_index("full");
  const LinesOutcome outcome =
      store("{\"n\":1}\nno json\n{\"event\":\"x\",\"index\":\"full\"}\n{\"m\":\"" +
                std::string(2000, 'x') + "\"}\n",
            {}, {.type = BodyType::kJsonLines});
  EXPECT_FALSE(outcome.refusal);
  EXPECT_EQ(outcome.stored, 1U);
  EXPECT_EQ(outcome.refused, 3U);
  ASSERT_EQ(outcome.refused_lines.size(), 3U);
  EXPECT_EQ(outcome.refused_lines[0].line, 1U);
  EXPECT_EQ(outcome.refused_lines[0].reason, Reason::kMalformed);
  EXPECT_EQ(outcome.refused_lines[1].line, 2U);
  EXPECT_EQ(outcome.refused_lines[1].reason, Reason::kIndexLimit);
  EXPECT_EQ(outcome.refused_lines[2].reason, Reason::kTooLarge);
  for (const RefusedLine& refused : outcome.refused_lines) EXPECT_FALSE(is_for_now(refused.reason));
  EXPECT_EQ(ingester_.counters().failed_events, 3U);
}

TEST_F(LinesTest, ThatMayBeReturnedAreChargedAsConverted) {
  const std::string name = "milliseconds_until_the_first_byte";
  std::string table = name + ",b,c\n";
  for (int row = 0; row < 50; ++row) table += "1,2,3\n";
  std::size_t asked = 0;
  LinesOutcome outcome;
  store_lines(ingester_,
              {.body = make_body(table),
               .reserve =
                   [&](std::size_t bytes) {
                     asked = bytes;
                     return bytes < 3 * 50 * name.size();
                   },
               .returns_oversized = true},
              [&](const LinesOutcome& done) { outcome = done; });
  ASSERT_TRUE(outcome.refusal.has_value());
  EXPECT_EQ(outcome.refusal->reason, Reason::kBusy);
  EXPECT_GE(asked, 3 * 50 * name.size());
  EXPECT_THAT(sink_.values("b"), ::testing::IsEmpty());
}

TEST_F(LinesTest, ThatContinueARefusedLineHaveItsTime) {
  const std::string tail = std::string(2000, 'x') + "\n";
  const std::string trace = "java.lang.IllegalStateException: no\n\tat a.B.run(B.java:1)\n";
  const LinesOutcome outcome = store("2026-01-15 10:01:00,000 ERROR " + tail + trace +
                                     "2026-01-15 10:02:00,000 ERROR short\n\tat " + tail + trace +
                                     "2026-01-15 10:03:00,000 ERROR " + tail + trace);
  EXPECT_EQ(outcome.refused, 3U);
  EXPECT_THAT(sink_.values("_time"), ElementsAre(HasSubstr("10:01:00"), HasSubstr("10:02:00"),
                                                 HasSubstr("10:02:00"), HasSubstr("10:03:00")));
}

TEST_F(LinesTest, OfSeveralFilesKeepTheirSourcesAndAreStoredOnce) {
  const Origin origin{.batch_id = "b"};
  EXPECT_EQ(store("8 0 a b\none\ntwo\n5 0 c\ncaf\xe9\n", origin, {.format = "files"}).stored, 3U);
  const std::string touched =
      "8 " + std::to_string(testing::kNow) + " a b\none\ntwo\n5 0 c\ncaf\xe9\n";
  EXPECT_TRUE(store(touched, origin, {.format = "files"}).is_retry);
  EXPECT_THAT(sink_.values("_source"), ElementsAre("a b", "a b", "c"));
  EXPECT_THAT(sink_.values("_raw"), ElementsAre("one", "two", "café"));
  for (const char* body : {"x\n", "9 0 a\nx\n", "1 0 a\nx\n", "2 -1 a\nx\n", "2 0 \xff\nx\n"})
    EXPECT_TRUE(store(body, {}, {.format = "files"}).refusal) << body;
}

TEST_F(LinesTest, OfSeveralFilesNeedAccessToEachSource) {
  const auto check = [](std::string_view /*index*/, std::string_view source) {
    return source == "a" ? Result<>() : Error{ErrorCode::kForbidden, "no"};
  };
  EXPECT_TRUE(store("2 0 a\nx\n2 0 b\ny\n", {.check_write = check}, {.format = "files"}).refusal);
  EXPECT_EQ(store("2 0 a\nx\n", {.check_write = check}, {.format = "files"}).stored, 1U);
}

TEST_F(LinesTest, OfFilesWithDifferentFieldsAreStoredInParts) {
  std::string body;
  for (int file = 100; file < 400; ++file) {
    body += "330 0 a\n";
    for (int line = 0; line < 30; ++line) body += "{\"f" + std::to_string(file) + "\":1}\n";
  }
  EXPECT_EQ(store(body, {.batch_id = "b"}, {.format = "files"}).stored, 9000U);
  EXPECT_TRUE(store(body, {.batch_id = "b"}, {.format = "files"}).is_retry);
  EXPECT_EQ(sink_.values("_raw").size(), 9000U);
}

TEST_F(LinesTest, AreStoredOnceForEachBatchId) {
  const Origin origin{.batch_id = "b-1"};
  EXPECT_FALSE(store("one\ntwo\n", origin).is_retry);
  const LinesOutcome again = store("one\ntwo\n", origin);
  EXPECT_TRUE(again.is_retry);
  EXPECT_EQ(again.stored, 2U);
  EXPECT_EQ(sink_.events(), 2U);
  EXPECT_EQ(ingester_.counters().retries, 1U);
}

// Columns are dense: in one batch these would have 8 million values.
TEST_F(LinesTest, OfThousandsOfDifferentFieldsAreStoredInBatchesOfBoundedSize) {
  constexpr int kEvents = 2000;
  std::string text;
  for (int i = 0; i < kEvents; ++i) {
    const std::string n = std::to_string(i);
    text += "{\"a" + n + "\":" + n + ",\"b" + n + "\":\"x\"}\n";
  }
  text += "no json\n";
  for (const bool is_retry : {false, true}) {
    const LinesOutcome outcome = store(text, {.batch_id = "wide"}, {.type = BodyType::kJsonLines});
    EXPECT_EQ(outcome.stored, 2000U);
    ASSERT_EQ(outcome.refused_lines.size(), 1U);
    EXPECT_EQ(outcome.refused_lines[0].line, 2000U);
    EXPECT_EQ(outcome.is_retry, is_retry);
    EXPECT_EQ(sink_.events(), 2000U);
  }
  EXPECT_LT(sink_.cells_max(), std::size_t{5} << 20U);
}

// A client without a batch id would store those before it again.
TEST_F(LinesTest, AreNotRefusedWhenAPartOfTheirRequestIsStored) {
  std::string text;
  for (int i = 0; i < 5000; ++i) text += "{\"f" + std::to_string(i) + "\":1}\n";
  sink_.take_only(1);
  EXPECT_FALSE(store(text).refusal);
  EXPECT_EQ(sink_.events(), 5000U);
  EXPECT_TRUE(store(text).refusal);
  EXPECT_EQ(sink_.events(), 5000U);
}

TEST_F(LinesTest, MayBeSentAgainLaterWhenTheStoreIsBusy) {
  sink_.fail_appends(Error{ErrorCode::kOverloaded, "full"});
  const LinesOutcome busy = store("line\n");
  ASSERT_TRUE(busy.refusal);
  EXPECT_EQ(busy.refusal->reason, Reason::kBusy);
  EXPECT_TRUE(is_for_now(busy.refusal->reason));
  EXPECT_GE(busy.refusal->retry_after, std::chrono::seconds(1));
  EXPECT_EQ(ingester_.counters().refused, 1U);
  sink_.fail_appends(Error{ErrorCode::kConflict, "other content"});
  EXPECT_EQ(store("line\n").refusal->reason, Reason::kBatchConflict);
}

TEST_F(LinesTest, OfAnOriginThatCannotBeAreRefusedForEver) {
  for (const Origin& origin :
       {Origin{.index = "../etc"}, Origin{.batch_id = std::string(513, 'x')}}) {
    const LinesOutcome outcome = store("line\n", origin);
    ASSERT_TRUE(outcome.refusal);
    EXPECT_EQ(outcome.refusal->reason, Reason::kInvalid);
  }
  EXPECT_EQ(store("[1", {}, {.type = BodyType::kJson}).refusal->reason, Reason::kMalformed);
  EXPECT_EQ(sink_.events(), 0U);
}

TEST_F(LinesTest, ComeWithHintsForPeople) {
  EXPECT_THAT(store("no syslog\n", {}, {.format = "syslog"}).hints,
              ElementsAre(HasSubstr("did not fit the format")));
}

TEST_F(LinesTest, OlderThanTheRetentionAreRefused) {
  ingester_.set_limits({.retention = retention::fixed_policy({std::chrono::hours(24)})});
  sink_.refuse_index("full");
  const LinesOutcome outcome = store(
      "{\"n\":1}\nno json\n{\"n\":2,\"_time\":\"2026-01-14T10:29:59Z\"}\n{\"n\":3}\n"
      "{\"event\":\"x\",\"index\":\"full\"}\n",
      {}, {.type = BodyType::kJsonLines});
  EXPECT_EQ(outcome.stored, 2U);
  EXPECT_EQ(outcome.refused, 3U);
  EXPECT_EQ(outcome.expired, 1U);
  EXPECT_THAT(
      outcome.refused_lines,
      ElementsAre(
          Field(&RefusedLine::line, 1),
          AllOf(Field(&RefusedLine::line, 2), Field(&RefusedLine::reason, Reason::kExpired)),
          AllOf(Field(&RefusedLine::line, 4), Field(&RefusedLine::reason, Reason::kIndexLimit))));
  EXPECT_THAT(outcome.hints, ElementsAre(HasSubstr("1 event is older than the retention of 1d")));
  EXPECT_THAT(sink_.values("n"), ElementsAre("1", "3"));
  EXPECT_EQ(ingester_.counters().failed_events, 3U);
}

TEST_F(LinesTest, ThatAreAllOlderThanTheRetentionLeaveTheStoreAlone) {
  ingester_.set_limits({.retention = retention::fixed_policy({std::chrono::hours(24)})});
  const LinesOutcome outcome = store("2026-01-13 10:00:00 a\n2026-01-13 10:00:01 b\n");
  EXPECT_FALSE(outcome.refusal);
  EXPECT_EQ(outcome.stored, 0U);
  EXPECT_EQ(outcome.expired, 2U);
  EXPECT_EQ(sink_.events(), 0U);
}

// A line may pass the border between two tries, and the border may be moved.
TEST_F(LinesTest, AreAnsweredAsTheFirstTimeWhateverHasExpiredSince) {
  ingester_.set_limits({.retention = retention::fixed_policy({std::chrono::hours(24)})});
  const std::string text =
      "2026-01-14 10:29:59 gone\n2026-01-14 10:30:05 going\n2026-01-15 10:29:00 new\n";
  const Origin origin{.batch_id = "b-1"};
  const auto expect_first_answer = [&](const LinesOutcome& outcome) {
    EXPECT_EQ(outcome.stored, 2U);
    EXPECT_EQ(outcome.refused, 1U);
    EXPECT_EQ(sink_.events(), 2U);
  };
  expect_first_answer(store(text, origin));
  expect_first_answer(store(text, origin));
  clock_.advance(std::chrono::seconds(10));
  const LinesOutcome later = store(text, origin);
  expect_first_answer(later);
  ASSERT_EQ(later.refused_lines.size(), 1U);
  EXPECT_EQ(later.refused_lines[0].line, 0U);
  ingester_.set_limits({});
  const LinesOutcome unlimited = store(text, origin);
  expect_first_answer(unlimited);
  EXPECT_THAT(unlimited.hints, ElementsAre(HasSubstr("with another batch id")));
}

TEST_F(LinesTest, AreAnsweredAsTheFirstTimeWhenAllOfThemHaveExpiredSince) {
  ingester_.set_limits({.retention = retention::fixed_policy({std::chrono::hours(24)})});
  const std::string text = "2026-01-14 10:30:05 one\n2026-01-14 10:30:06 two\n";
  EXPECT_EQ(store(text, {.batch_id = "b-1"}).stored, 2U);
  clock_.advance(std::chrono::minutes(1));
  const LinesOutcome later = store(text, {.batch_id = "b-1"});
  EXPECT_TRUE(later.is_retry);
  EXPECT_EQ(later.stored, 2U);
  EXPECT_EQ(later.refused, 0U);
  EXPECT_THAT(later.hints, ::testing::IsEmpty());
  const LinesOutcome other = store(text, {.batch_id = "b-2"});
  EXPECT_FALSE(other.is_retry);
  EXPECT_EQ(other.expired, 2U);
  EXPECT_EQ(sink_.events(), 2U);
  // Nobody can tell: it must not be called refused for ever.
  sink_.fail_appends(Error{ErrorCode::kUnavailable, "no leader"});
  EXPECT_EQ(store(text, {.batch_id = "b-1"}).refusal->reason, Reason::kUnavailable);
}

TEST_F(LinesTest, AreJudgedByTrustedTimeWhileTheClockIsWrong) {
  ingester_.set_limits(
      {.retention = retention::fixed_policy({std::chrono::hours(24)}),
       .current_time = [this] { return retention::Now{clock_.wall_ns(), testing::kNow}; }});
  for (const std::int64_t days : {365, -365}) {
    clock_.set_wall_ns(testing::kNow + days * 86400 * 1'000'000'000);
    EXPECT_EQ(store("2026-01-15 10:30:00 today\n").stored, 1U) << days;
    EXPECT_GE(ingester_.limits().receipt_ns(clock_.wall_ns()), testing::kNow) << days;
  }
  clock_.set_wall_ns(testing::kNow + std::int64_t{365} * 86400 * 1'000'000'000);
  EXPECT_EQ(store("2026-01-10 10:30:00 expired either way\n").expired, 1U);
}

TEST_F(LinesTest, OfAClientWhoSendsTooOftenDoNotComeToAWorker) {
  ingester_.set_limits({.requests_per_second = 1});
  EXPECT_FALSE(ingester_.submit("10.0.0.1", [] {}));
  const auto refusal = ingester_.submit("10.0.0.1", [] { ADD_FAILURE() << "it ran"; });
  ASSERT_TRUE(refusal);
  EXPECT_EQ(refusal->reason, Reason::kRateLimited);
  EXPECT_TRUE(is_for_now(refusal->reason));
  EXPECT_FALSE(ingester_.submit("10.0.0.2", [] {}));
}

// Whoever sends a file as it is gets the events that the command line would read in it.
TEST_F(LinesTest, AreMadeOfTablesAndDocuments) {
  store("user,ms\namy,5\nbo,7\n");
  EXPECT_THAT(sink_.values("ms"), ElementsAre("5", "7"));
  store("{\n\"ms\": 1\n}\n{\n\"ms\": 2\n}\n");
  store(R"({"Records":[{"ms":3},{"ms":4}]})", {}, {.type = BodyType::kJson});
  store("[{\"ms\":8},\n{\"ms\":9}]", {}, {.type = BodyType::kText, .lines_only = true});
  EXPECT_THAT(sink_.values("ms"), ElementsAre("5", "7", "1", "2", "3", "4", "8", "9"));
  store("caf\xe9\n");
  EXPECT_EQ(sink_.values("_raw").back(), "caf\u00e9");
}

TEST_F(LinesTest, AreMadeOfArraysThatAreNearlyJson) {
  store(R"([{"ms":1},{"ms":2,"loss":NaN},])", {}, {.type = BodyType::kUnknown});
  EXPECT_THAT(sink_.values("ms"), ElementsAre("1", "2"));
}

TEST_F(LinesTest, OfAPartOfAFileHaveNoHeader) {
  store("user,ms\namy,5\nbo,7\n", {}, {.type = BodyType::kText, .is_part = true});
  EXPECT_THAT(sink_.values("_raw"), ElementsAre("user,ms", "amy,5", "bo,7"));
}

TEST_F(LinesTest, AreNotFoundInFilesWithoutText) {
  const LinesOutcome outcome = store("%PDF-1.7");
  ASSERT_TRUE(outcome.refusal);
  EXPECT_THAT(outcome.refusal->error.message, HasSubstr("a PDF document"));
}

// What counts against the limits of the store is the text of events.
TEST(Body, IsNotHeldWhenLittleOfItWasTaken) {
  const auto is_kept = [](const std::string& text) {
    Body body = make_body(text);
    const std::weak_ptr<std::string> watch = body.bytes;
    event::ParserOptions options;
    options.format = event::Format::kJson;
    event::EventParser parser(options);
    event::ParsedChunk chunk = parser.parse(body.view(), body.bytes);
    body.bytes.reset();
    let_go_of_body(chunk.batch, text.size());
    EXPECT_EQ((*chunk.batch.find("a"))->view(0).as_string(), "bc");
    return !watch.expired();
  };
  const std::string event = "{\"a\":\"bc\"}\n";
  EXPECT_FALSE(is_kept(event + std::string(1000, '\n')));
  EXPECT_FALSE(is_kept(event + std::string(1000, 'x') + "\n"));
  EXPECT_TRUE(is_kept(event + event)) << "copied without need";
}

}  // namespace
}  // namespace lynxdb::ingest
