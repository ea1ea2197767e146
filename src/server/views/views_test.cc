// The states that tests/views/api_test.py cannot hold still on a real server.
#include <gmock/gmock.h>

#include "server/deletes/delete_views.h"
#include "server/views/view_changes.h"
#include "server/views/view_review.h"
#include "services/auth/caller.h"

namespace lynxdb::server {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr std::int64_t kViewSecondNs = 1'000'000'000;

metadata::View view_of_index(const std::string& index) {
  return {.name = "mv_" + index,
          .groups_max = 10,
          .current = {.queries = {"FROM " + index + " | stats count by user"},
                      .phase = metadata::ViewPhase::kReady}};
}

metadata::State state_with_views(const std::vector<metadata::View>& all) {
  metadata::State state;
  for (const metadata::View& view : all)
    state.records = state.records.with(std::vector{put_view(view)}).value();
  return state;
}

auth::Caller reader_of_web() {
  const auto key = std::make_shared<metadata::ApiKey>();
  key->scope = metadata::KeyScope::kQuery;
  key->indexes = {"web"};
  auth::Caller::Request origin;
  origin.key = key;
  return {origin, nullptr};
}

catalog::ViewDefinition defined_view(const ViewSettings& settings, const std::string& stored) {
  const std::string text = define_view(settings, stored).value().text;
  return catalog::read_view_definition(catalog::parse_document(text).value()).value();
}

TEST(ViewSettings, KeepTheUsersTextAsText) {
  const std::string query = "\"é\\\" # \\\\\"\nshared: true\n| stats count";
  const catalog::ViewDefinition view = defined_view({.name = "null", .query = query}, "");
  EXPECT_EQ(view.query, query);
  EXPECT_FALSE(view.is_shared);
  EXPECT_THAT(define_view({.name = "a\nshared: true", .query = query}, "").error().message,
              ::testing::StartsWith("invalid name"));
}

TEST(ViewSettings, ConsentToLosingHistoryCoversOneQuery) {
  const std::string stored = "view: a # mine\nquery: stats count\ndrop_history: true\n";
  EXPECT_EQ(define_view({.name = "a", .query = "stats count"}, stored).value().text, stored);
  EXPECT_TRUE(defined_view({.name = "a", .is_paused = true}, stored).may_drop_history);
  ViewSettings other{.name = "a", .query = "stats max(n)"};
  EXPECT_FALSE(defined_view(other, stored).may_drop_history);
  other.is_forced = true;
  EXPECT_TRUE(defined_view(other, stored).may_drop_history);
  EXPECT_FALSE(defined_view(other, "").may_drop_history);
}

TEST(ViewReport, HidesANextVersionThatTheCallerMayNotRead) {
  metadata::View view = view_of_index("web");
  view.rebuild({"FROM secret | stats count"}, 0);
  view.error = "secret is damaged";
  const metadata::State state = state_with_views({view});
  const auth::Caller reader = reader_of_web();
  EXPECT_THAT(report_view(state, &reader, "mv_web").value().json(0), Not(HasSubstr("secret")));
  EXPECT_THAT(report_view(state, nullptr, "mv_web").value().json(0),
              AllOf(HasSubstr(R"("status":"error","query":"FROM secret)"),
                    HasSubstr(R"("version":2,"serving_version":1)"), HasSubstr("is damaged")));
}

TEST(ViewReport, LagsFromThePause) {
  metadata::View view = view_of_index("web");
  view.paused_ns = 2 * kViewSecondNs;
  const ViewReport report = report_view(state_with_views({view}), nullptr, "mv_web").value();
  EXPECT_THAT(report.json(5 * kViewSecondNs), HasSubstr(R"("lag_ms":3000,)"));
  EXPECT_THAT(report.json(0), HasSubstr(R"("lag_ms":0,)"));
}

TEST(ViewReport, CountsTheEventsBeforeTheCursor) {
  metadata::SegmentEntry segment;  // One event each nanosecond.
  segment.rows = 100;
  segment.time_min_ns = -50;
  segment.time_max_ns = 49;
  for (const std::int64_t cursor :
       std::vector<std::int64_t>{INT64_MIN, -50, 7, 49, 50, INT64_MAX}) {
    std::uint64_t before = 0;
    for (std::int64_t ns = -50; ns < std::min<std::int64_t>(cursor, 50); ++ns) ++before;
    BackfillProgress progress;
    progress.add(segment, cursor);
    EXPECT_EQ(progress.processed, before) << cursor;
  }
  const ViewReport report{.view = {}, .layout = {}, .progress = {400, 100}, .shows_input = true};
  EXPECT_THAT(report.backfill_json(10 * kViewSecondNs),
              HasSubstr(R"("percent":25,"total":400,"processed":100,"rate":10,"eta_seconds":30)"));
}

TEST(ViewReview, ScalesTheSampleToADayAndToTheBackfill) {
  catalog::Plan plan;
  describe_view_sample({.name = "a"},
                       {.scanned_events = 1000,
                        .matched_events = 500,
                        .buckets = 2,
                        .rows = 20,
                        .bytes = 2048,
                        .bucket_ns = 3600 * kViewSecondNs,
                        .took_ns = 2 * kViewSecondNs,
                        .backfill_events = 30'000},
                       plan);
  EXPECT_THAT(plan.notes, ElementsAre(HasSubstr("240 rows and 24 KB"), HasSubstr("about 60 s")));
  EXPECT_TRUE(plan.warnings.empty());
}

TEST(DeleteViews, NameTheUncorrectedRangesOfReadableViews) {
  std::vector all = {view_of_index("web"), view_of_index("secret")};
  for (metadata::View& view : all)
    view.current.uncorrected = {{"d", 0, 60 * kViewSecondNs}, {"e", 0, 600 * kViewSecondNs}};
  all.push_back(view_of_index("corrected"));
  const auth::Caller reader = reader_of_web();
  std::string json;
  event::JsonWriter out(json);
  write_uncorrected_views(out, state_with_views(all).records, &reader, "d");
  EXPECT_THAT(json, AllOf(HasSubstr("mv_web"), HasSubstr(R"("to":"1970-01-01T00:01:00)"),
                          Not(HasSubstr("secret")), HasSubstr(R"("other_uncorrected_views":1)")));
}

TEST(DeleteViews, SayWhenAViewIsUnreadable) {
  metadata::RecordChange damaged = put_view(view_of_index("web"));
  damaged.record.body = "?";
  const metadata::Records records = metadata::Records().with({&damaged, 1}).value();
  std::string json;
  event::JsonWriter out(json);
  write_affected_views(out, records, nullptr, {});
  EXPECT_EQ(json, R"("views":null,"other_views":0)");
  EXPECT_TRUE(dependent_views(records, "mv_web").empty());
}

}  // namespace
}  // namespace lynxdb::server
