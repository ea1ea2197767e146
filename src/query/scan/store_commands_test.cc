// Over many stored events, eventstats, join and timechart take other ways than behind a `head`.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "platform/base/hash.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::scan::stored_testing {
namespace {

constexpr std::size_t kEventsEach = 7000;
constexpr std::size_t kManyEvents = 3 * kEventsEach + 500;
const std::string kInOrder = "| head 999999 ";

std::size_t drawn(std::size_t n, std::size_t values) { return base::mix64(n + values) % values; }

// Most values of `user` and `id` are rare, and `trace` repeats for a moment.
std::string request_line(std::size_t n) {
  std::string more =
      fmt::format(R"(,"trace":"t{}","host":"h{}","ms":{},"id":{})", n / 3, drawn(n, 5),
                  static_cast<int>(drawn(n, 100)) - 40, drawn(n, 30'000));
  const std::array<const char*, 4> heavy = {R"("rest")", R"("OTHER")", "7", R"("7")"};
  // The oldest segment has values of one type, so that the many series show in it.
  if (n >= kEventsEach && n % 50 == 0)
    more += fmt::format(R"(,"user":{})", heavy[drawn(n, 4)]);
  else if (n >= kEventsEach && n % 50 == 1)
    more += fmt::format(R"(,"user":["a{}","b{}"])", n, n % 3 == 0 ? 0 : n);
  else if (n % 50 != 2)
    more += fmt::format(R"(,"user":"u{}")", drawn(n, 20'000));
  return line(static_cast<std::int64_t>(n / 4), n, more);
}

class StoreCommands : public ::testing::Test {
 protected:
  StoreCommands() {
    for (std::size_t first = 0; first < kManyEvents; first += kEventsEach) {
      std::string lines;
      for (std::size_t n = first; n < std::min(first + kEventsEach, kManyEvents); ++n)
        lines += request_line(n);
      first < 3 * kEventsEach ? stored_.flushed(parse(lines)) : stored_.unflushed(parse(lines));
    }
  }

  Answer answer(const std::string& text, std::size_t memory_bytes = kRoomyBytes) {
    event::ScanCounters counters;
    Answer result = ask(stored_, text, counters, memory_bytes);
    rows_read_ = counters.rows_read;
    return result;
  }

  Stored stored_{kEventsEach};
  std::uint64_t rows_read_ = 0;
};

TEST_F(StoreCommands, ManySeriesAreChosenInAReadingOfTheirOwn) {
  for (const std::string text : {"| timechart span=10m count by user",
                                 "| timechart limit=3 useother=f count, dc(host) by user",
                                 "| timechart span=1h usenull=f sum(ms), values(host) by user",
                                 "| timechart span=1h limit=40 count(eval(ms > 0)) by id",
                                 "| eval x = id / 8 | timechart span=1h count by x"}) {
    const Answer twice = answer(text);
    EXPECT_GT(rows_read_, 2 * kManyEvents) << text;
    const Answer once = answer(kInOrder + text);
    EXPECT_EQ(twice.rows, once.rows) << text;
    EXPECT_EQ(twice.hints, once.hints) << text;
  }
}

TEST_F(StoreCommands, SeriesWithEqualTotalsAreChosenByNameWhateverTheirTypes) {
  std::string lines;
  for (const char* user : {"true", "false", R"("apple")", "5", "2.5"})
    for (int i = 0; i < 300; ++i) lines += line(1, 0, fmt::format(R"(,"user":{})", user));
  stored_.unflushed(parse(lines));
  const std::string text = "| timechart span=1d limit=3 count by user";
  const Answer twice = answer(text);
  EXPECT_GT(rows_read_, 2 * kManyEvents);
  EXPECT_EQ(twice.rows, answer(kInOrder + text).rows);
}

TEST_F(StoreCommands, OtherTimechartsReadOnce) {
  for (const std::string text :
       {"| timechart count by host", "| timechart avg(ms) by user",
        "| timechart count by upper(user)",
        "| eval _time = if(ms > 0, _time, null()) | timechart span=1h count by user"}) {
    answer(text);
    EXPECT_EQ(rows_read_, kManyEvents) << text;
  }
}

TEST_F(StoreCommands, EventstatsGivesEachRowTheAggregatesOfItsGroup) {
  std::map<std::size_t, std::size_t> counts;
  for (std::size_t n = 0; n < kManyEvents; ++n) ++counts[drawn(n, 30'000)];
  std::size_t sum = 0;
  for (std::size_t n = 0; n < kManyEvents; ++n) sum += n * counts[drawn(n, 30'000)];
  const std::string text = "| eventstats count AS c by id | stats sum(eval(n * c)) AS s";
  const auto expected = ::testing::ElementsAre(fmt::format("s={} ", sum));
  EXPECT_THAT(answer(text).rows, expected);
  // With room for the groups and some rows, and for neither.
  for (const std::size_t bytes : {1'500'000U, 400'000U}) {
    const Answer tight = answer(text, bytes);
    EXPECT_THAT(tight.rows, expected) << bytes;
    if (bytes < 1'000'000) EXPECT_GT(tight.spilled_bytes, 0U);
  }
}

TEST_F(StoreCommands, EventstatsIsTheSameOnAllWorkers) {
  for (const std::string text :
       {"| eventstats avg(ms) AS a by host | where ms > a + 45 | table n, a",
        "| eventstats values(host) AS v, count AS c by user | stats sum(n), max(c) by v",
        "| eventstats first(n) AS f, last(n) AS l by trace | stats sum(f), sum(l)",
        "| eventstats count AS c by trace | eventstats max(c) AS m, dc(id) AS d | top m by d",
        "| eventstats max(ms) AS m by trace | sort -m | dedup host | table n",
        "| where n < 0 | eventstats count by host | stats count"}) {
    const std::vector<std::string> expected = answer(kInOrder + text).rows;
    EXPECT_EQ(answer(text).rows, expected) << text;
    EXPECT_EQ(answer(text, 3'000'000).rows, expected) << text;
  }
}

TEST_F(StoreCommands, AJoinFindsThePartnersOfFewRowsAmongMany) {
  std::multiset<std::size_t> ids;
  for (std::size_t n = 0; n < kManyEvents; ++n) ids.insert(drawn(n, 30'000));
  std::size_t pairs = 0;
  for (std::size_t n = 0; n < 900; ++n) pairs += ids.count(drawn(n, 30'000));
  EXPECT_THAT(answer(R"(n<900 | eval id = "" . id | join id [ | fields id ] | stats count)").rows,
              ::testing::ElementsAre(fmt::format("count={} ", pairs)));
}

TEST_F(StoreCommands, AJoinLeavesOutOnlyRowsWithoutAPartner) {
  for (const std::string keys : {"trace", "user", "host, id"}) {
    const auto joined = [&](std::string_view type) {
      return answer(fmt::format("ms=7 | join type={} {} [ | rename n AS r | fields r, {} ]"
                                " | where isnotnull(n) | stats count, sum(r) by n",
                                type, keys, keys))
          .rows;
    };
    // A full join keeps all of its subsearch.
    EXPECT_EQ(joined("left"), joined("full")) << keys;
  }
}

TEST_F(StoreCommands, WorkersJoinAsOneThreadWould) {
  for (const std::string type : {"inner", "left"}) {
    for (const std::string rest :
         {"host [ host!=h2 | stats max(ms) AS m, min(n) AS id by host ] | where n % 40 = 0",
          "user [ ms=3 | stats count AS c by user ] | table n, c",
          "trace [ ms<-35 | rename n AS r | table trace, r ] | table n, r",
          "n [ | eval n = n * 2 | rename ms AS r | table n, r ] | stats count, sum(r) by host",
          "host [ n<0 | stats count AS c by host ] | head 3"}) {
      const std::string text = fmt::format("| join type={} {}", type, rest);
      EXPECT_EQ(answer(text).rows, answer(kInOrder + text).rows) << text;
    }
  }
}

}  // namespace
}  // namespace lynxdb::scan::stored_testing
