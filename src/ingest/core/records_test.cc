// What doors decode becomes events with the same fields, limits and retries.
#include "ingest/core/records.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>

#include "ingest/core/testing/memory_sink.h"

namespace lynxdb::ingest {
namespace {

class RecordsTest : public ::testing::Test {
 protected:
  RecordsOutcome store(const Records& records, const Origin& origin = {}) {
    std::promise<RecordsOutcome> told;
    store_records(ingester_, records, origin,
                  [&told](const RecordsOutcome& outcome) { told.set_value(outcome); });
    return told.get_future().get();
  }
  RecordsOutcome store(std::initializer_list<Record> list, const Origin& origin = {}) {
    Records records(ingester_.limits());
    for (const Record& record : list) records.add(record);
    return store(records, origin);
  }
  void expect(const std::string& field, const std::vector<std::string>& values) {
    EXPECT_EQ(sink_.values(field), values) << field;
  }

  base::ManualClock clock_{testing::kNow};
  testing::MemorySink sink_;
  Ingester ingester_{sink_, clock_, {}, 1};
};

TEST_F(RecordsTest, MessagesAreParsedAsLinesAre) {
  const std::string_view access =
      R"(10.0.0.1 - - [15/Jan/2026:10:30:00 +0000] "GET /a HTTP/1.1" 503 12 "-" "curl")";
  EXPECT_EQ(store({{.message = "failed status=500\n"},
                   {.message = "{\n \"status\": 404\n}"},
                   {.message = access},
                   {.message = "<11>Jan 15 10:30:00 web-1 app[7]: status=502"}})
                .stored,
            4U);
  expect("status", {"500", "404", "503", "502"});
  expect("_sourcetype", {"text", "json", "clf", "syslog"});
  EXPECT_EQ(sink_.values("_raw").front(), "failed status=500");
}

TEST_F(RecordsTest, ALineOfJsonKeepsItsSpaces) {
  const std::string spaced = R"({"status": 500, "b": [1, "x y"]})";
  const std::string compact = R"({"status":500,"b":[1,"x y"]})";
  const std::string broken = R"({"status": 500, )";
  store({{.message = spaced, .fields = R"("a":1)"},
         {.message = spaced, .copied_fields = R"("c":1)"},
         {.message = compact},
         {.message = spaced, .is_object = true},
         {.message = "{\n \"status\": 500\n}"},
         {.message = broken}});
  expect("_raw", {spaced, spaced, compact, compact, R"({"status":500})", broken});
  EXPECT_EQ(sink_.values("status").front(), "500");
}

TEST_F(RecordsTest, CopiesAreStoredOnlyFromLevel11) {
  struct Sink : testing::MemorySink {
    UpgradeStatus upgrade_status() const override { return status; }
    UpgradeStatus status;
  } sink;
  Ingester ingester(sink, clock_, {}, 1);
  std::vector<std::string> texts;
  for (const bool has_level_11 : {false, true}) {
    sink.status.has_level_11 = has_level_11;
    Records records(ingester.limits());
    records.add({.message = "m", .fields = R"("a":1)", .copied_fields = R"("ddtags.a":2)"});
    texts.emplace_back(records.text());
    store(records);
  }
  expect("a", {"1", "1"});
  expect("ddtags.a", {"", "2"});
  EXPECT_EQ(texts[0], texts[1]);  // So a retry across the rise is recognised.
}

TEST_F(RecordsTest, WhatIsBesideAMessageWinsOverIt) {
  const Record text{.message = "env=dev host=a", .fields = R"("env":"prod")", .host = "b"};
  const Record json{
      .message = R"({"env":"dev","host":"a"})", .fields = "\n\"env\":\"prod\"", .host = "b"};
  store({text, json});
  expect("env", {"prod", "prod"});
  expect("host", {"b", "b"});
}

TEST_F(RecordsTest, DecodedRecordsCountAgainstABudgetAndMayBeRetried) {
  constexpr std::size_t kBudgetBytes = 1U << 20U;
  std::size_t taken = 0;
  Records records(ingester_.limits(),
                  [&](std::size_t bytes) { return (taken += bytes) <= kBudgetBytes; });
  const std::string message(1000, 'x');
  while (!records.is_too_large()) records.add({.message = message});
  EXPECT_GT(records.bytes(), kBudgetBytes / 2);
  EXPECT_LT(records.bytes(), kBudgetBytes);
  EXPECT_EQ(store(records).refusal.value_or(Refusal{}).reason, Reason::kBusy);
  expect("_raw", {});
}

TEST_F(RecordsTest, TimesKeepTheirNanoseconds) {
  store({{.time_ns = 1'700'000'000'000'000'001, .message = "2020-01-01T00:00:00Z x"},
         {.time_ns = 5'000'000'001, .message = ""}});
  expect("_time", {"2023-11-14T22:13:20.000000001Z", "1970-01-01T00:00:05.000000001Z"});
}

TEST_F(RecordsTest, EachNamesItsIndexUnlessTheRequestDoes) {
  const RecordsOutcome outcome = store(
      {{.message = "a", .index = "shop"}, {.message = "b", .index = "no name"}, {.message = "c"}});
  EXPECT_EQ(outcome.stored, 2U);
  ASSERT_TRUE(outcome.first_refused);
  EXPECT_EQ(outcome.first_refused->number, 1U);
  store({{.message = "d", .index = "shop"}}, {.index = "other"});
  expect("_index", {"main", "shop", "other"});
}

TEST_F(RecordsTest, AMessageCannotChooseItsIndex) {
  store({{.message = R"({"index":"other","event":"x"})"}, {.message = "\",\"index\":\"other"}});
  expect("_index", {"main", "main"});
}

TEST_F(RecordsTest, IdsCountWithinAnIndex) {
  store({{.message = "a", .index = "one", .id = "7"}, {.message = "b", .index = "two", .id = "7"}});
  EXPECT_EQ(store({{.message = "c", .index = "one", .id = "7"}}).stored, 1U);
  expect("_raw", {"a", "b"});
}

TEST_F(RecordsTest, ARepeatedBatchIsStoredOnce) {
  const Origin origin{.batch_id = batch_id_of("channel", "bytes")};
  EXPECT_EQ(store({{.message = "a"}}, origin).stored, 1U);
  EXPECT_EQ(store({{.message = "a"}}, origin).stored, 1U);
  expect("_raw", {"a"});
  EXPECT_NE(batch_id_of("other", "bytes"), origin.batch_id);
}

TEST_F(RecordsTest, ALongRecordIsRefusedAlone) {
  ingester_.set_limits({.line_bytes_max = 1000});
  const std::string text(1001, 'x');
  const RecordsOutcome outcome = store(
      {{.message = text}, {.message = "a", .fields = R"("k":")" + text + '"'}, {.message = "b"}});
  EXPECT_EQ(outcome.refused, 2U);
  for (const RefusedRecord& refused : outcome.all_refused)
    EXPECT_EQ(refused.reason, Reason::kTooLarge);
  expect("_raw", {"b"});
}

TEST_F(RecordsTest, EscapesAndLabelsDoNotCountTowardsTheLength) {
  ingester_.set_limits({.line_bytes_max = 1000});
  const std::string text = std::string(999, '\x01') + 'z';
  const std::string host(2000, 'h');
  EXPECT_EQ(store({{.message = text, .host = host}}).stored, 1U);
  expect("_raw", {text});
  expect("host", {host});
}

// In one batch they would take gigabytes, and names beyond its limit would be lost.
TEST_F(RecordsTest, ManyDifferentFieldsAreAllKeptAndStoredOnce) {
  Records records(ingester_.limits());
  for (int i = 0; i < 2100; ++i) {
    std::string fields = "\"n\":1";
    for (const char name : {'a', 'b', 'c', 'd'}) fields += fmt::format(",\"{}{}\":7", name, i);
    records.add({.message = "m", .fields = fields, .index = i % 10 == 9 ? "no name" : ""});
    if (i < 300)
      records.add({.message = "m", .fields = fmt::format(R"("e{0}":1,"f{0}":1,"g{0}":1)", i)});
  }
  for (int attempt = 0; attempt < 2; ++attempt) {
    const RecordsOutcome outcome = store(records, {.batch_id = "wide"});
    EXPECT_EQ(outcome.stored, 2190U);
    EXPECT_EQ(outcome.refused, 210U);
  }
  const std::vector<std::string> last = sink_.values("d2098");
  ASSERT_EQ(last.size(), 2190U);
  EXPECT_LT(sink_.cells_max(), 3U << 20U);
  EXPECT_EQ(last.back(), "7");
}

TEST_F(RecordsTest, TheFirstRefusedRecordIsTold) {
  Records records(ingester_.limits());
  records.add({.message = "a"});
  records.refuse("no message");
  records.add({.message = "b", .index = "no name"});
  const RecordsOutcome outcome = store(records);
  EXPECT_EQ(outcome.stored, 1U);
  EXPECT_EQ(outcome.refused, 2U);
  ASSERT_TRUE(outcome.first_refused);
  EXPECT_EQ(outcome.first_refused->message, "no message");
}

TEST_F(RecordsTest, SharedFieldsCannotFillTheMemory) {
  Records records({.body_bytes_max = 1000});
  const std::string shared = R"("a":")" + std::string(500'000, 'x') + '"';
  while (records.add({.message = "m", .fields = shared})) ASSERT_LT(records.bytes(), 20U << 20U);
  const RecordsOutcome outcome = store(records);
  ASSERT_TRUE(outcome.refusal);
  EXPECT_EQ(outcome.refusal->reason, Reason::kTooLarge);
  expect("_raw", {});
}

TEST(SourceNames, StayLegacyInAStoreFromBeforeLevel8UnlessTheyAreSet) {
  struct Sink final : EventSink {
    void append(IngestBatch /*batch*/, IngestDone /*done*/) override {}
    UpgradeStatus upgrade_status() const override { return status; }
    UpgradeStatus status;
  } sink;
  Ingester ingester(sink, base::real_clock(), {}, 1);
  EXPECT_EQ(ingester.source_names(), SourceNames::kContainer);
  sink.status = {.left_level_7_ns = 1};
  EXPECT_EQ(ingester.source_names(), SourceNames::kLegacy);
  IngestLimits limits;
  limits.container_sources = true;
  ingester.set_limits(limits);
  EXPECT_EQ(ingester.source_names(), SourceNames::kContainer);
}

}  // namespace
}  // namespace lynxdb::ingest
