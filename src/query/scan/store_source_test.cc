// A query over a read view gives the rows that it gives over the same events in one piece, newest
// first, wherever they are: not flushed yet, in one segment, in many that overlap.
#include "query/scan/store_source.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "query/execution/spill.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::scan::stored_testing {
namespace {

using event::EventBatch;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(StoreSource, GivesEventsNewestFirstFromSegmentsAndTail) {
  Stored stored;
  stored.flushed(parse(line(10, 1) + line(30, 2)));
  stored.flushed(parse(line(20, 3) + line(30, 4)));
  stored.unflushed(parse(line(25, 5) + line(30, 6)));
  EXPECT_THAT(rows_of(stored, "| fields n"),
              ElementsAre("n=6 ", "n=4 ", "n=2 ", "n=5 ", "n=3 ", "n=1 "));
  EXPECT_THAT(rows_of(stored, "| head 2 | fields n"), ElementsAre("n=6 ", "n=4 "));
}

TEST(StoreSource, NoFieldOfAnEventLetsItPassAFilter) {
  Stored stored;
  stored.unflushed(parse(line(1, 1, R"(,"\u0001passed":1,"\u0001\u00ffpassed":1)") + line(2, 2)));
  EXPECT_THAT(rows_of(stored, "$all = from main; from $all | where n=2 | fields n"),
              ElementsAre("n=2 "));
}

TEST(StoreSource, ReadsOnlyTheIndexesNamed) {
  Stored stored;
  stored.flushed(parse(line(1, 1)), "main");
  stored.flushed(parse(line(2, 2)), "web");
  stored.unflushed(
      parse("{\"event\":{\"n\":3},\"index\":\"web\",\"time\":1768473003}\n" + line(4, 4)));
  EXPECT_THAT(rows_of(stored, "| fields n"), ElementsAre("n=4 ", "n=1 "));
  EXPECT_THAT(rows_of(stored, "FROM web | fields n"), ElementsAre("n=3 ", "n=2 "));
  EXPECT_THAT(rows_of(stored, "FROM * | stats count"), ElementsAre("count=4 "));
  EXPECT_THAT(rows_of(stored, "FROM w*, main | stats count"), ElementsAre("count=4 "));
  event::ScanCounters counters;
  const Answer none = ask(stored, "FROM wep | stats count", counters);
  EXPECT_THAT(none.rows, ElementsAre("count=0 "));
  EXPECT_THAT(none.hints, ElementsAre(HasSubstr("did you mean 'web'")));
}

TEST(StoreSource, NotesTheSegmentThatAQueryFailedOn) {
  Stored stored;
  stored.flushed(parse(line(0, 1)));
  stored.flushed(parse(line(1, 2)));
  stored.damage("segment1");
  EXPECT_TRUE(stored.opener().damaged().empty());
  query::SpillSpace spill("/tmp", 0);
  query::Execution execution(std::size_t{1} << 30U, spill);
  event::ScanCounters counters;
  query::ScanRequest request;
  request.all_fields = true;
  auto source = open_store_source(stored.view(), stored.opener(), {"main"}, request, execution,
                                  counters, KeepOrder::kNo);
  ASSERT_TRUE(source.has_value());
  bool failed = false;
  for (int slice = 0; slice < 2; ++slice) failed = !(*source)->next().has_value() || failed;
  EXPECT_TRUE(failed);
  const auto damaged = stored.opener().damaged();
  ASSERT_EQ(damaged.size(), 1U);
  EXPECT_EQ(damaged.begin()->first, "segment1");
  EXPECT_THAT(damaged.begin()->second, HasSubstr("bad checksum"));
}

TEST(SegmentOpener, CallsASegmentThatWasPutBackDamagedNoMore) {
  Stored stored;
  stored.flushed(parse(line(0, 1)));
  stored.flushed(parse(line(1, 2)));
  query::SpillSpace spill("/tmp", 0);
  query::Execution execution(std::size_t{1} << 30U, spill);
  event::ScanCounters counters;
  const auto opens = [&] {
    return open_store_source(stored.view(), stored.opener(), {"main"}, {}, execution, counters,
                             KeepOrder::kNo)
        .has_value();
  };
  stored.damage_end("segment1");
  EXPECT_FALSE(opens());
  EXPECT_EQ(stored.opener().damaged().size(), 1U);
  stored.damage_end("segment1");
  EXPECT_TRUE(opens());
  EXPECT_TRUE(stored.opener().damaged().empty());
}

TEST(SegmentOpener, CallsASegmentDamagedOnceItWasFetchedAnewInVain) {
  base::ManualClock clock(kStart);
  int forgotten = 0;
  const auto forget = [&](std::string_view) { return ++forgotten > 0; };
  SegmentOpener opener({}, forget, clock);
  const Error damage{ErrorCode::kCorruption, "bad checksum"};
  // Two queries that had the same bytes.
  EXPECT_EQ(opener.failed(damage, "a").code, ErrorCode::kUnavailable);
  EXPECT_EQ(opener.failed(damage, "a").code, ErrorCode::kUnavailable);
  EXPECT_EQ(forgotten, 1);
  EXPECT_TRUE(opener.damaged().empty());
  clock.advance(std::chrono::seconds(5));
  EXPECT_EQ(opener.failed(damage, "a").code, ErrorCode::kCorruption);
  EXPECT_EQ(opener.damaged().size(), 1U);
}

TEST(StoreSource, LeavesOutWhatRetentionHasExpired) {
  Stored stored;
  stored.flushed(parse(line(1, 1) + line(10, 2)), "main");
  stored.flushed(parse(line(1, 3) + line(10, 4)), "web");
  stored.unflushed(parse(line(2, 5) + line(11, 6)));
  stored.border.all_ns = kStart + 5 * kSecond;
  stored.border.by_index["web"] = kStart;
  EXPECT_THAT(rows_of(stored, "| fields n"), ElementsAre("n=6 ", "n=2 "));
  EXPECT_THAT(rows_of(stored, "FROM web | fields n"), ElementsAre("n=4 ", "n=3 "));
}

TEST(StoreSource, SkipsRowGroupsByTimeTextAndBounds) {
  std::string lines;
  for (std::size_t i = 0; i < 1000; ++i)
    lines += line(static_cast<std::int64_t>(i), i,
                  i == 417 ? ",\"message\":\"quite Unusual words\"" : ",\"message\":\"as ever\"");
  Stored stored;
  stored.flushed(parse(lines));
  const auto skipped = [&](const std::string& text, event::Skip why) {
    event::ScanCounters counters;
    EXPECT_EQ(ask(stored, text, counters).rows.size(), 1U) << text;
    EXPECT_EQ(counters.row_groups_total, 10U);
    return counters.row_groups_skipped[static_cast<std::size_t>(why)].load();
  };
  EXPECT_EQ(skipped("n=417", event::Skip::kStats), 9U);
  EXPECT_EQ(skipped("| where n >= 999", event::Skip::kStats), 9U);
  EXPECT_EQ(skipped("\"unusual words\"", event::Skip::kText), 9U);
  EXPECT_EQ(skipped("| where _time >= " + std::to_string(kStart / kSecond + 950) + " | stats count",
                    event::Skip::kTime),
            9U);
}

TEST(StoreSource, ReadsOnlyTheRowGroupsThatMayHaveTheExtremes) {
  const std::string long_path = "/" + std::string(140, 'p');
  std::string lines;
  for (std::size_t i = 0; i < 1000; ++i) {
    const std::size_t k = (i + 450) % 1000;
    std::string more =
        fmt::format(R"(,"ms":{}.5,"path":"/{:03}{}","tied":"{}{:03}","digits":"{}","a":{{"b":{}}})",
                    k, k, long_path, long_path, k, k, k);
    more +=
        fmt::format(R"(,"url":"{}{}","status":{})", long_path.substr(0, 60), i % 7, 200 + i % 3);
    if (i / 100 == 3) more += fmt::format(R"(,"rare":"w{}")", i);
    more += i < 500 ? fmt::format(R"(,"two":{})", i) : fmt::format(R"(,"two":"w{}")", i);
    lines += line(static_cast<std::int64_t>(i), i, more);
  }
  Stored stored;
  stored.flushed(parse(lines));
  Stored in_memory;
  in_memory.unflushed(parse(lines));
  const auto read = [&](const std::string& text) {
    event::ScanCounters counters;
    EXPECT_EQ(ask(stored, text, counters).rows, rows_of(in_memory, text)) << text;
    return 10 - counters.row_groups_skipped[static_cast<std::size_t>(event::Skip::kStats)].load();
  };
  EXPECT_EQ(read("| stats max(n)"), 1U);
  EXPECT_EQ(read("| stats min(_time), max(_time)"), 2U);
  EXPECT_EQ(read("| stats range(_time), range(n)"), 2U);
  EXPECT_EQ(read("| stats range(two), range(digits)"), 10U);
  EXPECT_EQ(read("| stats min(ms), max(a.b)"), 1U);
  EXPECT_EQ(read("| stats min(path), max(path)"), 1U);
  EXPECT_EQ(read("| stats max(rare)"), 1U);
  EXPECT_EQ(read("| stats max(two)"), 2U);
  // All row groups have these.
  EXPECT_EQ(read("| stats min(url), max(url), min(status), max(status)"), 1U);
  for (const char* text : {"| stats min(tied)", "| stats max(tied)", "| stats max(digits)",
                           "| stats max(none)", "| stats max(n), count", "| stats max(n) by two",
                           "| stats max(eval(0 - n))", "| where n % 100 < 50 | stats max(n)"})
    EXPECT_EQ(read(text), 10U) << text;
  // The row group with the greatest values has lost them.
  stored.border.all_ns = in_memory.border.all_ns = kStart + 560 * kSecond;
  read("| stats max(ms), min(path)");
}

// One list of events, spread over segments and tail at random; the same questions to a store that
// has them in one piece.
class StoreSourceOracle : public ::testing::TestWithParam<unsigned> {};

TEST_P(StoreSourceOracle, TheAnswerDoesNotDependOnWhereEventsAre) {
  std::mt19937 random(GetParam());
  const auto pick = [&](std::size_t below) {
    return std::uniform_int_distribution<std::size_t>(0, below - 1)(random);
  };
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < 2000; ++i) {
    const char* levels[] = {"info", "warn", "ERROR"};
    std::string more = std::string(",\"level\":\"") + levels[pick(3)] +
                       "\",\"status\":" + std::to_string(200 + pick(5) * 100);
    if (pick(3) == 0) more += ",\"user\":\"u" + std::to_string(pick(50)) + "\"";
    if (pick(40) == 0) more += ",\"status\":\"odd\"";
    more += ",\"message\":\"request " + std::to_string(pick(1000)) +
            (pick(100) == 0 ? " timed out" : " done") + "\"";
    // Roughly in order of time, with equal times and late events.
    lines.push_back(
        line(static_cast<std::int64_t>(i / 3 + (pick(10) == 0 ? pick(400) : 0)), i, more));
  }
  Stored whole(65'536);
  Stored spread(64);
  std::string all;
  for (const std::string& one : lines) all += one;
  whole.unflushed(parse(all));
  for (std::size_t at = 0; at < lines.size();) {
    std::string some;
    for (std::size_t n = pick(400) + 1; n > 0 && at < lines.size(); --n) some += lines[at++];
    if (at < 1600 && pick(5) != 0)
      spread.flushed(parse(some));
    else
      spread.unflushed(parse(some));
  }
  for (const std::string text :
       {"| fields n", "| head 17 | fields n, level", "level=error | fields n",
        "\"timed out\" | fields n, message", "status>=400 status!=odd | stats count by status",
        "| where status = 500 AND user IS NOT NULL | stats count, dc(user) by level",
        "| stats count, first(n), last(n), latest(n), earliest(n) by user",
        "NOT user=* | stats count", "user=u1* \"done\" | stats count by user | sort -count, user",
        "| timechart span=1m count by level", "| dedup user | fields n, user",
        "| tail 5 | fields n", "nosuchfield=1 | stats count", "_raw=* | stats count",
        "| where _time >= 1768473300 AND _time < 1768473400 | fields n",
        "| sort status | head 20 | fields n"}) {
    EXPECT_EQ(rows_of(spread, text), rows_of(whole, text)) << text;
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, StoreSourceOracle, ::testing::Range(1U, 11U));

}  // namespace
}  // namespace lynxdb::scan::stored_testing
