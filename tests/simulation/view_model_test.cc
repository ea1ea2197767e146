#include "tests/simulation/view_model.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::simulation {
namespace {

using namespace std::chrono_literals;
using ::testing::StartsWith;

// Event 0 is acknowledged at second 2, and expires after an hour.
class ViewModelTest : public ::testing::Test {
 protected:
  ViewModelTest() {
    model_.set_retention("main", 1h);
    model_.add({.index = "main", .key = 7, .time_ns = kStartWallNs, .sent_at = 1s});
    model_.acknowledge(0, 1s, 2s, 0b011);
  }

  std::string judge(const ViewModel& view, Time at, std::vector<EventId> events,
                    ViewStatus status = {}) const {
    return view.judge(model_, {{at, at, at, std::move(events)}, std::move(status)}).violation;
  }

  Model model_{1min};
  ViewModel view_{ViewModel::Options()};
};

TEST_F(ViewModelTest, AnEventIsCountedOnceEvenWhenItIsGone) {
  view_.observe({}, 3s);
  EXPECT_EQ(judge(view_, 2h, {0}), "");
  EXPECT_THAT(judge(view_, 2h, {}), StartsWith("missing"));
  EXPECT_THAT(judge(view_, 2h, {0, 0}), StartsWith("read twice"));
  model_.drops().push_back({"main", 4s, 5s});
  EXPECT_EQ(model_.judge({6s, 6s, 6s, {}}).violation, "");
  EXPECT_THAT(judge(view_, 6s, {}), StartsWith("missing"));
}

TEST_F(ViewModelTest, ABackfillMayMissAnExpiredEventButNotLoseItLater) {
  view_.observe({}, 2h);
  EXPECT_EQ(judge(view_, 4h, {}), "");
  view_.note_read({{3h, 3h, 3h, {0}}});
  EXPECT_THAT(judge(view_, 4h, {}), StartsWith("missing"));
}

TEST_F(ViewModelTest, AViewInheritsTheHistoryOfItsSource) {
  view_.observe({}, 3s);
  ViewModel child({.source = &view_});
  EXPECT_EQ(judge(child, 2h, {}, {.is_built = false}), "");
  child.observe({}, 3h);
  EXPECT_THAT(judge(child, 4h, {}), StartsWith("missing"));
}

TEST_F(ViewModelTest, AViewInheritsOnlyWhatItsSourceHadCountedByThen) {
  view_.observe({}, 2h);
  ViewModel earlier({.source = &view_});
  ViewModel later({.source = &view_});
  earlier.observe({}, 3h);
  view_.note_read({{4h, 4h, 4h, {}}});
  view_.note_read({{5h, 5h, 5h, {0}}});
  later.observe({}, 6h);
  EXPECT_EQ(judge(earlier, 7h, {}), "");
  EXPECT_THAT(judge(later, 7h, {}), StartsWith("missing"));
}

TEST_F(ViewModelTest, AViewInheritsWhatItsSourceHadCountedButDidNotShow) {
  view_.observe({}, 3s);
  ViewModel child({.source = &view_});
  child.observe({}, 3h);
  view_.note_read({{4h, 4h, 4h, {}}});
  view_.note_read({{5h, 5h, 5h, {0}}});
  EXPECT_THAT(judge(child, 7h, {}), StartsWith("missing"));
}

TEST_F(ViewModelTest, AResumedViewCatchesUpWithWhatRemains) {
  view_.observe({.paused_at = 0s}, 0s);
  EXPECT_EQ(judge(view_, 4s, {}, {.paused_at = 0s}), "");
  EXPECT_THAT(judge(view_, 4s, {}, {.paused_at = 3s}), StartsWith("missing"));
  view_.observe({}, 5s);
  EXPECT_THAT(judge(view_, 6s, {}), StartsWith("missing"));
}

TEST_F(ViewModelTest, OnlyAViewWithoutTheKeysMayKeepADeletedEventAndMustSaySo) {
  model_.deletions().push_back({.index = "main", .key = 7, .requested_at = 3s, .recorded_at = 4s});
  const ViewStatus listed{.uncorrected = {{0, kStartWallNs, kStartWallNs + 1}}};
  EXPECT_THAT(judge(view_, 5s, {0}), StartsWith("read after its delete"));
  EXPECT_EQ(judge(view_, 5s, {0}, {.correcting = {0}}), "");
  EXPECT_EQ(judge(view_, 5s, {0}, listed), "");
  EXPECT_THAT(judge(ViewModel({.has_delete_keys = true}), 5s, {0}, listed),
              StartsWith("read after its delete"));
}

}  // namespace
}  // namespace lynxdb::simulation
