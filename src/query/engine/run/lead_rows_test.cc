// `spotlight` without a condition finds the onset and names the cause, says nothing about healthy
// logs, and stays within its memory.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <map>

#include "platform/base/hash.h"
#include "query/engine/engine.h"
#include "query/engine/leads/lead.h"
#include "query/engine/leads/timeline_builder.h"
#include "query/engine/run/lead_rows.h"
#include "query/engine/run/onset_window.h"
#include "query/execution/spill.h"
#include "query/execution/testing/batch_source.h"
#include "query/spl2/parser.h"
#include "query/spl2/printer.h"

namespace lynxdb::query::leads {
namespace {

using ::testing::AnyOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;

class Spotlight : public ::testing::Test {
 protected:
  // An hour of events with the second `_t`, and `_a`, `_b` and `_c`, which are random below 1200.
  std::vector<event::EventBatch> hour() const {
    constexpr std::int64_t kBatch = 300;
    std::vector<event::EventBatch> batches;
    for (std::int64_t first = 0; first < events_; first += kBatch) {
      std::map<std::string, event::ColumnBuilder> columns;
      for (std::int64_t n = first; n < first + kBatch; ++n) {
        columns["_time"].append_timestamp(n * 3'600'000 / events_ * 1'000'000);
        columns["_t"].append_int(n * 3600 / events_);
        std::uint64_t draw = n;
        for (const char* name : {"_a", "_b", "_c"}) {
          draw = base::mix64(draw + 1);
          columns[name].append_int(static_cast<std::int64_t>(draw % 1200));
        }
      }
      batches.emplace_back(kBatch);
      for (auto& [name, column] : columns) batches.back().set(name, column.finish());
    }
    return batches;
  }

  // Runs the commands on healthy logs. Each row is given as the text of `shown`; an error is one
  // row.
  std::vector<std::string> run(
      const std::string& commands,
      const std::string& shown = R"(kind . " " . coalesce(value, field, "-"))") {
    const auto parsed = spl2::parse(
        R"(| eval service = "shop", pod = "p" . (_a % 24), ms = 20 + _b / 20, message = "sold", )"
        R"(level = if(_c < 12, "error", "info") | )" +
        commands + " | eval row = " + shown);
    if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
      return {errors->front().message};
    const auto rows = rows_of(std::get<spl2::Query>(parsed));
    return rows ? *rows : std::vector{rows.error().message};
  }

  Result<std::vector<std::string>> rows_of(const spl2::Query& query) {
    const auto open = [&](const auto&, const auto&, auto&) -> Result<SourcePtr> {
      return SourcePtr(std::make_shared<testing::BatchSource>(hour()));
    };
    const auto running = TRY(start(std::make_shared<spl2::Query>(query), options_, open));
    std::vector<std::string> rows;
    while (const auto batch = TRY(running->next()))
      for (std::size_t row = 0; row < batch->rows(); ++row)
        rows.push_back(event::text((*batch->find("row"))->view(row)));
    hints_ = running->hints();
    return rows;
  }

