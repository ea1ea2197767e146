// An estimate names what the delete then rewrites, and the matches that no query shows.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/metadata/index_drops.h"
#include "platform/base/result_testing.h"
#include "services/deletes/eraser.h"
#include "services/deletes/testing.h"

namespace lynxdb::deletes {
namespace {

Result<RewriteEstimate> estimate_on(testing::ErasingNode& node, bool is_cancelled = false) {
  return Eraser(*node.parts)
      .estimate(node.filter_for(), [=] { return is_cancelled; }, [] { return false; });
}

TEST(Estimate, CountsEachHiddenMatchOnceAndAgreesWithTheDelete) {
  constexpr std::int64_t kHour = 3600 * testing::kSecond;
  testing::ErasingNode node;
  node.flush({"hunter2-dropped-1", "a", "hunter2-dropped-2"}, testing::kNow - (3 * kHour));
  const metadata::StatePtr state = node.metadata->state();
  node.commit(put_drops(*state, {{"main", state->next_segment_id, testing::kNow + kHour}}));
  // The third is exactly as old as retention allows.
  node.flush({"hunter2-expired-1", "hunter2-expired-other", "hunter2-visible-1"},
             testing::kNow - kHour - (2 * testing::kSecond));
  node.flush({"hunter2-other-1", "hunter2-visible-2", "hunter2-other-2", "other"});
  node.flush({"b"});
  node.flush({"hunter2-elsewhere"}, testing::kNow, "web");
  node.store->set_retention({.all = std::chrono::hours(1)});
  node.request_delete(node.filter_for("other"), std::chrono::hours(1), "pending");

  const RewriteEstimate estimate = estimate_on(node).value();
  EXPECT_EQ(estimate.segments, 3U);
  EXPECT_EQ(estimate.hidden.dropped, 2U);
  EXPECT_EQ(estimate.hidden.expired, 2U);
  EXPECT_EQ(estimate.hidden.deleted, 2U);
  std::vector<std::string> samples;
  for (const HiddenMatches::Sample& sample : estimate.hidden.samples)
    samples.push_back(std::string(sample.reason) + ": " + sample.raw);
  EXPECT_THAT(samples, ::testing::ElementsAre(
                           "deleted: event hunter2-other-2", "deleted: event hunter2-other-1",
                           "expired: event hunter2-expired-other",
                           "expired: event hunter2-expired-1", "dropped: event hunter2-dropped-2"));

  node.request_delete(node.filter_for());
  ASSERT_TRUE(node.run_until(metadata::DeletePhase::kDone));
  EXPECT_EQ(node.entry().rewritten_segments, estimate.segments);
  EXPECT_EQ(node.entry().rewritten_bytes, estimate.bytes);
  EXPECT_EQ(node.entry().erased_events, estimate.hidden.total() + 2);
  // A rewrite must not bring back the rest of a dropped segment.
  EXPECT_THAT(node.ids(), ::testing::ElementsAre("b", "hunter2-elsewhere", "other"));
}

TEST(Estimate, FailsInsteadOfCountingTooLittle) {
  using base::testing::outcome_of;
  testing::ErasingNode node;
  node.flush({"hunter2-1"});
  node.outage.is_down = true;
  EXPECT_THAT(outcome_of(estimate_on(node)), ::testing::StartsWith("unavailable"));
  node.outage.is_down = false;
  EXPECT_THAT(outcome_of(estimate_on(node, true)), ::testing::StartsWith("cancelled"));
  EXPECT_EQ(estimate_on(node).value().segments, 1U);
}

TEST(Estimate, AssumesARewriteOfWhatItHasNoTimeFor) {
  testing::ErasingNode node;
  node.flush({"hunter2-1"});
  node.flush({"a"});
  const auto late =
      Eraser(*node.parts).estimate(node.filter_for(), [] { return false; }, [] { return true; });
  EXPECT_EQ(late.value().segments, 2U);
  EXPECT_EQ(late->unchecked_segments, 2U);
  EXPECT_EQ(estimate_on(node).value().unchecked_segments, 0U);
}

}  // namespace
}  // namespace lynxdb::deletes
