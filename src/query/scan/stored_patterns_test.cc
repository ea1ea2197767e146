// Patterns and spotlight give the same rows whether or not they start from stored templates.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "platform/base/hash.h"
#include "platform/base/shortcuts.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::scan::stored_testing {
namespace {

using ::testing::HasSubstr;

// Several events share each time. The last 400 of 4,000 seconds have none.
std::string mixed_line(std::size_t n) {
  const std::uint64_t draw = base::mix64(n + 1);
  const std::string start =
      fmt::format(R"({{"_time":{},"host":"h{}",)", kStart / kSecond - 4000 + n * 3 / 5, draw % 3);
  if (n % 1000 < 300)
    return start + fmt::format(R"("path":"/a/{}","id":"{:016x}"}})", draw % 977, draw);
  const std::array messages = {
      fmt::format("sent {} KB to 10.0.{}.1 for {:016x}", draw % 5000, draw % 200, draw),
      fmt::format("disk sda{} is {}% full after {}ms", draw % 12, draw % 100, draw % 3000),
      fmt::format(R"(job {} failed\nCaused by: a.E{}Error: x)", draw % 9999, 10 + draw % 2),
      fmt::format(R"({{\"msg\":\"cache {} hit by key {}\"}})", draw % 999, draw % 99'999)};
  return start + fmt::format(R"("level":"{}","message":"{}"}})", draw % 7 == 0 ? "error" : "info",
                             messages.at((draw >> 40U) % (n % 9 == 0 ? 4 : 2)));
}

class StoredPatterns : public ::testing::Test {
 protected:
  StoredPatterns() {
    for (std::size_t first = 0; first < 6000; first += 2000) {
      std::string lines;
      for (std::size_t n = first; n < first + 2000; ++n) lines += mixed_line(n) + '\n';
      first == 2000 ? stored_.unflushed(parse(lines)) : stored_.flushed(parse(lines));
    }
  }
  ~StoredPatterns() override { base::disable_shortcuts({}); }

  Stored stored_{700};
};

TEST_F(StoredPatterns, CountsTimesAndSamplesAreThoseOfTheLines) {
  for (const std::string text :
       {"| patterns", "| patterns similar=0 by host", "_error=true | patterns",
        "| patterns field=_raw", "| patterns | table count, pattern",
        "| stats count by template(_message) | sort count",
        R"(| where template(message) = "sent <size> to <host> for <*>" | head 900)",
        R"(| eval message = null() | patterns samples=false)"}) {
    const std::uint64_t before = base::times_taken(base::Shortcut::kTextWindows);
    const std::vector<std::string> rows = rows_of(stored_, text);
    EXPECT_GT(base::times_taken(base::Shortcut::kTextWindows), before) << text;
    EXPECT_FALSE(rows.empty()) << text;
    base::set_mode(base::Shortcut::kTextWindows, base::ShortcutMode::kOff);
    EXPECT_EQ(rows, rows_of(stored_, text)) << text;
    base::disable_shortcuts({});
  }
  EXPECT_THAT(rows_of(stored_, "host=none | patterns"), ::testing::IsEmpty());
}

TEST_F(StoredPatterns, EventsThatAllStopWithinTheRangeAreAnOnset) {
  const auto onsets = [&](const std::string& range) {
    return rows_of(stored_, range + R"( level=info | spotlight | where kind="silence")");
  };
  EXPECT_THAT(onsets("earliest=-2h"),
              ::testing::ElementsAre(HasSubstr("time=2026-01-15T10:23:19")));
  EXPECT_THAT(onsets("earliest=-2h latest=-6m"), ::testing::IsEmpty());
  EXPECT_THAT(onsets(""), ::testing::IsEmpty());
}

TEST_F(StoredPatterns, EventsThatTheQueryMovesOrCutsOffDoNotStop) {
  for (const std::string command :
       {"eval _time = _time - 3600", "eval age = now() - _time | where age > 1000"}) {
    EXPECT_THAT(rows_of(stored_, "earliest=-2h latest=-6m level=info | " + command +
                                     R"( | spotlight | where kind="silence")"),
                ::testing::IsEmpty())
        << command;
  }
}

TEST(StoredPatternSamples, MoreRowsThanAQueryCouldListAllHaveTheirOwn) {
  std::string lines;
  for (std::int64_t n = 0; n < 30'000; ++n)
    lines += line(-n * 2 - n % 2, n, fmt::format(R"(,"message":"sent {} mails")", n));
  Stored stored(10'000);
  stored.flushed(parse(lines));
  EXPECT_THAT(
      rows_of(stored, R"(| patterns by n | where sample = "sent " . n . " mails" | stats count)"),
      ::testing::ElementsAre("count=30000 "));
}

TEST(StoredPatternSamples, OneServiceThatStopsIsAnOnset) {
  std::string lines;
  for (std::int64_t n = 0; n < 7200; ++n)
    if (n % 4 != 0 || n < 6000)
      lines += line(n / 2 - 3600, 1, fmt::format(R"(,"service":"s{}","message":"sold")", n % 4));
  Stored stored(1000);
  stored.flushed(parse(lines));
  for (const std::string search : {"", "service=s0"}) {
    EXPECT_THAT(rows_of(stored, "earliest=-1h " + search + " | spotlight | table kind, service"),
                ::testing::Contains("kind=silence service=s0 "))
        << search;
  }
}

}  // namespace
}  // namespace lynxdb::scan::stored_testing