  std::int64_t events_ = 3600;
  QueryOptions options_;
  std::vector<std::string> hints_;
};

const std::string kRotation =
    R"(eval level = if(_t >= 2400 AND _c < 400, "error", level), message = case()"
    R"(_t = 1700, "ledger password rotated", _t % 340 = 0, "cache looks fine", )"
    R"(_t >= 2400 AND _c < 400, "wrong password", message) | )";

TEST_F(Spotlight, HealthyLogsHaveNoLeads) {
  EXPECT_THAT(run(R"(eval message = if(_t = 2000, "deployed", message) | spotlight)"), IsEmpty());
  EXPECT_THAT(hints_, Contains(HasSubstr("no clear change")));
  EXPECT_THAT(run(R"(spotlight * since="1970-01-01T00:30:00Z")"), IsEmpty());
  EXPECT_THAT(hints_, Contains(HasSubstr("no rows: spotlight")));
}

TEST_F(Spotlight, RegularBurstsAndSlowGrowthAreNoIncident) {
  EXPECT_THAT(run(R"(eval level = if(_t % 600 > 560, "error", level) | spotlight)"), IsEmpty());
  EXPECT_THAT(run("where _a < 300 + _t / 4 | eval wait = _t | spotlight"), IsEmpty());
}

TEST_F(Spotlight, AnEarlierChangeBeatsACloserHarmlessLine) {
  EXPECT_THAT(run(kRotation + "spotlight"),
              ::testing::UnorderedElementsAre("errors -", "new wrong password",
                                              "rare ledger password rotated"));
  EXPECT_EQ(run(kRotation + "spotlight * limit=1").size(), 2U);
}

const std::string kPlaced =
    R"(kind . " " . service . " " . coalesce(value, "-") . " " . coalesce(onset, "-") . if(weak, " weak", ""))";

// Makes those events errors of a service.
std::string failing(const std::string& condition, const std::string& service,
                    const std::string& message) {
  return fmt::format(R"(eval level = if({0}, "error", level), service = if({0}, "{1}", service), )"
                     R"(message = if({0}, "{2}", message) | )",
                     condition, service, message);
}

TEST_F(Spotlight, SlownessEndsWithTheLastSlowEvent) {
  const std::string slow = R"(eval ms = if(_t >= 2400, 900, ms) | )";
  const std::string ending = R"(coalesce(until - time, 0) > 0)";
  const std::string onset = R"(spotlight | where kind = "latency")";
  EXPECT_THAT(run(slow + onset, ending), ElementsAre("false"));
  EXPECT_THAT(run(slow + R"(eval service = if(_t >= 3000, "other", service) | )" + onset, ending),
              ElementsAre("true"));
}

TEST_F(Spotlight, ANewErrorComesBeforeARareLine) {
  EXPECT_THAT(run(kRotation + "spotlight"),
              ElementsAre("errors -", "new wrong password", "rare ledger password rotated"));
}

TEST_F(Spotlight, ASampleIsTypicalAndTellsTheEndOfALongError) {
  const std::string start = "10:00:00 ERROR " + std::string(400, 'x') + " IOException: no disk in ";
  EXPECT_THAT(run(failing("_t >= 2400", "shop", start + "orders") +
                      failing("_t >= 2400 AND _t % 20 = 0", "shop", start + "search") +
                      failing("_t >= 2400 AND _t % 20 = 1", "shop", start + "cart") +
                      failing("_t >= 2400 AND _t % 20 = 2", "shop", start + "bank") +
                      failing("_t >= 2400 AND _t % 20 = 3", "shop", start + "mail") +
                      R"(spotlight | where kind = "new" AND count = 1200)",
                  "sample"),
              ElementsAre("no disk in orders ← IOException"));
}

TEST_F(Spotlight, ARareLineThatIsRepeatedIsOneLead) {
  EXPECT_THAT(
      run(kRotation + R"(eval message = if(_t = 1710, "ledger password rotated", message) | )"
                      "spotlight"),
      ElementsAre("errors -", "new wrong password", "rare ledger password rotated"));
}

TEST_F(Spotlight, ASmallRateHasTwoDigits) {
  EXPECT_THAT(run(failing("_t = 3079", "shop", "no disk") + "spotlight", "tostring(after)"),
              ElementsAre("0.12"));
}

TEST_F(Spotlight, ACurrentOnsetComesBeforeALargerOneThatIsOver) {
  const std::string over = failing("_t > 1300 AND _t < 1600 AND _a < 900", "shop", "no cache");
  const std::string current = "_t > 3000 AND _a < 120";
  EXPECT_THAT(run(over + failing(current, "bank", "no disk") + "spotlight * limit=1", kPlaced),
              ElementsAre("errors bank - 1", "new bank no disk 1", "errors shop - 2",
                          "new shop no cache 2"));
  EXPECT_THAT(
      run(over + failing(current, "shop", "no cache") + R"(spotlight | where kind = "errors")",
          R"(if(isnull(until), "current", "over"))"),
      ElementsAre("current", "over"));
}

TEST_F(Spotlight, TheErrorsOfAllServicesDoNotJoinTwoIncidents) {
  EXPECT_THAT(run(failing("_t > 1800 AND _t < 2700 AND _a < 300", "cart", "no cache") +
                      failing("_t > 3200 AND _a < 200", "bank", "no disk") +
                      R"(spotlight | where kind = "errors")",
                  kPlaced),
              ElementsAre("errors bank - 1", "errors cart - 2"));
}

TEST_F(Spotlight, OnsetsBeyondTheFifthAreCounted) {
  const std::string burst = "_t > 600 AND _t % 400 < 40";
  EXPECT_EQ(run(failing(burst, "s", "failed") +
                R"(eval service = if(service = "s", "s" . floor(_t / 400), service) | )"
                R"(spotlight | where kind = "errors")")
                .size(),
            5U);
  EXPECT_THAT(hints_, Contains(HasSubstr("5 of 7 onsets")));
}

TEST_F(Spotlight, AFewNewErrorsAreAWeakLeadAndMoreAreAnOnset) {
  EXPECT_THAT(run(failing("_t = 3400 OR _t = 3500", "bank", "no disk") + "spotlight", kPlaced),
              ElementsAre("new bank no disk - weak"));
  EXPECT_THAT(hints_, Contains(HasSubstr("only weak leads")));
  EXPECT_THAT(run(failing("_t > 3300 AND _t % 20 = 0", "bank", "no disk") + "spotlight", kPlaced),
              ElementsAre("errors bank - 1", "new bank no disk 1"));
}

TEST_F(Spotlight, AModestRiseInKnownErrorsIsAWeakLead) {
  EXPECT_THAT(
      run(failing("_t % 600 = 1 OR (_t > 3300 AND _t % 30 = 0)", "bank", "no disk") + "spotlight",
          kPlaced),
      ElementsAre("more bank true - weak"));
}

TEST_F(Spotlight, AMessageThatStopsIsJudgedByItsExpectedCount) {
  const auto until = [&](const std::string& second) {
    return run(
        R"(eval message = if(_t % 20 = 0 AND _t < )" + second + R"(, "paid", message) | spotlight)",
        kPlaced);
  };
  EXPECT_THAT(until("2400"), ElementsAre("silence shop - 1", "gone shop paid 1"));
  EXPECT_THAT(until("3400"), ElementsAre("gone shop paid - weak"));
  EXPECT_THAT(until("3560"), IsEmpty());
  // As many lines, but on a few occasions.
  EXPECT_THAT(run(R"(eval message = if(_t % 800 < 35 AND _t < 2700, "paid", message) | spotlight)"),
              IsEmpty());
}

TEST_F(Spotlight, AStatementThatStopsIsFoundWithinAPatternThatGoesOn) {
  EXPECT_THAT(
      run(R"(eval message = case(_t % 10 = 0, "sent the mail to 7", _t % 10 = 1 AND _t < 3000, )"
          R"("sent the mail to 10.0.0.7", true, message) | spotlight)"),
      ElementsAre("gone sent the mail to <host>"));
}

TEST_F(Spotlight, ARepeatingJobIsNoOnsetButACrashLoopIs) {
  events_ = 18'000;
  for (const std::string start : {"100", "400", "700"}) {
    const std::string runs = "_t > " + start + " AND (_t - " + start + ") % 800 < 150";
    EXPECT_THAT(run("eval message = if(_c > 200, \"exported\", message) | where _c <= 200 OR (" +
                    runs + ") | spotlight | where isnull(weak)"),
                IsEmpty())
        << start;
  }
  EXPECT_THAT(run(failing("_t > 2400 AND _t % 200 < 50 AND _a < 300", "bank", "no disk") +
                      "spotlight | head 1",
                  kPlaced),
              ElementsAre("errors bank - 1"));
}

TEST_F(Spotlight, TheLinesOfAStackTraceAreOneLead) {
  EXPECT_THAT(
      run(R"(eval message = if(_t > 3000 AND _t % 10 = 0, split("pool is closed;Traceback follows;)"
          R"(at shop.Cart.add(Cart.java:7);raise Closed", ";"), message) | mvexpand message | )"
          R"(eval level = if(message = "pool is closed", "error", level) | spotlight)"),
      ElementsAre("errors -", "new pool is closed"));
}

