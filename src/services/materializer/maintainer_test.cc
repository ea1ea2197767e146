#include "services/materializer/maintainer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "consensus/metadata/index_drops.h"
#include "consensus/metadata/live_objects.h"
#include "data/event/attached_fields.h"
#include "query/execution/budget_error.h"
#include "query/execution/spill.h"
#include "query/scan/store_parts.h"
#include "query/scan/store_source.h"
#include "query/views/view_source.h"
#include "services/deletes/testing.h"
#include "services/materializer/event_scans.h"
#include "services/materializer/expiry_warning.h"
#include "services/materializer/skipped_events.h"
#include "services/materializer/view_reader.h"
#include "storage/segment/log_positions.h"

namespace lynxdb::materializer {
namespace {

using namespace std::chrono_literals;
using deletes::testing::kNow;
using deletes::testing::kSecond;
using Counts = std::map<std::pair<std::int64_t, std::string>, std::int64_t>;  // By hour and id.

constexpr std::int64_t kHour = 3600 * kSecond;
constexpr std::int64_t kFirstHour = ((kNow / kHour) - 100) * kHour;

struct StoredEvents : queries::QueryView {
  StoredEvents(storage::ReadView its_view, scan::SegmentOpener& its_opener)
      : view(std::move(its_view)), opener(its_opener) {}

  Result<query::SourcePtr> open(const std::vector<spl2::SourceName>& names,
                                const query::ScanRequest& request,
                                query::Execution& execution) override {
    return scan::open_store_source(view, opener, names, request, execution, scanned);
  }
  const event::ScanCounters& counters() const override { return scanned; }
  std::vector<std::string> indexes() const override { return scan::known_indexes(view); }
  const metadata::State* state() const override { return &view.state(); }
  query::LogPosition log_end() const override { return scan::log_end(view); }
  std::vector<query::SegmentSize> segments(const std::vector<spl2::SourceName>& /*names*/,
                                           const query::ScanRequest& /*request*/) const override {
    return {};
  }

  storage::ReadView view;
  scan::SegmentOpener& opener;
  event::ScanCounters scanned;
};

struct Maintaining : ::testing::Test, queries::EventReader {
  Maintaining() {
    node.commit(metadata::put_view({.name = "v",
                                    .groups_max = 100,
                                    .current = {.queries = {"| timechart span=1h count by id"}}}));
  }

  Result<std::shared_ptr<queries::QueryView>> view() override { return view_with({}); }
  Result<std::shared_ptr<queries::QueryView>> view_with(const queries::ViewOptions& how) override {
    if (before_scan) TRY(before_scan());
    storage::ReadView events = node.store->read_view();
    if (how.hidden != nullptr) events.hide(*how.hidden);
    if (how.border != nullptr) events.expire_at(*how.border);
    return std::shared_ptr<queries::QueryView>(
        std::make_shared<StoredEvents>(events, *node.segments));
  }

  Maintainer::Parts parts() {
    return {.metadata = *node.metadata,
            .objects = *node.objects,
            .segments = *node.segments,
            .clock = node.clock,
            .now = [this] { return retention::trust(node.clock.wall_ns()); },
            .events = event_scans(*this, {}),
            .log = [](base::Severity, std::string_view) {},
            .policy = [this] { return retention::fixed_policy(rules); },
            .sizes = {2000, 500},
            .store_interval = 0ms};
  }
  void settle() {
    for (int steps = 0; maintainer.step(); ++steps) ASSERT_LT(steps, 100);
  }
  metadata::View stored() { return stored_views(node.metadata->state()->records)->front(); }
  void change(const std::function<void(metadata::View&)>& edit) {
    metadata::View changed = stored();
    edit(changed);
    node.commit(put_view(changed));
  }
  void add(std::int64_t hour, const std::string& id) {
    node.append({id}, kFirstHour + (hour * kHour));
    ++model[{hour, id}];
  }
  void store_all() {
    node.store->flush_now().value();
    settle();
  }
  void lose_all_events() {
    metadata::DropSegments drop;
    const metadata::StatePtr state = node.metadata->state();
    for (const auto& [id, segment] : state->segments) drop.removed.push_back(id);
    node.metadata->propose(drop).value();
  }

