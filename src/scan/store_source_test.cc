// A query over a read view gives the rows that it gives over the same events in one piece, newest
// first, wherever they are: not flushed yet, in one segment, in many that overlap.
#include "scan/store_source.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <map>
#include <random>

#include "base/hash.h"
#include "event/parse/event_parser.h"
#include "execution/spill.h"
#include "query/engine.h"
#include "segment/segment_writer.h"
#include "spl2/parser.h"

namespace lynxdb::scan {
namespace {

using event::EventBatch;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr std::int64_t kSecond = 1'000'000'000;
constexpr std::int64_t kStart = 1'768'473'000 * kSecond;

EventBatch parse(const std::string& lines) {
  event::ParserOptions options;
  options.receipt_ns = kStart;
  event::EventParser parser(options);
  auto text =
      std::make_shared<std::string>(lines + std::string(event::EventParser::kPaddingBytes, '\n'));
  return parser.parse(std::string_view(*text).substr(0, lines.size()), text).batch;
}

std::string line(std::int64_t seconds, std::size_t n, std::string_view more = "") {
  return "{\"_time\":" + std::to_string(kStart / kSecond + seconds) +
         ",\"n\":" + std::to_string(n) + std::string(more) + "}\n";
}

std::vector<std::uint32_t> newest_first(const EventBatch& batch) {
  const event::ColumnPtr time = *batch.find(event::kTime);
  std::vector<std::uint32_t> rows(batch.rows());
  for (std::uint32_t i = 0; i < rows.size(); ++i) rows[i] = i;
  std::sort(rows.begin(), rows.end(), [&](std::uint32_t a, std::uint32_t b) {
    const auto x = time->view(a).as_int();
    const auto y = time->view(b).as_int();
    return x != y ? x > y : a > b;
  });
  return rows;
}

// A store put together by hand: stretches of one partition's log, flushed or not.
class Stored {
 public:
  explicit Stored(std::size_t row_group_rows = 100) : row_group_rows_(row_group_rows) {
    state_.cluster_id = "test";
  }

  void flushed(const EventBatch& batch, const std::string& index = "main") {
    segment::StringSink sink;
    segment::SegmentWriter writer(sink, {.segment_id = "s",
                                         .index = index,
                                         .row_group_rows = row_group_rows_,
                                         .indexes_values = true});
    LYNXDB_CHECK(writer.add(batch.take(newest_first(batch))).has_value());
    const auto info = writer.finish(
        {{.partition = 0, .begin = end_, .end = end_ + batch.rows(), .rows = batch.rows()}});
    LYNXDB_CHECK(info.has_value());
    metadata::SegmentEntry entry;
    entry.id = state_.next_segment_id;
    state_.next_segment_id = metadata::SegmentId(entry.id.value() + 1);
    entry.object_key = "segment" + std::to_string(entry.id.value());
    entry.size_bytes = info->size_bytes;
    entry.rows = info->rows;
    entry.index = index;
    entry.time_min_ns = info->time_min_ns;
    entry.time_max_ns = info->time_max_ns;
    state_.segments[entry.id] = std::make_shared<metadata::SegmentEntry>(entry);
    bytes_[entry.object_key] = sink.take();
    end_ += batch.rows();
  }

  void unflushed(const EventBatch& batch) {
    auto tail = std::make_shared<storage::TailBatch>();
    tail->base_offset = end_;
    tail->rows = batch.rows();
    tail->events = std::make_shared<EventBatch>(batch);
    const event::ColumnPtr time = *batch.find(event::kTime);
    tail->time_min_ns = std::numeric_limits<std::int64_t>::max();
    tail->time_max_ns = std::numeric_limits<std::int64_t>::min();
    for (std::size_t i = 0; i < batch.rows(); ++i) {
      tail->time_min_ns = std::min(tail->time_min_ns, time->view(i).as_int());
      tail->time_max_ns = std::max(tail->time_max_ns, time->view(i).as_int());
    }
    tail_.push_back(tail);
    end_ += batch.rows();
  }