TEST_F(Spotlight, AnOrdinaryLineWithALongPayloadIsNotRare) {
  const std::string request = "password updated for " + std::string(120, 'x');
  EXPECT_THAT(run(kRotation + R"(eval message = if(_t % 30 = 29, ")" + request +
                  R"(" . if(_t = 2399, " and two more", ""), message) | spotlight)"),
              Not(Contains(HasSubstr("two more"))));
}

TEST_F(Spotlight, AFewOldEventsMakeNoOnset) {
  EXPECT_THAT(run("eval _time = _t + if(_t < 6, 0, 9000000) | spotlight"), IsEmpty());
  EXPECT_THAT(hints_, Contains(HasSubstr("left out 6 of the events")));
  EXPECT_THAT(run(kRotation + "eval _time = _t + if(_t < 6, 0, 9000000) | spotlight"),
              Contains("rare ledger password rotated"));
}

TEST_F(Spotlight, ErrorsServicesAndMessagesAreThoseOfTheComputedFields) {
  EXPECT_THAT(
      run(R"(eval status = if(_t > 3000 AND _a < 300, 503, 200), container_name = "cart", )"
          R"(message = if(status = 503, "{\"msg\":\"no stock\"}", message) | fields - service, level | )"
          "spotlight * limit=1",
          R"(kind . " " . service . " " . coalesce(field . " " . value, "-"))"),
      ElementsAre("errors cart -", "new cart template(_message) no stock"));
}

