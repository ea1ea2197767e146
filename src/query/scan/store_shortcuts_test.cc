// What a store leaves out, or does itself, never changes an answer.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <map>
#include <random>

#include "platform/base/ascii.h"
#include "platform/base/hash.h"
#include "platform/base/shortcuts.h"
#include "query/engine/restricted_scan.h"
#include "query/scan/stored_testing.h"

namespace lynxdb::scan::stored_testing {
namespace {

using event::EventBatch;
using ::testing::ElementsAre;

// Gives all events, whatever is asked: the pipeline does all the work.
class PlainSource final : public query::Source {
 public:
  explicit PlainSource(EventBatch events) : events_(std::move(events)) {}
  Result<std::optional<EventBatch>> next() override {
    return is_given_.exchange(true) ? std::optional<EventBatch>() : events_;
  }
  Progress progress() const override { return {}; }

 private:
  const EventBatch events_;
  std::atomic<bool> is_given_{false};
};

std::string id_of(std::size_t n) { return fmt::format("R-{:016x}", base::mix64(n + 1)); }
std::string tenant_of(std::size_t n) {
  return fmt::format("{:032X}",
                     static_cast<__uint128_t>(base::mix64(n % 1400 + 1)) * 0x9e37'79b9'7f4a'7c15U);
}
std::uint64_t order_of(std::size_t n) { return base::mix64(n + 7) % 900'000'000'000; }

std::string shop_line(std::size_t n, std::mt19937& random) {
  const std::vector<std::string> messages = {"query Done in 5 ms",     "said \\\"done\\\" to a/b",
                                             "trace:\\n\\tat one.Two", "größe 42 don",
                                             "bell \\u001done more",   "page rendered"};
  std::string more = fmt::format(
      R"(,"id":"{}","order":{},"price":{}.{},"paid":{},"level":"{}","message":"{} #{}")", id_of(n),
      order_of(n), random() % 50, random() % 10, random() % 3 == 0,
      random() % 9 == 0 ? "ERROR" : "info", messages[random() % messages.size()], random() % 9000);
  if (random() % 4 != 0) more += fmt::format(R"(,"user":{{"mail":"u{}@x{}.org"}})", n, n % 3);
  if (n % 11 != 0) more += fmt::format(R"(,"tenant":"{}")", tenant_of(n));
  if (random() % 3 == 0) more += fmt::format(R"(,"size":{})", random() % 20);
  more += fmt::format(R"(,"ip":"10.0.{}.{}")", n % 9 == 0 ? 1 : n / 250, n % 9 == 0 ? 2 : n % 250);
  // By bytes, each segment's bounds are numbers; in sort order, a text lies above them.
  more += fmt::format(R"(,"digits":"{}{}")", 4800 - n, n % 1000 == 700 ? "x" : "");
  // Within JSON text, and of several types, in one segment alone.
  if (n > 2300 && n % 50 == 0) more += R"(,"code":"7","body":"{\"a\":1}")";
  if (n % 50 == 1) more += R"(,"code":7)";
  return line(static_cast<std::int64_t>(n % 2300 / 5), n, more);
}

// Two segments and a tail, all of the same times.
class StoreShortcuts : public ::testing::Test {
 protected:
  StoreShortcuts() {
    std::mt19937 random(1);
    std::vector<EventBatch> all;
    std::size_t n = 0;
    for (const std::size_t count : {2300U, 2300U, 200U}) {
      std::string lines;
      for (std::size_t i = 0; i < count; ++i) lines += shop_line(n++, random);
      all.push_back(parse(lines));
      all.back().set(event::kIndex, event::Column::constant(event::Value::string("main"), count));
      count > 200 ? stored_.flushed(all.back()) : stored_.unflushed(all.back());
    }
    const EventBatch joined = event::concat(all);
    events_ = joined.take(newest_first(joined));
  }

  void expect_plain_answer(const std::string& text) {
    const auto open = [&](const auto&, const auto&, auto&) -> Result<query::SourcePtr> {
      return query::SourcePtr(std::make_shared<PlainSource>(events_));
    };
    EXPECT_EQ(rows_of(stored_, text), ask(text, open).rows) << text;
  }

  Stored stored_{2200};
  EventBatch events_;
};

TEST_F(StoreShortcuts, FiltersKeepTheRowsThatThePipelineWould) {
  std::string lower = id_of(3000);
  lower[0] = 'r';
  std::string tenant = tenant_of(3);
  std::ranges::transform(tenant, tenant.begin(), base::to_lower);
  for (const std::string& filter : std::vector<std::string>{
           "id=" + lower,
           fmt::format("id IN ({}, {}, none)", id_of(5), id_of(4700)),
           fmt::format("order={}", order_of(77)),
           fmt::format("NOT order={}", order_of(77)),
           fmt::format("order IN ({}, {}.0, x) OR id={}", order_of(9), order_of(2400), id_of(1)),
           fmt::format(R"(| where id = "{}" OR {} = order)", id_of(8), order_of(3333)),
           fmt::format(R"(| where order IN ("{}", 5))", order_of(12)),
           "id!=" + lower,
           fmt::format(R"(| where id != "{}" AND id != "{}")", lower, id_of(8)),
           fmt::format(R"(| where id NOT IN ("{}", "{}"))", id_of(5), id_of(4700)),
           "tenant=" + tenant,
           "NOT tenant=" + tenant,
           fmt::format(R"(| where tenant = "{}" OR tenant = "{}")", tenant, tenant_of(4)),
           fmt::format("tenant=*{}* OR {}", tenant.substr(5, 3), tenant.substr(20)),
           "| regex tenant=\"^[a-cD]\" | where len(tenant) = 32",
           "user.mail!=u1@x1.org",
           "ip=10.0.1.2",
           "NOT ip=10.0.1.2",
           R"(| where ip = "10.0.1.2")",
           R"("0.1.2")",
           "user.mail=*",
           "NOT user.mail=*",
           "id=* code=*",
           "| where isnull(user.mail) OR isnull(id)",
           "| where user.mail IS NOT NULL AND isnotnull(body.a)",
           "user.mail=*@x1.org",
           "user.mail=U12*",
           "message=*DONE*",
           "id=*ff*",
           "done",
           "one",
           "tat",
           "NOT done",
           "done OR rendered level=error",
           R"("\"done\" to a/b")",
           "größe",
           "TERM(one)",
           "CASE(Done)",
           "do*ms",
           "price>=12.5 price<30",
           "price=7",
           "paid=true",
           "paid!=true size IN (3, 4)",
           "size!=3",
           "NOT size=3",
           "code=7",
           "body.a=1",
           "index=main",
           "_time>=1768473200",
           "| where NOT size > 3 OR level = \"ERROR\"",
           "| where size > 3 AND 1 = 0",
           "level=error | regex message=\"#1\" | where size < 9"}) {
    expect_plain_answer(filter + " | stats count, sum(n)");
    expect_plain_answer(filter + " | head 7 | table n, level");
  }
}

TEST_F(StoreShortcuts, TheFirstRowsAreThoseOfAFullSort) {
  for (const std::string text :
       {"| head 3",
        "level=error | head 5",
        "size=1 | fields n",
        "n<30 | head 20 | table n",
        "| sort -price | head 5",
        "| sort size | head 30 | table n",
        "| sort price, -id | head 3 | table n",
        "| eval k = n % 7 | eval j = upper(id) | sort -k, j | head 3 | table n",
        "| eval k = if(n % 150 = 0, null(), n % 9) | sort k, -id | head 5 | table n",
        "| eval k = if(n % 150 = 0, null(), -1 - n % 9) | sort -k, id | head 5 | table n",
        "| sort -size, id | head 9 | table n",
        "done | sort -level | head 12 | table n",
        "| sort _time | head 25 | table n",
        "| sort -_time | head 25 | table n",
        "| sort -code | head 70 | table n",
        "| sort -body.a | head 3 | table n",
        "| sort -id | head 4 | table n",
        "| sort id | head 4 | table n",
        "| sort -user.mail | head 4 | table n",
        "| sort user.mail | head 4 | table n",
        "| sort digits | head 4 | table n",
        "| sort -digits | head 4 | table n",
        "| sort -order | head 1 | table n",
        "| table n, price | sort price | head 4",
        "| eval price = n | sort -price | head 4 | table n",
        "level=error | eval r = price / size | eval q = 1 | sort -r, n | head 6",
        "| eval _time = _time + n % 7 | sort _time | head 30 | table n",
        "| eval k = 1 | sort k | head 5 | table n",
        "| eval _level = null() | sort -_level | head 3",
        "| eval k = size % 3 | table n, k | sort -k | head 40",
        R"q(| rex field=message "#(?<number>[0-9]+)" | sort -number | head 5)q",
        R"q(| rex field=message "in (?<size>[0-9]) ms" | sort size | head 5 | table n, size)q",
        "n<3 | sort -n | head 9 | table n"})
    expect_plain_answer(text);
}

// It keeps all rows, and no shortcut sees past it.
constexpr const char* kBarrier = " | head 99999";

TEST_F(StoreShortcuts, TheLastRowsAndTheFirstOfEachKeyAreThoseOfAllRows) {
  for (const std::string before : {"*", "level=error", "size=3 | eval k = n % 3"}) {
    for (const std::string behind : {"| tail 7",
                                     "| reverse | head 30 | table n",
                                     "| reverse | tail 4 | table n",
                                     "| reverse | reverse | head 4 | table n",
                                     "| eval _time = n | tail 5 | table n",
                                     "| sort size | tail 9 | table n",
                                     "| sort -size, level | reverse | head 9 | table n",
                                     "| sort _time | tail 25 | table n",
                                     "| sort level, -price | head 5 | table n",
                                     "| eval r = price / size | sort r | tail 6 | table n",
                                     "| dedup size",
                                     "| dedup 3 level, paid | table n",
                                     "| dedup code | table n",
                                     "| dedup k | table n",
                                     "| dedup _level | table n",
                                     "| sort -price | dedup size | table n",
                                     "| sort size | dedup 2 level | table n",
                                     "| sort _time | dedup level | table n",
                                     "| sort size, _time | dedup 3 paid | table n",
                                     "| sort -price | eval size = n % 5 | dedup size | table n",
                                     "| eval price = n % 11 | sort price | dedup size | table n"})
      EXPECT_EQ(rows_of(stored_, before + behind), rows_of(stored_, before + kBarrier + behind))
          << before << behind;
  }
}

TEST_F(StoreShortcuts, TheLatestAndEarliestValuesAreThoseOfAllRows) {
  for (const std::string before : {"*", "level=error", "_time<1768473200 done"})
    for (const std::string stats :
         {"latest(message) by level", "earliest(id), latest(user.mail) by size, paid",
          "latest(size), earliest(size)", "latest(tenant) by tenant", "latest(code) by level",
          "latest(n) by code", "latest(body.a) by paid", "earliest(n) by body.a, _level",
          "latest(missing) by size", "latest(n) by missing", "latest(_raw) by price",
          "latest(index), earliest(_time) by paid", "latest(n), count by size"})
      expect_plain_answer(before + " | stats " + stats);
  event::ScanCounters counters;
  EXPECT_EQ(ask(stored_, "| stats latest(missing) AS x by paid", counters).hints,
            ask(stored_, "| stats last(missing) AS x by paid", counters).hints);
}

// Enough rows for several slices, in a stripe of three streams. Row n is at second n / 3.
class GroupedStripe : public ::testing::Test {
 protected:
  static constexpr std::int64_t kRows = 150'000;

  GroupedStripe() {
    event::ColumnBuilder times;
    event::ColumnBuilder numbers;
    event::ColumnBuilder keys;
    event::ColumnBuilder values;
    for (std::int64_t n = 0; n < kRows; ++n) {
      times.append_timestamp(kStart + (n / 3 * kSecond));
      numbers.append_int(n);
      keys.append_int(key_of(n));
      has_value(n) ? values.append_int(n) : values.append_null();
    }
    EventBatch events(kRows);
    events.set(event::kTime, times.finish());
    events.set("n", numbers.finish());
    events.set("key", keys.finish());
    events.set("value", values.finish());
    stored_.flushed(events, "main", 3);
  }

  static std::int64_t key_of(std::int64_t n) { return (n / 20'000) + (n % 2); }
  static bool has_value(std::int64_t n) { return n % 7 < 3; }

  Stored stored_{segment::kRowGroupRowsMax};
};

TEST_F(GroupedStripe, LatestAndEarliestNeedFewRows) {
  std::map<std::int64_t, std::pair<std::int64_t, std::int64_t>> ends;
  for (std::int64_t n = 0; n < kRows; ++n)
    if (has_value(n)) ends.try_emplace(key_of(n), n, n).first->second.second = n;
  std::vector<std::string> expected;
  for (const auto& [key, values] : ends)
    expected.push_back(fmt::format("key={} a={} b={} ", key, values.first, values.second));
  event::ScanCounters counters;
  const std::uint64_t taken = base::times_taken(base::Shortcut::kScanDedup);
  EXPECT_EQ(ask(stored_, "| stats earliest(value) AS a, latest(value) AS b by key", counters).rows,
            expected);
  EXPECT_GT(counters.slices_total, 1U);
  // Once for each row group, not for each of its slices.
  EXPECT_EQ(base::times_taken(base::Shortcut::kScanDedup) - taken, 3U);
}

TEST_F(GroupedStripe, TimeRangesAreExactAtTheBordersOfBlocks) {
  constexpr std::int64_t kEnd = kRows / 3;
  const std::vector<std::int64_t> seconds = {
      -5, 1, 900, kEnd - 2049, kEnd - 1025, kEnd - 1024, kEnd - 1023, kEnd - 1, kEnd + 5};
  for (const std::int64_t from : seconds) {
    for (const std::int64_t to : seconds) {
      if (to <= from) continue;
      const std::int64_t first = 3 * std::max<std::int64_t>(from, 0);
      const std::int64_t end = 3 * std::min(to, kEnd);
      EXPECT_THAT(
          rows_of(stored_, fmt::format("earliest={} latest={} | stats count AS c, min(n) AS a",
                                       (kStart / kSecond) + from, (kStart / kSecond) + to)),
          ElementsAre(fmt::format("c={} a={} ", end - first, first)));
    }
  }
}

TEST_F(StoreShortcuts, GroupsAreChosenAsTheirRowsWouldBe) {
  const std::string stats = "| stats count AS c, sum(price) AS s, values(size) AS v by ip, paid";
  for (const std::string behind :
       {"| head 5", "| where c > 1", "| where s > 45 | head 4", "| search ip=*.7 | stats count",
        "| where c > 9999", "| eval r = s / c | where r < 40 | sort -r | head 9",
        "| rename s AS t | sort c, -t | head 9", "| eval k = c % 2 | sort -k | head 30",
        "| eval c = null() | sort c | head 3", "| where c = 1 | sort -v | head 5",
        "| table ip, s | where s > 49 | sort -paid | head 5", "| where s = c"})
    EXPECT_EQ(rows_of(stored_, stats + behind), rows_of(stored_, stats + kBarrier + behind))
        << behind;
}

TEST_F(StoreShortcuts, BeginningsOfTextsAreThoseOfTheWholeTexts) {
  for (const std::string part :
       {"substr(message, 1, 3)", "substr(message, 3, 2)", "substr(message, 2, 22)",
        "substr(user.mail, 1, 4)", "substr(ip, 6, 3)", "substr(_raw, 1, 12)",
        R"(mvindex(split(message, " "), 0))", R"(mvindex(split(message, " "), 3))",
        R"(mvindex(split(user.mail, "@"), 1))", R"(mvindex(split(ip, "."), 2))", "len(message)",
        R"(if(like(message, "%one%"), 1, 0))"}) {
    expect_plain_answer("| eval x = " + part + " | stats count by x");
    expect_plain_answer("| stats dc(eval(" + part + ")) by level");
    expect_plain_answer("| timechart span=1m max(eval(" + part + "))");
  }
}

TEST_F(StoreShortcuts, TextsAreCountedWithoutBeingRead) {
  for (
      const std::string text :
      {"| stats count(message), count(user.mail), count(code), count(body.a) by level",
       "| stats count(message), max(message)", "| stats count(level) by level",
       "| eval m = message | stats count(message), dc(m)", "| where isnotnull(user.mail) | head 3",
       "| eval has = isnull(user.mail) | stats count(user.mail) by has",
       R"q(| where isnotnull(message) | rex field=message "#(?<x>.)" | stats count(message) by x)q"})
    expect_plain_answer(text);
  event::ScanCounters counters;
  EXPECT_THAT(ask(stored_, "| stats count(message) AS n", counters).rows, ElementsAre("n=4800 "));
  EXPECT_EQ(counters.bytes_read, 0U);
}

TEST_F(StoreShortcuts, AnIdIsLookedForInOneRowGroupAndTheTail) {
  event::ScanCounters counters;
  const Answer answer = ask(stored_, "id=" + id_of(900) + " | stats count", counters);
  EXPECT_THAT(answer.rows, ElementsAre("count=1 "));
  EXPECT_THAT(answer.hints, ElementsAre());
  EXPECT_EQ(counters.rows_read, 2200U + 200U);
}

TEST(RoundedTimes, GiveTheBucketsOfExactOnes) {
  std::mt19937 random(1);
  std::string lines;
  for (std::size_t n = 0; n < 40'000; ++n)
    lines += fmt::format("{{\"_time\":{}.{:06},\"n\":{},\"r\":{}}}\n", kStart / kSecond + n / 200,
                         random() % 1'000'000, n, random() % 50);
  const EventBatch events = parse(lines);
  Stored stored(20'000);
  stored.flushed(events);
  const auto plain = [&](const auto&, const auto&, auto&) -> Result<query::SourcePtr> {
    return query::SourcePtr(std::make_shared<PlainSource>(events.take(newest_first(events))));
  };
  for (const auto& [text, is_rounded] : std::map<std::string, bool>{
           {"| bin _time span=1m | stats p50(n) by _time", true},
           {"r=7 | timechart span=20s sum(n)", true},
           {"| bin _time span=1m AS a | bin _time span=7s | stats sum(n) by a, _time", true},
           {"| timechart span=1d tz=Asia/Kathmandu sum(n)", true},
           {"| eval t=_time | stats sum(n) by time_bucket(t, \"90s\")", true},
           {"| bin _time span=1m AS a | stats max(_time) by a", false},
           {"| bin _time span=1m AS a | stats latest(n) by a", false},
           {"| eval t=_time | bin _time span=1m | rename t AS u | stats max(u) by _time", false},
           {"_time>1768473033 _time<1768473151 | timechart span=1m max(n)", false},
           {"| where _time % 2 < 1 | timechart span=1m sum(n)", false}}) {
    event::ScanCounters counters;
    EXPECT_EQ(ask(stored, text, counters).rows, ask(text, plain).rows) << text;
    event::ScanCounters exact;
    base::set_mode(base::Shortcut::kSummaries, base::ShortcutMode::kOff);
    ask(stored, text, exact);
    base::set_mode(base::Shortcut::kSummaries, base::ShortcutMode::kAuto);
    EXPECT_EQ(counters.bytes_read < exact.bytes_read, is_rounded) << text;
  }

  event::ScanCounters counters;
  // A request's time range must cut rounded blocks exactly.
  const std::string chart = "| bin _time span=1m | stats sum(n) by _time";
  const auto within = [&](const auto& names, query::ScanRequest request, auto& execution) {
    request.from_ns = kStart + (33 * kSecond);
    request.to_ns = kStart + (151 * kSecond);
    return open_store_source(stored.view(), stored.opener(), names, request, execution, counters);
  };
  EXPECT_EQ(ask(chart, within).rows, ask("n>=6600 n<30200 " + chart, plain).rows);

  // The role takes this filter from the store, which then cannot know that it reads times.
  const std::string text = "| where _time % 2 < 1 OR r > 99 | timechart span=1m sum(n)";
  const auto hiding = [&](const auto& names, const auto& request, query::Execution& execution) {
    const query::ScanGrant grant{.hide = {"r"}};
    return query::open_restricted({&grant, 1}, request, kStart, [&](const auto& restricted) {
      return open_store_source(stored.view(), stored.opener(), names, restricted, execution,
                               counters);
    });
  };
  EXPECT_EQ(ask(text, hiding).rows, ask(text, plain).rows);
}

}  // namespace
}  // namespace lynxdb::scan::stored_testing