  void set_dropped(bool is_dropped) {
    const metadata::StatePtr state = node.metadata->state();
    metadata::IndexDrops drops;
    if (is_dropped) drops.push_back({"main", state->segments.begin()->first.next(), INT64_MAX});
    node.commit(put_drops(*state, drops));
  }
  void set_period(std::chrono::hours period) {
    rules = {.all = period};
    node.store->set_retention(rules);
  }
  void lose_segment(std::ptrdiff_t position) {
    const metadata::StatePtr state = node.metadata->state();
    node.metadata
        ->propose(metadata::DropSegments{{std::next(state->segments.begin(), position)->first}})
        .value();
  }
  void rebuild(const std::string& query = "| timechart span=1h count by id") {
    change([&](auto& v) { v.rebuild({query}, 0); });
    settle();
    EXPECT_FALSE(stored().next);
  }
  void retire() {
    metadata::View retired = stored();
    const metadata::RecordChange removal = remove_view(retired);
    retired.name += ".1";
    retired.revision = 0;
    retired.retired = {.grace_ns = 2 * kHour};
    change_records(*node.metadata, {removal, put_view(retired)}).value();
    settle();
  }
  bool warns(std::chrono::hours period) {
    std::vector<base::Problem> problems;
    warn_of_expiry(*node.metadata->state(), {.all = period}, kNow, problems);
    return !problems.empty();
  }
  std::optional<views::TimeRange> missed() {
    return views::missed_range(stored(), *views::make_layout(stored().current.queries).value(),
                               kNow);
  }

  // One column of all rows, as sorted texts, or the error.
  std::vector<std::string> column(const std::string& name, const query::ScanRequest& request = {}) {
    const storage::ReadView events = node.store->read_view();
    const metadata::View current = stored();
    query::SpillSpace spill("", 0);
    query::Execution execution(std::size_t{1} << 30U, spill);
    const auto source = views::open_view_source(
        {events.state(), current, views::make_layout(current.serving().queries).value(),
         scan::log_end(events), node.clock.wall_ns(), *node.segments, event_scans(*this, {})},
        request, execution);
    if (!source) return {source.error().message};
    std::vector<std::string> texts;
    while (const auto rows = source.value()->next().value())
      for (std::size_t row = 0; row < rows->rows(); ++row)
        texts.push_back(event::text((*rows->find(name))->view(row)));
    std::ranges::sort(texts);
    return texts;
  }

  Counts read() {
    const storage::ReadView events = node.store->read_view();
    const metadata::View current = stored();
    query::SpillSpace spill("", 0);
    query::Execution execution(std::size_t{1} << 30U, spill);
    const auto source = open_pinned_view(
        *this, {},
        {events.state(), current, views::make_layout(current.serving().queries).value(),
         scan::log_end(events), node.clock.wall_ns(), *node.segments, event_scans(*this, {})},
        {}, execution);
    Counts counts;
    std::int64_t previous = INT64_MAX;
    while (const auto rows = source.value()->next().value()) {
      for (std::size_t row = 0; row < rows->rows(); ++row) {
        const std::int64_t hour = (views::bucket_times(*rows)[row] - kFirstHour) / kHour;
        EXPECT_LE(hour, std::exchange(previous, hour));
        const std::string id((*rows->find("id"))->view(row).as_string());
        EXPECT_TRUE(counts.insert({{hour, id}, (*rows->find("count"))->view(row).as_int()}).second);
      }
    }
    return counts;
  }