TEST_F(Spotlight, ManyClientErrorsDoNotHideServerErrorsInAnyStatusField) {
  EXPECT_THAT(run("eval code = case(_t > 3000 AND _a < 240, 503, _b < 300, 404, true, 200) | "
                  "fields - level | spotlight | head 1"),
              ElementsAre("errors -"));
}

TEST_F(Spotlight, ConditionsCompareInnerMessages) {
  for (const std::string option : {"", " rank=true"})
    EXPECT_THAT(run(R"(eval message = "{\"msg\":\"" . if(_a < 120, "no stock ", "sold ") . _t . )"
                    R"("\"}" | spotlight _a < 120)" +
                        option,
                    R"(field . " " . value)"),
                Contains("template(_message) no stock <*>"))
        << option;
}

TEST_F(Spotlight, ABriefSilenceAtTheEndIsNoOnset) {
  events_ = 18'000;
  const auto until = [&](const std::string& second) {
    return run(R"(eval service = if(_a < 600, "bank", service) | where _a >= 600 OR _t < )" +
               second + " | spotlight | where isnull(weak) | head 1");
  };
  EXPECT_THAT(until("3555"), IsEmpty());
  EXPECT_THAT(until("3480"), ElementsAre("silence -"));
}

TEST_F(Spotlight, AFinalSilenceDoesNotProlongAnOnsetThatIsOver) {
  options_.newest_first = true;
  options_.from_ns = 0;
  const auto ends = [&](std::int64_t now_seconds) {
    options_.now_ns = now_seconds * 1'000'000'000;
    return run(R"(eval service = if(_a < 600, "bank", service) | where _a >= 600 OR _t < 3000 | )"
               R"(eval ms = if(_a < 600, if(_t > 2400, 900, 20) + _b % 7, null()) | )"
               R"(spotlight | where kind = "latency")",
               "tostring(round(until / 100))");
  };
  EXPECT_THAT(ends(3600), ElementsAre("30"));
  EXPECT_THAT(ends(4000), ElementsAre("30"));
}

TEST_F(Spotlight, AnOnsetIsNamedAfterAServiceWhoseOwnErrorsRose) {
  EXPECT_THAT(run(R"(eval service = "s" . (_b % 8) | )"
                  R"(eval level = if(_t > 3000 AND _b % 8 < 3 AND _a < 900, "error", level) | )"
                  "spotlight | head 1",
                  R"(kind . " " . coalesce(services, 1))"),
              ElementsAre("errors 1"));
}

TEST_F(Spotlight, SinceAloneLeavesALeadWeak) {
  EXPECT_THAT(run(R"(eval message = if(_t % 20 = 0 AND _t < 3400, "paid", message) | )"
                  R"(spotlight * since="1970-01-01T00:30:00Z")",
                  kPlaced),
              ElementsAre("gone shop paid - weak"));
}

