// Summaries answer the questions that they are meant for, and every answer equals that over the
// same events before they were flushed.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <random>

#include "data/event/common_fields.h"
#include "platform/base/shortcuts.h"
#include "query/engine/logql/translate.h"
#include "query/engine/restricted_scan.h"
#include "query/expression/nodes/level.h"
#include "query/logql/stored/label_sources.h"
#include "query/logql/syntax/parser.h"
#include "query/scan/cached_source.h"
#include "query/scan/possible_copies.h"
#include "storage/segment/summary/label_kinds.h"
#include "stored_labels_testing.h"

namespace lynxdb::scan::stored_testing {
namespace {

// 100 minutes, with an event at each full one, and fields that have every type.
event::EventBatch mixed_events(std::int64_t first_second) {
  std::mt19937_64 random(static_cast<std::uint64_t>(first_second));
  const auto one_of = [&](std::initializer_list<const char*> texts) {
    return texts.begin()[random() % texts.size()];
  };
  std::string lines;
  for (std::int64_t i = 0; i < 2000; ++i) {
    std::string more =
        fmt::format(R"(,"pod":"p{0}","name":"n{1}","label":"l{1}")", random() % 3, i);
    more += one_of({R"(,"service":"a")", R"(,"service":"B")", R"(,"app":["x","y"])", ""});
    more += one_of(
        {R"(,"level":"ERROR")", R"(,"level":30)", R"(,"L":"warn","M":"hi")", R"(,"L":"warn")"});
    more += one_of({R"(,"status":200)", R"(,"status":"503")", R"(,"status":0.1)", ""});
    more += one_of({R"(,"log":"a \"b\"\n","stream":"stdout")", "", ""});
    lines += line(first_second + (3 * i), static_cast<std::size_t>(i), more);
  }
  return parse(lines, event::AttachedColumn::kNames);
}

class Summaries : public ::testing::Test {
 protected:
  void SetUp() override {
    set_mode(base::Shortcut::kSummaries, base::ShortcutMode::kForced);
    add(mixed_events(0));
    add(mixed_events(4500));
  }
  void TearDown() override { base::disable_shortcuts({}); }

  void add(const event::EventBatch& batch) {
    flushed_.flushed(batch, "main", 2);
    unflushed_.unflushed(batch);
  }

  Answer answer(Stored& stored, const std::string& text, event::ScanCounters& counters) const {
    const auto open = [&](const auto& /*names*/, query::ScanRequest request,
                          query::Execution& execution) {
      request.from_ns = std::max(request.from_ns, from_ns_);
      request.to_ns = std::min(request.to_ns, to_ns_);
      return query::open_restricted(grants_, request, kStart, [&](const query::ScanRequest& scan) {
        return open_cached_source(stored.view(), stored.opener(), {"main"}, scan, execution,
                                  counters, query::CacheUse::kOff);
      });
    };
    return ask(text, open);
  }

  // Returns the number of events that were read.
  std::uint64_t expect_summarized(const std::string& text, std::uint64_t segments = 2) {
    event::ScanCounters counters;
    event::ScanCounters unused;
    const std::vector<std::string> expected = answer(unflushed_, text, unused).rows;
    EXPECT_FALSE(expected.empty()) << text;
    EXPECT_EQ(answer(flushed_, text, counters).rows, expected) << text;
    EXPECT_EQ(counters.segments_summarized, segments) << text;
    return counters.rows_read;
  }

  std::string metric(std::string_view text, std::int64_t step_seconds = 300) {
    const auto series = query::logql_series_query(
        **logql::parse(text), {kStart, kStart + (9000 * kSecond), step_seconds * kSecond}, {});
    from_ns_ = series->from_ns;
    to_ns_ = series->to_ns;
    return series->text;
  }

  Stored flushed_{500};
  Stored unflushed_;
  std::vector<query::ScanGrant> grants_{{}};
  std::int64_t from_ns_ = INT64_MIN;
  std::int64_t to_ns_ = INT64_MAX;
};

TEST_F(Summaries, AnswerQuestionsAboutLabelsWithoutReadingEvents) {
  for (const char* text :
       {"| stats count by service, app, _level, index", "service=b NOT pod=p1 | stats count",
        "_error=true | stats count by _service", "_service=b | timechart span=5m count by _error",
        "| top app by pod", "| timechart count by pod", "* earliest=-1d | timechart count",
        "| rename pod AS p | fillnull value=x service | rare service by p",
        "| stats sum(status), avg(status), count(app), count(eval(status>300)), dc(pod) by service",
        "| stats min(pod), max(_level), values(app), range(status)",
        "| timechart span=7m count, per_minute(status) by _level",
        R"(| timechart span=1h tz="Asia/Kathmandu" count by pod)",
        R"(| stats count by time_bucket(_time, "5m") AS t)",
        "| eval t=_time, v=mvindex(_level, 0) | eval _time=t | timechart span=1m count by v",
        R"x(| bin _time span=5m | eval s=tostring(coalesce(service, `service.name`, _source, "")),
            bad=if(searchmatch("_level>=error OR (status>=500 status<600)"), 1, 0)
            | stats count, sum(bad) by s, _time)x"})
    EXPECT_EQ(expect_summarized(text), 0U) << text;
}

TEST_F(Summaries, LeaveOtherQuestionsToTheScan) {
  for (const char* text :
       {"| stats count by name", "| stats dc(label) by _level", "| stats count by M, _level",
        "| stats count by M, _error", "| stats dc(_message)", "ERROR | stats count",
        "| stats p50(status), stdev(status)", "| stats max(_time) by pod",
        "pod=p1 | timechart count", "| timechart span=90s count", "| eval t=_time | stats dc(t)",
        "| stats dc(_timestamp)", "| rename _time AS t | stats dc(t)",
        "| bin _time span=1h AS t | stats dc(_time) by t",
        R"(| where strftime(_time, "%S")="03" | stats count)", "| table pod | stats count by pod"})
    expect_summarized(text, 0);
}

TEST_F(Summaries, OnlyTheEdgesOfARangeAreScanned) {
  for (const std::int64_t shift : {-kSecond * 10, -1L, 0L, 1L, 2L, kSecond * 30}) {
    from_ns_ = kStart + (4800 * kSecond) + shift;
    to_ns_ = kStart + (5700 * kSecond) + shift;
    EXPECT_LE(expect_summarized("| timechart span=5m count by pod"), shift == 0 ? 0U : 80U)
        << shift;
  }
}

TEST_F(Summaries, ExpiredAndDeletedEventsDoNotCount) {
  flushed_.border.all_ns = unflushed_.border.all_ns = kStart + (100 * kSecond);
  expect_summarized("| stats count by pod");
  flushed_.border.deletes.push_back({.index = "main",
                                     .text = "| search n>=0",
                                     .to_ns = kStart + (200 * kSecond),
                                     .ends = {4000}});
  unflushed_.border.all_ns = kStart + (200 * kSecond);
  expect_summarized("| stats count by pod", 1);
}

TEST_F(Summaries, RolesSeeOnlyTheirOwn) {
  grants_ = {{"NOT pod=p1", {"service"}}};
  from_ns_ = kStart + (10 * kSecond);
  expect_summarized("| stats count by status");
  expect_summarized("| stats count by service", 0);
  event::ScanCounters counters;
  EXPECT_THAT(answer(flushed_, "status=200 | stats count by pod", counters).hints,
              ::testing::IsEmpty());
  grants_ = {{"name=n1*"}};
  expect_summarized("| stats count by status", 0);
}

TEST_F(Summaries, AnswerForTheRoleOfATenant) {
  using logql::stored_testing::stream_json;
  add(logql::stored_testing::pushed({stream_json(R"({"job":"j","tenant":"a"})", "mine"),
                                     stream_json(R"({"job":"j","tenant":"A"})", "other"),
                                     stream_json(R"({"job":"j"})", "tenant=a")}));
  grants_ = {{"tenant=a"}};
  event::ScanCounters counters;
  EXPECT_THAT(answer(flushed_, "| stats count by job", counters).rows,
              ::testing::ElementsAre(::testing::HasSubstr("count=1 ")));
  EXPECT_GT(counters.segments_summarized, 0U);
  EXPECT_EQ(counters.rows_read, 0U);
}

TEST_F(Summaries, AnswerLogqlWindowsOfWholeMinutes) {
  for (const char* text :
       {R"(sum by (detected_level) (count_over_time({pod=~"p[01]"} |= "" | drop __error__ [5m])))",
        R"(sum by (service_name) (bytes_over_time({pod="p0"} | detected_level="warn" [2m])))",
        R"(rate({service_name="a"}[7m] offset 1m))"})
    EXPECT_EQ(expect_summarized(metric(text)), 0U) << text;
  expect_summarized(metric(R"(rate({pod="p0"}[1m]))", 100), 0);
  expect_summarized(metric(R"(sum(bytes_rate({pod="p0"} | line_format "x" [5m])))"), 0);
}

TEST_F(Summaries, ListAndCountPushedStreams) {
  using logql::stored_testing::stream_json;
  add(logql::stored_testing::pushed(
      {stream_json(R"({"job":"j","k.x":"1","pod":"p0"})", R"({"a": 1,  "b":[ 2]})", R"({"m":"1"})"),
       stream_json(R"({"job":"j","source":"s"})", "line\r\n"),
       stream_json(R"({"job":"j","source":"s"})", "line\r\n"),
       stream_json(R"({"name":"j"})", R"({"log": "x", "stream": "stdout"})")}));
  for (const char* selector : {"{}", R"({service_name=~"j|a"})", R"({k_x="1"})"}) {
    for (const query::StreamGrouping& grouping :
         {query::StreamGrouping(), query::StreamGrouping{.counts_bytes = true},
          query::StreamGrouping{std::vector<std::string>{"pod"}, true, 600 * kSecond}}) {
      const auto text = query::logql_streams_text(*logql::parse_selector(selector, true), grouping,
                                                  {.tenants = std::vector<std::string>{""}});
      EXPECT_EQ(expect_summarized(*text, 3), 0U);
    }
  }
  expect_summarized(metric(R"(sum(count_over_time({service_name="j"}[1000d])))"), 3);
}

TEST_F(Summaries, ListStreamsWhoseLinesHaveTheParentOfALabelsName) {
  std::string lines;
  for (std::size_t i = 0; i < 2000; ++i)
    lines += line(1, i, fmt::format(R"(,"pod":"p0","deployment":"d{0}","k8s":"k{0}")", i));
  add(parse(lines, event::AttachedColumn::kNames));
  EXPECT_EQ(expect_summarized(*query::logql_streams_text({}, {}, {}), 3), 0U);
}

TEST(PossibleCopies, AreWhereOneStreamOfOneIndexIsInSeveralSegments) {
  const auto entries = [](const char* job, std::int64_t first, std::int64_t last) {
    return logql::stored_testing::pushed(
        {fmt::format(R"({{"stream":{{"job":"{}"}},"values":[["{}","a"],["{}","b"]]}})", job,
                     kStart + first, kStart + last)});
  };
  Stored stored;
  stored.flushed(entries("a", 0, 100));
  stored.flushed(entries("b", 10, 20));
  stored.flushed(entries("a", 30, 40), "other");
  stored.flushed(parse(line(0, 1), event::AttachedColumn::kNames));
  stored.flushed(entries("a", 90, 200));
  stored.flushed(entries("b", 300, 400));
  const storage::ReadView view = stored.view();
  std::vector<metadata::SegmentPtr> segments;
  for (const auto& [id, segment] : view.state().segments) segments.push_back(segment);
  const query::Cancellation cancellation;
  const auto found = find_possible_copies(segments, stored.opener(), cancellation);
  ASSERT_TRUE(found.has_value());
  EXPECT_TRUE(found->marked.empty());
  EXPECT_EQ(found->unchecked, (event::StreamTimes{{kStart + 90, kStart + 100}}));
}

TEST(SummaryLabels, TheFieldsOfLevelsServicesAndStreamsArePreferred) {
  using segment::summary::kind_of_label;
  using enum segment::summary::LabelKind;
  for (const std::string& field : query::level_fields())
    EXPECT_EQ(kind_of_label(field, {}), kLevel) << field;
  for (const std::string_view field : event::kServiceFields)
    EXPECT_EQ(kind_of_label(field, {}), kService) << field;
  for (const std::string_view field : logql::kResourceLabels)
    EXPECT_LE(kind_of_label(field, {}), kInstance) << field;
  for (const std::string& entry : logql::default_stream_labels())
    for (const std::string& field : logql::fields_of_setting(entry))
      EXPECT_LE(kind_of_label(field, {}), kInstance) << field;
}

}  // namespace
}  // namespace lynxdb::scan::stored_testing
