#include "services/catalog/kinds/view.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/metadata/local_metadata.h"
#include "consensus/metadata/views.h"
#include "platform/config/server_config.h"
#include "platform/io/fault_file.h"
#include "services/catalog/edit.h"
#include "services/catalog/kinds/dashboard.h"
#include "services/catalog/kinds/index.h"

namespace lynxdb::catalog {
namespace {

struct ViewKind : ::testing::Test {
  ViewKind() {
    store->propose(metadata::CreateCluster{"test"}).value();
    store->propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}).value();
  }

  static Definition view(const std::string& name, const std::string& rest = "stats count") {
    return {&kViewKind, name, "view: " + name + "\nquery: " + rest};
  }
  std::string refusal(const Edit& request) const {
    const auto plan = edit(*store, [] { return Result<>(); }, request, settings, 1);
    return plan ? "" : plan.error().message;
  }
  std::vector<metadata::View> stored() const {
    return stored_views(store->state()->records).value();
  }

  io::FaultFileSystem disk;
  config::ServerConfig settings;
  std::unique_ptr<metadata::LocalMetadata> store = *metadata::LocalMetadata::open(disk, {"meta"});
};

TEST_F(ViewKind, TakesOtherSpellingsOfBooleansAsDashboardsDo) {
  const Definition shared = view("mv_a", "stats count\nshared: True\npaused: NO");
  const std::string text = "dashboard: d\npanels:\n- query: stats count\n  sparkline: on";
  const Definition board{&kDashboardKind, "d", text};
  ASSERT_EQ(refusal({.puts = {shared, board}}), "");
  EXPECT_TRUE(stored().at(0).is_shared);
  EXPECT_EQ(stored().at(0).paused_ns, 0);
  EXPECT_TRUE(read_dashboard(text).value().panels.at(0).sparkline);
  EXPECT_THAT(refusal({.puts = {view("mv_a", "stats count\nshared: maybe")}}),
              ::testing::HasSubstr("invalid shared 'maybe'"));
}

TEST_F(ViewKind, TakesComputedFieldsAndToseconds) {
  EXPECT_EQ(refusal({.puts = {view("mv_a", "_error=true | stats avg(toseconds(took))")}}), "");
}

TEST_F(ViewKind, NeverHidesAnImmutableIndex) {
  const Definition all{&kIndexKind, "*", "index: '*'\nretention: 0\nimmutable: true"};
  EXPECT_EQ(refusal({.puts = {all, view("pay")}}), "view 'pay' would hide the index");
  ASSERT_EQ(refusal({.puts = {view("pay"), view("mv_a")}}), "");
  EXPECT_EQ(refusal({.puts = {all}}), "view 'pay' would hide the index");
  ASSERT_EQ(refusal({.puts = {all}, .deletes = {view("pay")}}), "");
  EXPECT_EQ(refusal({.puts = {view("pay")}}), "'pay' is the name of an index");
  EXPECT_EQ(refusal({.puts = {view("mv_b")}}), "");
}

TEST_F(ViewKind, AllowsAHundredViews) {
  Edit hundred;
  for (int i = 0; i < 100; ++i) hundred.puts.push_back(view("mv_" + std::to_string(i)));
  EXPECT_EQ(refusal(hundred), "");
  EXPECT_EQ(refusal({.puts = {view("mv_more")}}), "there can be at most 100 views");
  EXPECT_EQ(refusal({.puts = {view("mv_more")}, .deletes = {view("mv_0")}}), "");
  EXPECT_EQ(stored().size(), 100U);
}

TEST_F(ViewKind, AForcedChangeWithNothingToRebuildLeavesNoConsent) {
  ASSERT_EQ(refusal({.puts = {view("mv_a")}}), "");
  ASSERT_EQ(refusal({.puts = {view("mv_a", "stats sum(n)\ndrop_history: true")}}), "");
  EXPECT_FALSE(stored().front().may_drop_history);
}

struct ViewGrace : ViewKind {
  ViewGrace() { settings.storage.deletion_grace = std::chrono::hours(1); }