TEST_F(Spotlight, TheOnsetHasItsTimesAndRates) {
  EXPECT_THAT(
      run(R"(eval level = if(_t >= 2000 AND _t <= 2600, "error", "info") | spotlight | head 1)",
          R"(time . " " . until . " " . before . " " . after . " " . count)"),
      ElementsAre("1970-01-01T00:33:20Z 1970-01-01T00:43:20.001Z 0 60.1 601"));
}

TEST_F(Spotlight, LatencyIsTracedToAPodAlsoInPlainText) {
  const std::string slow = R"(eval ms = if(_t > 2000 AND pod = "p7", ms * 9, ms) | )";
  EXPECT_THAT(run(slow + "spotlight * limit=1"), ElementsAre("latency ms", "focus p7"));
  EXPECT_THAT(
      run(slow + R"(eval line = "took " . ms . " ms" | fields - ms | spotlight * limit=1 line)"),
      ElementsAre("latency duration_ms(message)", "focus p7"));
}

TEST_F(Spotlight, VolumeIsTracedToAClient) {
  EXPECT_THAT(
      run(R"(eval client = if(_c < 600, "c" . _b, "bot") | where _t > 2400 OR _c < 600 | spotlight * limit=1)"),
      ElementsAre("volume bot", "new bot"));
}

TEST_F(Spotlight, OnePodOfManyIsGoneUnlessItWasReplaced) {
  EXPECT_THAT(run(R"(where _t < 2000 OR pod != "p7" | spotlight)"),
              ElementsAre("silence p7", "gone p7"));
  EXPECT_THAT(run(R"(eval pod = if(_t > 2000 AND pod = "p7", "p99", pod) | spotlight)"), IsEmpty());
}

TEST_F(Spotlight, SinceStandsInForAMissingOnset) {
  const std::string change = R"(eval build = if(_t > 2000, "b", "a") | spotlight * since=)";
  EXPECT_THAT(run(change + R"("1970-01-01T00:30:00Z")"), Contains("new b"));
  EXPECT_THAT(run(change + R"("2000-01-01T00:00:00Z")"), IsEmpty());
  EXPECT_THAT(run(change + "teatime"), ElementsAre(HasSubstr("teatime")));
}

TEST_F(Spotlight, ASampleKeepsRareLinesAndTooLittleMemoryIsAnError) {
  events_ = 18'000;
  options_.memory_limit_bytes = 4U << 20U;
  for (const std::string times : {"", "eval _raw = tostring(_b) | bin _time span=1s | "}) {
    EXPECT_THAT(run(kRotation + times + "spotlight"), Contains("rare ledger password rotated"));
    EXPECT_THAT(hints_, Contains(HasSubstr("sampled")));
  }
  const auto errors = run(kRotation + "spotlight | head 1", "count");
  ASSERT_EQ(errors.size(), 1U);
  EXPECT_NEAR(std::stod(errors[0]), 2000, 300);
  events_ = 900;
  options_.memory_limit_bytes = 200'000;
  EXPECT_THAT(run("spotlight"), ElementsAre(HasSubstr("memory")));
}

TEST_F(Spotlight, ASampleShowsThatOneOfManyServicesWithTheSameMessageStops) {
  events_ = 36'000;
  options_.memory_limit_bytes = 8U << 20U;
  EXPECT_THAT(run(R"(eval service = "s" . (_a % 12), message = if(_b < 600, "sold", )"
                  R"("saw " . substr("abcdefghijklmnopqrstuvwxyz", 1 + _c % 20, 3)), )"
                  R"(service = if(_b < 600, service, "web") | where service != "s5" OR _t < 2700 )"
                  "| spotlight | head 1",
                  R"(kind . " " . service)"),
              ElementsAre("silence s5"));
  EXPECT_THAT(hints_, Contains(HasSubstr("sampled")));
}

TEST_F(Spotlight, EventsWithoutDifferentTimesGetAHint) {
  for (const std::string input :
       {"where _t < 0", "head 1", "fields - _time", "stats count by pod"}) {
    EXPECT_THAT(run(input + " | spotlight"), IsEmpty()) << input;
    EXPECT_THAT(hints_, Contains(HasSubstr("different times"))) << input;
  }
}