  storage::RetentionBorder border{std::numeric_limits<std::int64_t>::min(), {}};

  storage::ReadView view() const {
    return {std::make_shared<metadata::State>(state_), {}, tail_, border, nullptr};
  }

  SegmentOpener& opener() { return opener_; }
  // Its texts, not its footer.
  void damage(const std::string& object_key) { bytes_.at(object_key)[30] ^= 1; }
  // So that it cannot be opened; the second time puts it back.
  void damage_end(const std::string& object_key) { bytes_.at(object_key).back() ^= 1; }

 private:
  const std::size_t row_group_rows_;
  metadata::State state_;
  std::map<std::string, std::string> bytes_;
  std::vector<storage::TailBatchPtr> tail_;
  metadata::Offset end_ = 0;
  SegmentOpener opener_{
      [this](const metadata::SegmentEntry& entry) -> Result<std::shared_ptr<segment::ByteSource>> {
        return std::shared_ptr<segment::ByteSource>(
            std::make_shared<segment::MemoryByteSource>(bytes_.at(entry.object_key)));
      }};
};

struct Answer {
  std::vector<std::string> rows;
  std::vector<std::string> hints;
};

// Rows as the query prints them: values of all fields in print order.
Answer ask(const std::string& text, query::OpenSource open) {
  auto parsed = spl2::parse(text);
  auto* query = std::get_if<spl2::Query>(&parsed);
  LYNXDB_CHECK(query != nullptr);
  query::QueryOptions options;
  options.threads = 2;
  options.now_ns = kStart;
  options.newest_first = true;
  auto running =
      query::start(std::make_shared<spl2::Query>(std::move(*query)), options, std::move(open));
  LYNXDB_CHECK(running.has_value());
  Answer answer;
  while (true) {
    auto batch = (*running)->next();
    EXPECT_TRUE(batch.has_value()) << batch.error().message;
    if (!batch || !*batch) break;
    const EventBatch& rows = **batch;
    for (std::size_t row = 0; row < rows.rows(); ++row) {
      std::string printed;
      for (const std::size_t field : event::print_order(rows)) {
        const event::ValueView value = rows.fields()[field].column->view(row);
        if (value.is_null()) continue;
        printed += rows.fields()[field].name + "=" + event::text(value) + " ";
      }
      answer.rows.push_back(printed);
    }
  }
  answer.hints = (*running)->hints();
  return answer;
}

Answer ask(Stored& stored, const std::string& text, event::ScanCounters& counters) {
  return ask(text, [&](const auto& names, const auto& request, query::Execution& execution) {
    return open_store_source(stored.view(), stored.opener(), names, request, execution, counters);
  });
}

std::vector<std::string> rows_of(Stored& stored, const std::string& text) {
  event::ScanCounters counters;
  return ask(stored, text, counters).rows;
}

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
  const std::string long_path = "/" + std::string(40, 'p');
  std::string lines;
  for (std::size_t i = 0; i < 1000; ++i) {
    const std::size_t k = (i + 450) % 1000;
    std::string more =
        fmt::format(R"(,"ms":{}.5,"path":"/{:03}{}","tied":"{}{:03}","digits":"{}","a":{{"b":{}}})",
                    k, k, long_path, long_path, k, k, k);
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
  EXPECT_EQ(read("| stats min(ms), max(a.b)"), 1U);
  EXPECT_EQ(read("| stats min(path), max(path)"), 1U);
  EXPECT_EQ(read("| stats max(rare)"), 1U);
  EXPECT_EQ(read("| stats max(two)"), 2U);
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

TEST_F(StoreShortcuts, AnIdIsLookedForInFewRows) {
  event::ScanCounters counters;
  const Answer answer = ask(stored_, "id=" + id_of(900) + " | stats count", counters);
  EXPECT_THAT(answer.rows, ElementsAre("count=1 "));
  EXPECT_THAT(answer.hints, ElementsAre());
  EXPECT_LT(counters.rows_read, 1000U);
}

}  // namespace
}  // namespace lynxdb::scan