  Plan apply(const Edit& request) {
    return edit(*store, [] { return Result<>(); }, request, settings, ++now_ns).value();
  }
  metadata::View live(const std::string& name = "mv_a") const {
    return decode_view(*store->state()->records.find(metadata::kViewStateKind, name)).value();
  }
  // Defines a view, and does the maintainer's work. `rows` identifies its history.
  void build(const Definition& definition, std::uint64_t rows) {
    apply({.puts = {definition}});
    metadata::View built = live(definition.name);
    built.current = built.newest();
    built.next.reset();
    built.may_drop_history = false;
    built.current.phase = metadata::ViewPhase::kReady;
    built.current.parts = {{.rows = rows}};
    change_records(*store, {put_view(built)}).value();
  }
  std::uint64_t rows() const { return live().current.parts.at(0).rows; }
  std::size_t retired() const { return retired_views(store->state()->records).size(); }

  std::int64_t now_ns = 1;
};

TEST_F(ViewGrace, OnlyAnUndropRevivesAndReachesEveryDroppedView) {
  for (const std::uint64_t history : {1U, 2U, 3U}) {
    apply({.puts = {view("mv_a")}});
    EXPECT_TRUE(live().current.parts.empty());
    build(view("mv_a"), history);
    apply({.deletes = {view("mv_a")}});
  }
  for (const std::uint64_t history : {3U, 2U, 1U, 3U}) {
    apply({.puts = {view("mv_a")}, .undrops = true});
    EXPECT_EQ(rows(), history);
    EXPECT_EQ(retired(), 2U);
  }
}

TEST_F(ViewGrace, AStackedViewComesBackAfterItsSource) {
  const Definition top = view("mv_a", "FROM mv_base | stats sum(count)");
  build(view("mv_base"), 1);
  build(top, 2);
  apply({.deletes = {top, view("mv_base")}});
  EXPECT_EQ(refusal({.puts = {top}, .undrops = true}), "view 'mv_a' was built on 'mv_base'");
  apply({.puts = {view("mv_base")}, .undrops = true});
  apply({.puts = {top}, .undrops = true});
  EXPECT_EQ(rows(), 2U);
}

TEST_F(ViewGrace, RaisingMaxGroupsPartWayStillKeepsTheFullHistory) {
  build(view("mv_a"), 50);
  build(view("mv_a", "stats count\nmax_groups: 5"), 6);
  build(view("mv_a", "stats count\nmax_groups: 20"), 21);
  EXPECT_FALSE(apply({.puts = {view("mv_a")}}).is_destructive);
  EXPECT_EQ(rows(), 50U);
  EXPECT_EQ(retired(), 0U);
}

TEST_F(ViewGrace, GoingBackUndoesForcedQueriesWhichThenNeedForceAgain) {
  build(view("mv_a"), 1);
  build(view("mv_a", "a=1 | stats count\ndrop_history: true"), 2);
  build(view("mv_a", "a=2 | stats count\ndrop_history: true"), 3);
  EXPECT_TRUE(apply({.puts = {view("mv_a")}}).is_destructive);
  EXPECT_EQ(rows(), 1U);
  EXPECT_THAT(refusal({.puts = {view("mv_a", "a=1 | stats count")}}),
              ::testing::HasSubstr("would lose history"));
}

TEST_F(ViewGrace, ConsentOutlastsOnlyAHarmlessChangeOfTheSource) {
  build(view("mv_base", "stats count by a"), 1);
  build(view("mv_a", "FROM mv_base | stats sum(count) by a"), 2);
  apply({.puts = {view("mv_a", "FROM mv_base | stats sum(count)\ndrop_history: true")}});
  ASSERT_TRUE(live().may_drop_history);
  apply({.puts = {view("mv_base", "stats count, max(n) by a")}});
  EXPECT_TRUE(live().may_drop_history);

  // The source itself has no history to lose.
  metadata::View source = live("mv_base");
  source.current.parts.clear();
  change_records(*store, {put_view(source)}).value();
  EXPECT_THAT(refusal({.puts = {view("mv_base", "n=1 | stats count by a")}}),
              ::testing::HasSubstr("would lose history of view 'mv_a'"));
}

TEST_F(ViewGrace, TheOldestHistoryMakesRoomWithAWarning) {
  for (std::uint64_t i = 0; i <= kViewsMax; ++i) {
    build(view("mv_a"), i);
    EXPECT_EQ(apply({.deletes = {view("mv_a")}}).warnings.size(), i / kViewsMax);
  }
  EXPECT_EQ(retired(), kViewsMax);
  EXPECT_EQ(retired_views(store->state()->records).front().current.parts.at(0).rows, 1U);
}

}  // namespace
}  // namespace lynxdb::catalog