TEST_F(Spotlight, TheSearchForRareEventsCanBeCancelled) {
  TimelineBuilder builder({"message"});
  builder.add(hour().front());
  Cancellation cancellation;
  const auto timeline = std::move(builder).finish(cancellation);
  ASSERT_TRUE(timeline.has_value());
  EXPECT_TRUE(collect_rare_events(*timeline, cancellation).has_value());
  cancellation.cancel();
  EXPECT_FALSE(collect_rare_events(*timeline, cancellation).has_value());
}

TEST_F(Spotlight, ARareEventHasItsExactTime) {
  EXPECT_THAT(
      run(kRotation +
              R"(eval _time = if(_t = 1700, 1700.0625, _t) | spotlight | where kind = "rare")",
          "time"),
      ElementsAre("1970-01-01T00:28:20.0625Z"));
}

class RowsOfQuery final : public Operator {
 public:
  explicit RowsOfQuery(std::unique_ptr<RunningQuery> query) : query_(std::move(query)) {}
  Result<std::optional<event::EventBatch>> next() override { return query_->next(); }

 private:
  std::unique_ptr<RunningQuery> query_;
};

// Six days with an event every 10 seconds, of which about 2,000 are compared. `_t` counts hours.
class LongSpotlight : public Spotlight {
 protected:
  static constexpr std::int64_t kHourNs = 3'600'000'000'000;

  LongSpotlight() {
    events_ = 51'600;
    options_.newest_first = true;
  }

  Result<OperatorPtr> open(const Reading& reading) {
    whole_events_range_ = reading.range;
    QueryOptions options = options_;
    if (reading.range.from_ns != INT64_MIN) options.from_ns = reading.range.from_ns;
    if (reading.range.to_ns != INT64_MAX) options.to_ns = reading.range.to_ns;
    auto query = std::make_shared<spl2::Query>();
    query->main = std::make_shared<spl2::Pipeline>(spl2::Pipeline{{}, false, reading.commands, {}});
    std::vector<event::EventBatch> batches = hour();
    std::int64_t n = 0;
    for (event::EventBatch& batch : batches) {
      std::vector<std::int64_t> times;
      std::vector<std::int64_t> hours;
      for (; times.size() < batch.rows(); ++n) {
        times.push_back(n * kHourNs / 360);
        hours.push_back(n / 360);
      }
      batch.set("_n", event::Column::ints(times));
      batch.set("_time", event::Column::timestamps(std::move(times)));
      batch.set("_t", event::Column::ints(std::move(hours)));
    }
    const auto source = [batches](const auto&, const auto&, auto&) -> Result<SourcePtr> {
      return SourcePtr(std::make_shared<testing::BatchSource>(batches));
    };
    return OperatorPtr(std::make_unique<RowsOfQuery>(TRY(start(query, options, source))));
  }

  // Each row is its kind, service, the nearest hours of its start and end, and its value.
  std::vector<std::string> leads(const std::string& commands, const std::string& since = "") {
    const auto parsed = spl2::parse(R"(| eval service = if(_a < 600, "bank", "shop"), )"
                                    R"(message = "sold", level = if(_c < 12, "error", "info") | )" +
                                    commands);
    SpillSpace spill(::testing::TempDir(), 1U << 30U);
    Execution execution(1U << 30U, spill);
    const Stretch range{options_.from_ns.value_or(INT64_MIN), INT64_MAX};
    const Rereading parts{{std::get<spl2::Query>(parsed).main->commands, range},
                          [this](const Reading& reading) { return open(reading); },
                          options_,
                          execution};
    spl2::FacetsCommand command;
    command.mode = spl2::SpotlightMode::kOnset;
    command.since = since;
    const Result<OperatorPtr> found = open_leads(command, parts, 2000);
    if (!found) return {found.error().message};
    hints_ = execution.hints.list();
    std::vector<std::string> rows;
    while (const std::optional<event::EventBatch> batch = *(*found)->next()) {
      for (std::size_t row = 0; row < batch->rows(); ++row) {
        std::string text;
        for (const char* name : {"kind", "service", "time", "until", "value"}) {
          const event::ValueView value = batch->cell(name, row);
          if (value.type() == event::Type::kTimestamp)
            text += fmt::format(" {}", (value.as_int() + kHourNs / 2) / kHourNs);
          else if (!value.is_null())
            text += " " + event::text(value);
        }
        if (!batch->cell("until", row).is_null() && !batch->cell("details", row).is_null())
          text += " or later";
        rows.push_back(text.substr(1));
      }
    }
    return rows;
  }

