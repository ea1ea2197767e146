// A failing step loses no event and leaks no secret, and what a mask replaces is not encoded.
#include "ingest/pipelines/program.h"

#include <gtest/gtest.h>

#include "data/event/batch_codec.h"
#include "ingest/pipelines/preview.h"

namespace lynxdb::pipelines {
namespace {

using Kind = StepSpec::Kind;

struct Ran {
  Ran(std::vector<StepSpec> steps, std::string lines) {
    batch.batch = parse_as_ingest(std::move(lines), {}, {})->front();
    counts = (*Program::compile({{.name = "p", .steps = std::move(steps)}}, {}))->run(batch);
  }

  std::string value(std::string_view field, std::size_t row = 0) const {
    return event::text(field_value(batch.batch, field, row));
  }
  std::string encoded() const {
    RowMask kept(batch.batch.rows(), true);
    for (const std::uint32_t row : batch.dropped) kept.clear(row);
    std::string bytes;
    event::encode(batch.batch.take(kept.selected()), bytes);
    return bytes;
  }

  ingest::IngestBatch batch;
  Counts counts;
};

const StepSpec kFailingRun{.kind = Kind::kRun,
                           .text = R"x(rex "pw (?<pin>\w+)" | lookup missing pin)x"};

TEST(Program, AfterAFailureEventsAreMaskedAndNeverDropped) {
  const Ran ran({kFailingRun,
                 {.kind = Kind::kDrop, .when = "NOT pin=*"},
                 {.kind = Kind::kMask, .when = "pin=*", .mask = {.preset = "email"}}},
                "mail to bob@example.com\n");
  EXPECT_TRUE(ran.batch.dropped.empty());
  EXPECT_EQ(ran.value("_raw"), "mail to [email]");
  EXPECT_TRUE(ran.value(kErrorField).starts_with("pipeline 'p', step 1 (run): "));
  EXPECT_EQ(ran.counts[0].errors, 1U);
}

TEST(Program, AMaskWhoseFieldWasNotExtractedReplacesEverything) {
  const Ran ran({kFailingRun, {.kind = Kind::kMask, .mask = {.fields = {"pin"}}}},
                R"({"msg":"pw hunter2","host":"web-1"})");
  EXPECT_EQ(ran.value("_raw"), "[masked]");
  EXPECT_EQ(ran.value("host"), "web-1");
  EXPECT_EQ(ran.encoded().find("hunter2"), std::string::npos);
  EXPECT_EQ(ran.counts[1].errors, 1U);
}

TEST(Program, TextThatWouldTakeTooLongIsReplacedAsAWhole) {
  std::string nested = "\\";
  for (int i = 0; i < 100; ++i) nested += "u005c";
  const Ran ran({{.kind = Kind::kMask, .mask = {.preset = "email"}}},
                "bob" + nested + "u0040example.com\nfine\n");
  EXPECT_EQ(ran.value("_raw", 0), "[email]");
  EXPECT_EQ(ran.value("_raw", 1), "fine");
  EXPECT_EQ(ran.counts[0].errors, 1U);
}

TEST(Program, DictionariesAndNamesKeepNothingOfDroppedOrMaskedEvents) {
  const Ran ran({{.kind = Kind::kDrop, .when = "level=debug"},
                 {.kind = Kind::kMask, .mask = {.pattern = "tok_[a-z]+"}}},
                R"({"level":"debug","host":"dropped-host","dropped_name":1})"
                "\n"
                R"({"host":"tok_abc","tok_def":2})"
                "\n"
                R"({"host":"a"})"
                "\n"
                R"({"host":"a"})"
                "\n"
                R"({"host":"a"})");
  EXPECT_EQ(ran.batch.dropped, std::vector<std::uint32_t>{0});
  for (const char* text : {"dropped", "tok_"})
    EXPECT_EQ(ran.encoded().find(text), std::string::npos) << text;
  EXPECT_EQ(event::text(ran.batch.placement->hosts->view(1)), "tok_abc");
  EXPECT_EQ(ran.value("[masked]", 1), "2");
}

TEST(Program, RunCannotTakeAwayWhatTheStoreNeeds) {
  const Ran ran({{.kind = Kind::kRun, .text = R"(eval _time="soon", host=7 | fields host, _time)"}},
                R"({"time":"2026-01-15T10:30:00Z","a":1})");
  EXPECT_EQ(ran.value("_time"), "2026-01-15T10:30:00Z");
  EXPECT_EQ(field_value(ran.batch.batch, "host", 0).type(), event::Type::kString);
  EXPECT_EQ(ran.value("a"), "");
  EXPECT_NE(ran.value("_raw"), "");
  EXPECT_NE(ran.value("_id"), "");
}

}  // namespace
}  // namespace lynxdb::pipelines