  deletes::testing::ErasingNode node;
  retention::Rules rules;
  std::function<Result<>()> before_scan;
  Maintainer maintainer{parts()};
  Counts model;
};

TEST_F(Maintaining, CountsLateEventsOnceAcrossManyParts) {
  std::mt19937 random(71);
  for (unsigned round = 1; round <= 40; ++round) {
    for (int i = 0; i < 6; ++i)
      add(static_cast<std::int64_t>(i < 4 ? round : random() % round),
          "k" + std::to_string(random() % 5));
    if (random() % 2 == 0) node.store->flush_now().value();
    if (round == 25) change([](auto& v) { v.rebuild(v.current.queries, 0); });
    if (round > 10) maintainer.step();
    ASSERT_EQ(read(), model) << round;
  }
  store_all();
  lose_all_events();
  EXPECT_EQ(read(), model);
  EXPECT_EQ(stored().current.number, 2U);
  EXPECT_GT(stored().current.parts.size(), 3U);
}

TEST_F(Maintaining, APauseBeforeTheBackfillHoldsBackLaterEvents) {
  add(1, "a");
  change([](auto& v) {
    v.paused_ns = kNow;
    v.paused_end = {1};
  });
  add(1, "b");
  store_all();
  EXPECT_EQ(read(), (Counts{{{1, "a"}, 1}}));
  change([](auto& v) { v.paused_ns = 0; });
  settle();
  EXPECT_EQ(read(), model);
}

TEST_F(Maintaining, TwoMaintainersCountNothingTwice) {
  settle();
  add(1, "a");
  bool has_raced = false;
  before_scan = [&] {
    if (!std::exchange(has_raced, true)) Maintainer(parts()).step();
    return Result<>();
  };
  store_all();
  EXPECT_TRUE(has_raced);
  EXPECT_EQ(read(), model);
}

TEST_F(Maintaining, ALastingFailureIsRecordedAndReleasesExpiry) {
  settle();
  add(1, "a");
  before_scan = [] { return Result<>(Error{ErrorCode::kIo, "bad disk"}); };
  store_all();
  const metadata::SegmentEntry segment = *node.metadata->state()->segments.begin()->second;
  EXPECT_TRUE(is_awaited({stored()}, segment));
  node.pass(61s);
  settle();
  EXPECT_EQ(stored().error, "bad disk");
  EXPECT_FALSE(is_awaited({stored()}, segment));
  before_scan = nullptr;
  node.pass(11s);
  settle();
  EXPECT_EQ(stored().error, "");
  EXPECT_EQ(stored().current.parts.size(), 1U);
}

TEST_F(Maintaining, AnErasureWaitsForTheViewAndLeavesNoCopy) {
  add(1, "hunter2");
  add(1, "a");
  store_all();
  lose_all_events();
  EXPECT_THAT(node.files_with(), ::testing::Contains(::testing::EndsWith(".lxv")));
  add(2, "hunter2");
  store_all();
  node.request_delete(node.filter_for("id=hunter2"));
  const Counts left{{{1, "a"}, 1}};
  EXPECT_EQ(read(), left);
  EXPECT_FALSE(node.run_until(metadata::DeletePhase::kPurging));
  settle();
  EXPECT_TRUE(node.run_until(metadata::DeletePhase::kDone));
  EXPECT_EQ(read(), left);
  EXPECT_THAT(node.files_with(), ::testing::IsEmpty());
  EXPECT_TRUE(stored().current.uncorrected.empty());
}

TEST_F(Maintaining, AnErasureRedactsWhatItCannotRecomputeAndKeepsTheCounts) {
  change([](auto& v) {
    v.current.queries = {"| timechart span=1h count, values(id) AS ids, mode(id), max(id) AS top"};
  });
  for (const char* id : {"hunter2", "hunter2", "bob"}) add(1, id);
  store_all();
  lose_all_events();
  node.request_delete(node.filter_for("id=hunter2"));
  node.step();
  settle();
  EXPECT_TRUE(node.run_until(metadata::DeletePhase::kDone));
  EXPECT_THAT(node.files_with(), ::testing::IsEmpty());
  EXPECT_THAT(column("count"), ::testing::ElementsAre("3"));
  EXPECT_THAT(column("top"), ::testing::ElementsAre("[deleted]"));
  EXPECT_THAT(column("ids").at(0), ::testing::ContainsRegex("deleted.*bob|bob.*deleted"));
}

TEST_F(Maintaining, AKeyIsRedactedUnlessOtherEventsStillHaveTheValue) {
  for (const char* id : {"ann refused", "bob refused"}) add(1, id);
  store_all();
  lose_all_events();
  for (const char* word : {"refused", "ann"}) {
    node.flush({"cy refused"}, kFirstHour + (2 * kHour));
    metadata::DeleteFilter filter = node.filter_for(word);
    filter.to_ns = kFirstHour + (2 * kHour);
    node.request_delete(filter, 1h, word);
    settle();
  }
  EXPECT_EQ(read(),
            (Counts{{{1, "[deleted]"}, 1}, {{1, "bob refused"}, 1}, {{2, "cy refused"}, 2}}));
}

TEST_F(Maintaining, AGroupWhoseEventsRemainIsRecomputedInAnIncompleteBucket) {
  node.flush({"expired"}, kFirstHour + kHour);
  node.flush({"ann", "bob"}, kFirstHour + kHour);
  settle();
  lose_segment(0);
  node.request_delete(node.filter_for("an"), 1h);
  settle();
  EXPECT_EQ(read(), (Counts{{{1, "bob"}, 1}, {{1, "expired"}, 1}}));
}

TEST_F(Maintaining, OverflowedBucketsAreReadFromTheEventsOrRefused) {
  change([](auto& v) { v.groups_max = 2; });
  for (const char* id : {"a", "a", "b", "c", "d"}) add(1, id);
  add(2, "a");
  EXPECT_EQ(read(), model);
  store_all();
  add(1, "d");
  EXPECT_EQ(read(), model);
  store_all();
  lose_all_events();
  EXPECT_THAT(column("id"), ::testing::ElementsAre(::testing::HasSubstr("events are gone")));
  query::ScanRequest later;
  later.from_ns = kFirstHour + (2 * kHour);
  EXPECT_THAT(column("id", later), ::testing::ElementsAre("a"));
  query::ScanRequest totals;
  totals.all_fields = false;
  totals.fields = {"count"};
  totals.sums_view_rows = true;
  EXPECT_THAT(column("count", totals), ::testing::ElementsAre("1", "1", "2", "3"));
}

struct Backfilling : Maintaining {
  // Lets an event expire between the start of the first backfill and its first scan.
  void expire_meanwhile(const std::string& error) {
    set_period(200h);
    node.flush({"a"}, kFirstHour + kHour);
    change([](auto& v) { v.current.started_ns = kNow; });
    ASSERT_TRUE(maintainer.step());
    ASSERT_EQ(stored().current.phase, metadata::ViewPhase::kBackfilling);
    change([&](auto& v) { v.error = error; });
    node.pass(200h);
    node.store->maintain_now().value();
    settle();
  }
};

TEST_F(Backfilling, CountsWhatExpiresMeanwhile) {
  expire_meanwhile("");
  EXPECT_EQ(read(), (Counts{{{1, "a"}, 1}}));
  EXPECT_FALSE(missed());
}

TEST_F(Backfilling, ReportsWhatExpiresWhileItFails) {
  expire_meanwhile("bad disk");
  EXPECT_EQ(read(), Counts());
  EXPECT_TRUE(missed());
}

TEST_F(Maintaining, AnErasureDoesNotWaitForBucketsThatAreTooCostlyToRecount) {
  for (const std::int64_t hour : {1, 2})
    for (const char* id : {"a", "b"}) add(hour, id);
  store_all();
  before_scan = []() -> Result<> { return query::costly_search(1, 1); };
  node.request_delete(node.filter_for("id=a"));
  EXPECT_FALSE(node.run_until(metadata::DeletePhase::kPurging));
  settle();
  EXPECT_TRUE(node.run_until(metadata::DeletePhase::kDone));
  before_scan = {};
  EXPECT_EQ(read(), (Counts{{{1, "b"}, 1}, {{2, "b"}, 1}}));
}

TEST_F(Maintaining, AnErasureDoesNotWaitForAFailingBackfill) {
  add(1, "a");
  add(1, "b");
  before_scan = []() -> Result<> { return query::costly_search(1, 1); };
  store_all();
  ASSERT_THAT(stored().error, ::testing::HasSubstr("too complex"));
  node.request_delete(node.filter_for("id=a"));
  EXPECT_FALSE(node.run_until(metadata::DeletePhase::kPurging));
  node.pass(11s);
  settle();
  EXPECT_TRUE(node.run_until(metadata::DeletePhase::kDone));
  before_scan = {};
  node.pass(11s);
  settle();
  EXPECT_EQ(stored().error, "");
  EXPECT_EQ(read(), (Counts{{{1, "b"}, 1}}));
}

TEST_F(Maintaining, ADeleteByKeysKeepsTheEventsThatArrivedAfterIt) {
  add(1, "a");
  add(1, "b");
  store_all();
  lose_all_events();
  node.request_delete(node.filter_for("id=a"), 1h);
  add(1, "a");
  store_all();
  change([](auto& v) { v.rebuild(v.current.queries, 0); });
  settle();
  EXPECT_EQ(read(), (Counts{{{1, "a"}, 1}, {{1, "b"}, 1}}));
}

TEST_F(Maintaining, AnUndoRestoresOnlyItsOwnEventsEvenIfTheyAreGone) {
  for (const char* id : {"aa", "bb", "cc"}) add(1, id);
  store_all();
  node.request_delete(node.filter_for("aa"), 1h, "undone");
  node.request_delete(node.filter_for("bb"));
  node.step();
  settle();
  EXPECT_TRUE(node.run_until(metadata::DeletePhase::kDone));
  EXPECT_EQ(read(), (Counts{{{1, "cc"}, 1}}));
  lose_all_events();
  metadata::Delete entry = node.entry("undone");
  entry.is_undone = true;
  entry.forget_filter();
  node.commit(put_delete(entry));
  model.erase({1, "bb"});
  EXPECT_EQ(read(), model);
  settle();
  EXPECT_EQ(read(), model);
}

TEST_F(Maintaining, TheOldVersionServesUntilTheLossOfHistoryIsAccepted) {
  add(1, "a");
  store_all();
  lose_all_events();
  change([](auto& v) { v.rebuild({"id=b | timechart span=1h count by id"}, 0); });
  add(2, "b");
  store_all();
  EXPECT_THAT(stored().error, ::testing::HasSubstr("would lose history"));
  EXPECT_EQ(read(), model);
  change([](auto& v) { v.may_drop_history = true; });
  settle();
  EXPECT_EQ(read(), (Counts{{{2, "b"}, 1}}));
  EXPECT_FALSE(stored().may_drop_history);
}

TEST_F(Maintaining, AViewThatWaitsForAFailingSourceSaysSoAndHoldsNoSegments) {
  add(1, "a");
  store_all();
  const metadata::SegmentEntry counted = *node.metadata->state()->segments.begin()->second;
  lose_all_events();
  change([](auto& v) { v.rebuild({"id=b | timechart span=1h count by id"}, 0); });
  settle();
  const metadata::View child{
      .name = "w",
      .source_view = "v",
      .groups_max = 100,
      .current = {.queries = {stored().newest().queries[0], "FROM v | stats sum(count)"}}};
  node.commit(put_view(child));
  EXPECT_FALSE(is_awaited({child}, counted));
  settle();
  node.pass(61s);
  settle();
  EXPECT_THAT(stored_views(node.metadata->state()->records)->back().error,
              ::testing::HasSubstr("'v' is failing"));
}

TEST_F(Maintaining, ANewVersionInheritsWhatExpiredWhileItWasFailing) {
  change([](auto& v) { v.current.queries = {"| timechart span=30m count by id"}; });
  add(1, "a");
  store_all();
  lose_all_events();
  change([](auto& v) { v.rebuild({"| timechart span=1h count by id"}, 0); });
  add(2, "b");
  store_all();
  ASSERT_THAT(stored().error, ::testing::HasSubstr("would lose history"));
  lose_all_events();
  change([](auto& v) { v.may_drop_history = true; });
  settle();
  EXPECT_EQ(stored().current.number, 2U);
  EXPECT_EQ(read(), model);
}

TEST_F(Maintaining, ADeleteByANewKeyKeepsAndReportsTheBucketsWithoutIt) {
  change([](auto& v) { v.current.queries = {"| timechart span=1h count"}; });
  add(1, "a");
  add(1, "b");
  store_all();
  lose_all_events();
  change([](auto& v) { v.rebuild({"| timechart span=1h count by id"}, 0); });
  settle();
  node.request_delete(node.filter_for("NOT id=a"), 1h);
  settle();
  const metadata::ViewVersion version = stored().serving();
  ASSERT_EQ(version.parts.size(), 1U);
  EXPECT_EQ(version.parts[0].events, 2U);
  EXPECT_EQ(version.uncorrected.size(), 1U);
}

TEST_F(Maintaining, ARebuildReplacesAMissingPartOnlyWhenForced) {
  add(1, "a");
  store_all();
  node.objects->remove(std::vector{stored().current.parts.front().object_key}).value();
  change([](auto& v) { v.rebuild(v.current.queries, 0); });
  settle();
  node.pass(61s);
  settle();
  EXPECT_THAT(stored().error, ::testing::HasSubstr("--force"));
  change([](auto& v) { v.may_drop_history = true; });
  settle();
  EXPECT_EQ(read(), model);
}

TEST_F(Maintaining, ConsentToLongerBucketsDoesNotGiveUpAMissingPart) {
  change([](auto& v) { v.current.queries = {"| timechart span=30m count by id"}; });
  add(1, "a");
  store_all();
  lose_all_events();
  node.objects->remove(std::vector{stored().current.parts.front().object_key}).value();
  change([](auto& v) {
    v.rebuild({"| timechart span=1h count by id"}, 0);
    v.may_drop_history = true;
  });
  settle();
  node.pass(61s);
  settle();
  EXPECT_THAT(stored().error, ::testing::HasSubstr("verify --repair"));
  EXPECT_EQ(stored().current.number, 1U);
}

TEST_F(Maintaining, ExpiredBucketsAreHiddenAtOnceAndDeletedAfterTheGracePeriod) {
  add(1, "a");
  add(99, "a");
  store_all();
  change([](auto& v) {
    v.retention_ns = 10 * kHour;
    v.keep_until_ns = kNow + kHour;
  });
  settle();
  EXPECT_EQ(read(), (Counts{{{99, "a"}, 1}}));
  EXPECT_EQ(stored().current.parts.front().first_bucket_ns, kFirstHour + kHour);
  node.pass(2h);
  settle();
  EXPECT_EQ(stored().current.parts.front().first_bucket_ns, kFirstHour + (99 * kHour));
}

TEST_F(Maintaining, APausedViewWarnsBeforeEventsExpireAndRemembersTheirHours) {
  add(1, "counted");
  store_all();
  change([](auto& v) {
    v.paused_ns = kNow;
    v.paused_end = {1};
  });
  node.flush({"unread"}, kFirstHour, "other");
  add(50, "lost");
  store_all();
  EXPECT_FALSE(warns(80h));
  EXPECT_TRUE(warns(70h));
  node.store->set_retention({.all = 70h});
  node.store->maintain_now().value();
  EXPECT_FALSE(missed());
  node.store->set_retention({.all = 10h});
  node.store->maintain_now().value();
  EXPECT_EQ(node.metadata->state()->segments.size(), 0U);
  EXPECT_TRUE(warns(10h));
  change([](auto& v) { v.paused_ns = 0; });
  settle();
  EXPECT_FALSE(warns(10h));
  ASSERT_TRUE(missed());
  EXPECT_EQ(missed()->from_ns, kFirstHour + (50 * kHour));
  EXPECT_EQ(missed()->to_ns, kFirstHour + (51 * kHour));
  change([](auto& v) { v.retention_ns = 40 * kHour; });
  EXPECT_FALSE(missed());
}

TEST_F(Maintaining, TheGapsOfAFailingViewAreBounded) {
  change([](metadata::View& v) {
    v.error = "bad disk";
    metadata::SegmentEntry segment;
    for (int i = 0; i < 100; ++i) {
      segment.index = std::to_string(i);
      v.add_gap(segment);
    }
  });
  node.flush({"lost"}, kFirstHour);
  node.store->set_retention({.all = 10h});
  node.store->maintain_now().value();
  EXPECT_EQ(stored().gaps.size(), metadata::kViewGapsMax + 1);
  EXPECT_EQ(missed().value().to_ns, kFirstHour + kHour);
}

TEST_F(Maintaining, AQueryHasTheEventsThatAreStoredAndExpireWhileItRuns) {
  settle();
  add(1, "a");
  bool has_raced = false;
  before_scan = [&] {
    if (!std::exchange(has_raced, true)) {
      store_all();
      lose_all_events();
    }
    return Result<>();
  };
  EXPECT_EQ(read(), model);
  EXPECT_TRUE(has_raced);
}

TEST_F(Maintaining, RestoredEventsDoNotStandInForThoseOfAnotherGroup) {
  node.flush({"restored"}, kFirstHour + kHour);
  set_dropped(true);
  add(1, "expired");
  store_all();
  const metadata::SegmentId second = node.metadata->state()->segments.begin()->first.next();
  node.metadata->propose(metadata::DropSegments{{second}}).value();
  set_dropped(false);
  change([](auto& v) { v.rebuild(v.current.queries, 0); });
  settle();
  EXPECT_EQ(stored().current.number, 2U);
  EXPECT_EQ(read(), model);
}

TEST_F(Maintaining, AQueryThatIsOvertakenByAReplacementIsCompleteOrFails) {
  add(1, "a");
  store_all();
  add(1, "a");
  const storage::ReadView planned = node.store->read_view();
  const metadata::View old = stored();
  const auto count = [&]() -> Result<std::int64_t> {
    query::SpillSpace spill("", 0);
    query::Execution execution(std::size_t{1} << 30U, spill);
    const query::SourcePtr source = TRY(open_pinned_view(
        *this, {},
        {planned.state(), old, views::make_layout(old.current.queries).value(),
         scan::log_end(planned), node.clock.wall_ns(), *node.segments, event_scans(*this, {})},
        {}, execution));
    std::int64_t sum = 0;
    while (const auto rows = source->next().value())
      for (std::size_t row = 0; row < rows->rows(); ++row)
        sum += (*rows->find("count"))->view(row).as_int();
    return sum;
  };
  store_all();
  rebuild("| timechart span=1h count");
  EXPECT_EQ(count().value(), 2);
  lose_segment(1);
  const Result<std::int64_t> late = count();
  ASSERT_FALSE(late.has_value());
  EXPECT_EQ(late.error().code, ErrorCode::kUnavailable);
}

TEST_F(Maintaining, AnUndropBetweenTheScansOfARecountRepeatsIt) {
  add(1, "a");
  store_all();
  set_dropped(true);
  change([](auto& v) { v.rebuild(v.current.queries, 0); });
  int scans = 0;
  before_scan = [&] {
    if (++scans == 2) set_dropped(false);
    return Result<>();
  };
  settle();
  node.pass(2s);
  settle();
  EXPECT_EQ(stored().current.number, 2U);
  EXPECT_EQ(read(), model);
}

TEST_F(Maintaining, ADeleteByANewKeyReportsABucketWhereOnlyLateEventsHaveIt) {
  change([](auto& v) { v.current.queries = {"| timechart span=1h count"}; });
  add(1, "a");
  store_all();
  lose_all_events();
  change([](auto& v) { v.rebuild({"| timechart span=1h count by id"}, 0); });
  settle();
  add(1, "a");
  store_all();
  node.request_delete(node.filter_for("id=a"), 1h);
  settle();
  EXPECT_EQ(stored().serving().parts.at(0).events, 1U);
  EXPECT_EQ(stored().serving().uncorrected.size(), 1U);
}

TEST_F(Maintaining, UndroppedEventsDoNotStandInForLostOnesOfTheSameGroup) {
  node.flush({"a", "a"}, kFirstHour + kHour);
  set_dropped(true);
  add(1, "a");
  store_all();
  lose_segment(1);
  set_dropped(false);
  for (int round = 0; round < 2; ++round) {
    rebuild();
    EXPECT_EQ(read(), model);
  }
  node.request_delete(node.filter_for("word"), 1h);
  settle();
  EXPECT_EQ(read(), model);
  EXPECT_EQ(stored().serving().uncorrected.size(), 1U);
}

TEST_F(Maintaining, ABackfillAddsUndroppedEventsWhereNoneIsLost) {
  add(1, "a");
  node.store->flush_now().value();
  set_dropped(true);
  add(1, "a");
  store_all();
  EXPECT_EQ(read(), (Counts{{{1, "a"}, 1}}));
  set_dropped(false);
  rebuild();
  EXPECT_EQ(read(), model);
  EXPECT_TRUE(stored().current.skipped.empty());
}

TEST_F(Maintaining, EventsThatWereCountedBeforeTheirDropAreNotSkipped) {
  add(1, "a");
  store_all();
  set_dropped(true);
  rebuild();
  EXPECT_TRUE(stored().current.skipped.empty());
}

TEST_F(Maintaining, EventsThatALongerRetentionShowsDoNotStandInEither) {
  node.flush({"a", "a"}, kFirstHour + kHour);
  rules = {.all = 10h};
  settle();
  rules = {};
  add(1, "a");
  store_all();
  lose_segment(1);
  rebuild();
  EXPECT_EQ(read(), model);
  lose_all_events();
  settle();
  EXPECT_TRUE(stored().current.skipped.empty());
}

TEST_F(Maintaining, BothScansOfARecountHaveTheSameRetention) {
  add(1, "a");
  store_all();
  set_period(10h);
  int scans = 0;
  before_scan = [&] {
    if (++scans == 2) set_period(1000h);
    return Result<>();
  };
  rebuild();
  EXPECT_EQ(read(), model);
}

TEST_F(Maintaining, ANewKeyWithListsDoesNotMakeUpForLostEvents) {
  change([](auto& v) { v.current.queries = {"| timechart span=1h count"}; });
  node.flush({"a"}, kFirstHour);
  node.flush({"b,c,d"}, kFirstHour);
  settle();
  lose_segment(0);
  for (int round = 0; round < 2; ++round) {
    rebuild(R"(| stats count by split(id, ",") AS part, time_bucket(_time, "1h"))");
    EXPECT_EQ(stored().current.parts.at(0).events, 2U);
  }
}

TEST(SkippedEvents, FurtherIndexesShareAnEntry) {
  Skipped all;
  for (std::int64_t i = 0; i < 100; ++i)
    add_skipped({std::to_string(i), false, i, i + 1, {7}}, {}, all);
  ASSERT_EQ(all.size(), kSkippedMax + 1);
  EXPECT_EQ(all.back(), (metadata::SkippedEvents{"", false, 64, 100, {7}}));
}

TEST_F(Maintaining, ARetiredViewKeepsCountingUntilItsGracePeriodEnds) {
  add(1, "a");
  store_all();
  retire();
  add(1, "a");
  node.pass(119min);
  store_all();
  EXPECT_EQ(record_objects(*node.metadata->state()).objects.at(0)->rows, 2U);
  node.pass(2min);
  settle();
  EXPECT_TRUE(view_records(node.metadata->state()->records).empty());
}

TEST_F(Maintaining, AnErasureReachesARetiredView) {
  add(1, "hunter2");
  add(1, "a");
  store_all();
  lose_all_events();
  retire();
  node.request_delete(node.filter_for("id=hunter2"));
  EXPECT_FALSE(node.run_until(metadata::DeletePhase::kPurging));
  settle();
  EXPECT_TRUE(node.run_until(metadata::DeletePhase::kDone));
  EXPECT_THAT(node.files_with(), ::testing::IsEmpty());
  EXPECT_EQ(stored().current.parts.at(0).events, 1U);
}

TEST_F(Maintaining, AcceptingTheLossOfAPartGivesUpARetiredView) {
  add(1, "a");
  store_all();
  retire();
  const metadata::StatePtr state = node.metadata->state();
  EXPECT_TRUE(
      view_records(without_objects(*state, record_objects(*state).objects)->records).empty());
}

TEST_F(Maintaining, AKeyThatLooksLikeTheOverflowIsAnOrdinaryGroup) {
  for (const char* id : {"(overflow)", "(overflow)\x01", "a"}) add(1, id);
  store_all();
  lose_all_events();
  rebuild("| timechart span=1h count, dc(id) by id");
  EXPECT_EQ(read(), model);
  EXPECT_EQ(stored().current.parts.at(0).overflow_events, 0U);
  node.request_delete(node.filter_for("id=\"(overflow)\""), 1h);
  settle();
  model.erase({1, "(overflow)"});
  EXPECT_EQ(read(), model);
  EXPECT_TRUE(stored().serving().uncorrected.empty());
}

}  // namespace
}  // namespace lynxdb::materializer