  std::int64_t hours_compared() const {
    return (whole_events_range_.to_ns / kHourNs) - (whole_events_range_.from_ns / kHourNs);
  }

  Stretch whole_events_range_;  // Of the last reading.
};

const std::string kBankFails =
    R"(eval level = if(_t >= 70 AND _t < 100 AND _a < 200, "error", level), )"
    R"(message = case(_n = 251000000000000, "ledger password rotated", )"
    R"(_t >= 70 AND _t < 100 AND _a < 200, "wrong password", message))";

TEST_F(LongSpotlight, OnlyTheTimeAroundTheOnsetIsRead) {
  const std::vector<std::string> rows = leads(kBankFails);
  ASSERT_THAT(rows, Not(IsEmpty()));
  EXPECT_EQ(rows.front(), "errors bank 70 100");
  EXPECT_THAT(rows, Contains("new bank 70 wrong password"));
  EXPECT_THAT(rows, Contains(HasSubstr("ledger password rotated")));
  EXPECT_LE(hours_compared(), 6);
  EXPECT_THAT(hints_, Contains(HasSubstr("only those from \"1970-01-03T")));
}

TEST_F(LongSpotlight, OnsetsAtOtherTimesAreListedWithoutLeads) {
  const std::vector<std::string> rows = leads(kBankFails + " | where _a < 600 OR _t < 125");
  ASSERT_THAT(rows, Not(IsEmpty()));
  EXPECT_EQ(rows.front(), "silence shop 125");
  EXPECT_EQ(rows.back(), "errors bank 70 100");

  options_.from_ns = 0;
  options_.now_ns = 160 * kHourNs;
  EXPECT_THAT(leads(kBankFails), Contains("silence 143"));
}

TEST_F(LongSpotlight, AGraverOnsetNearbyDoesNotHideTheOneThatWasChosen) {
  const std::vector<std::string> rows =
      leads("where _a < 600 OR _t < 100 | eval ms = if(_t >= 100, 900, 20) + _b / 20");
  ASSERT_THAT(rows, Contains(StartsWith("latency bank 100 10")));
  EXPECT_EQ(rows.front(), "silence shop 100");
}

TEST_F(LongSpotlight, WithoutAnOnsetInTheCountsTheNewestOrTheGivenTimeIsRead) {
  EXPECT_THAT(leads("eval ms = 20 + _b / 20"), IsEmpty());
  EXPECT_THAT(leads("eval ms = if(_t >= 142 AND _a < 600, 900, 20) + _b / 20"),
              Contains("latency bank 142"));
  EXPECT_THAT(
      leads("eval ms = if(_t >= 48 AND _a < 600, 900, 20) + _b / 20", "1970-01-02T23:45:00Z"),
      Contains(AnyOf("latency bank 48 49 or later", "latency bank 48 50 or later")));
  EXPECT_LE(hours_compared(), 6);
}

TEST_F(LongSpotlight, EventsThatTheQueryMovesAreAllRead) {
  EXPECT_THAT(leads(kBankFails + " | eval _time = _time + 36000"), Contains("errors bank 80 110"));
  EXPECT_THAT(hints_, Not(Contains(HasSubstr("too many events"))));
}

TEST_F(Spotlight, OptionsFollowAStar) {
  const std::string text = R"(spotlight * limit=3 since="-1h" line)";
  EXPECT_EQ(spl2::to_text(std::get<spl2::Query>(spl2::parse("| " + text)).main->commands.back()),
            text);
  EXPECT_THAT(run("spotlight * rank=true"), ElementsAre(HasSubstr("rank")));
  EXPECT_THAT(run("spotlight * a, b"), ElementsAre(HasSubstr("at most one field")));
}

}  // namespace

}  // namespace lynxdb::query::leads
