// Word searches find attached fields wherever the events are stored.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "platform/base/hash.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::scan::stored_testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

std::string attached_trace(std::size_t n) {
  return fmt::format("{:016x}{:016x}", base::mix64(n + 1), base::mix64(~n));
}

std::string attached_line(std::size_t n, std::string_view fields) {
  return fmt::format("{{\"time\":{},\"event\":\"saved\",\"fields\":{{{}}}}}\n",
                     kStart / kSecond + static_cast<std::int64_t>(n), fields);
}

std::vector<std::string> count_row(std::size_t count) { return {fmt::format("count={} ", count)}; }

TEST(AttachedScan, FindsRareValuesAndRepeatedOnes) {
  constexpr std::size_t kRows = 9 * std::size_t{2048};
  std::vector<std::string> pods(kRows, "usual");
  const auto pod_of = [](std::size_t run) { return std::string(6, static_cast<char>('m' + run)); };
  // Runs of 1 to 8 rows.
  for (std::size_t run = 1; run <= 8; ++run)
    for (std::size_t i = 0; i < run; ++i) pods[run * 2048 - 1 + i] = pod_of(run);
  std::string lines;
  for (std::size_t n = 0; n < kRows; ++n)
    lines += attached_line(
        n, fmt::format(R"("pod":"{0}","trace":"{1}","pod":"{0}")", pods[n], attached_trace(n)));
  Stored stored(2048);
  stored.flushed(parse(lines, event::AttachedColumn::kNames));

  for (std::size_t run = 1; run <= 8; ++run)
    EXPECT_EQ(rows_of(stored, pod_of(run) + " | stats count"), count_row(run));
  EXPECT_EQ(rows_of(stored, "NOT usual | stats count"), count_row(36));
  event::ScanCounters counters;
  const Answer answer = ask(stored, attached_trace(5000) + " | stats count", counters);
  EXPECT_EQ(answer.rows, count_row(1));
  EXPECT_THAT(answer.hints, ElementsAre());
  EXPECT_LT(counters.rows_read, kRows / 2);
}

TEST(AttachedScan, OnlyTheRowsThatHadAFieldAttachedAreSearchedInIt) {
  // The syslog line has a field `level`, too, but its value is derived.
  const event::EventBatch batch =
      parse(attached_line(0, R"("level":"err")") + "<27>Jan 15 10:30:00 web-1 app[7]: up\n",
            event::AttachedColumn::kNames);
  Stored stored;
  stored.flushed(batch);
  stored.unflushed(batch);
  EXPECT_EQ(rows_of(stored, "level=err | stats count"), count_row(4));
  EXPECT_EQ(rows_of(stored, "err | stats count"), count_row(2));
  EXPECT_EQ(rows_of(stored, "| head 9 | search err | stats count"), count_row(2));
}

TEST(AttachedScan, SpotlightFindsItsPhraseInThem) {
  std::string lines;
  for (std::size_t n = 0; n < 40; ++n)
    lines += attached_line(n, n < 10 ? R"("pod":"blue cart","zone":"a")" : R"("zone":"b")");
  Stored stored;
  stored.flushed(parse(lines, event::AttachedColumn::kNames));
  stored.unflushed(parse(lines, event::AttachedColumn::kNames));
  for (const std::string options : {"", "zone", "rank=true"})
    EXPECT_THAT(rows_of(stored, R"(| spotlight "Blue Cart" )" + options +
                                    R"( | where field = "zone" AND diff > 0 | table value, diff)"),
                ElementsAre("value=a diff=100 "))
        << options;
}

TEST(AttachedScan, WordSearchesOfOlderEventsGetAHint) {
  for (const bool is_flushed : {false, true}) {
    Stored stored;
    const event::EventBatch older = parse(attached_line(0, R"("pod":"cart")"));
    is_flushed ? stored.flushed(older) : stored.unflushed(older);
    event::ScanCounters counters;
    EXPECT_THAT(ask(stored, "cart", counters).hints, ElementsAre(HasSubstr("_raw only")));
    EXPECT_THAT(ask(stored, "pod=cart", counters).hints, ElementsAre());
  }
}

}  // namespace
}  // namespace lynxdb::scan::stored_testing
