// Mail for deferred recipients stays stored, holds up no later message, and is bounded.
#include "services/alerts/outbox.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::alerts {
namespace {

using ::testing::ElementsAre;
using ::testing::Key;

std::vector<std::string> sendable_ids(const State& state) {
  std::vector<std::string> ids;
  for (const Notice* notice : sendable(state)) ids.push_back(notice->id);
  return ids;
}

TEST(Outbox, ADeferredNoticeLetsTheNextOneGoAndNeitherIsMerged) {
  State state{.id_prefix = "n", .receivers = {"mail"}};
  enqueue(Notice::Kind::kEvent, {{.count = 1}}, 1, state);
  enqueue(Notice::Kind::kEvent, {{.count = 1}}, 1, state);
  EXPECT_THAT(sendable_ids(state), ElementsAre("n-1"));
  defer("n-1", {"bo@example.com"}, state);
  for (std::size_t i = 0; i < kNoticesUntilMerging; ++i)
    enqueue(Notice::Kind::kWindow, {{}}, 2, state);
  enqueue(Notice::Kind::kEvent, {{.count = 5}}, 3, state);
  EXPECT_THAT(sendable_ids(state), ElementsAre("n-1", "n-2"));
  EXPECT_EQ(state.outbox[0].alerts[0].count + state.outbox[1].alerts[0].count, 2U);
  EXPECT_TRUE(decode_state(encode_state(state)).value() == state);
}

TEST(Outbox, TheOldestDeferredNoticesGiveWay) {
  State state{.id_prefix = "n", .receivers = {"mail"}};
  for (int i = 0; i < 4; ++i) enqueue(Notice::Kind::kWindow, std::vector<Alert>(1000), 1, state);
  for (const char* id : {"n-1", "n-2", "n-3"}) defer(id, {"bo@example.com"}, state);
  EXPECT_THAT(sendable_ids(state), ElementsAre("n-2", "n-3", "n-4"));
  EXPECT_THAT(state.deferred, ElementsAre(Key("n-2"), Key("n-3")));
}

}  // namespace
}  // namespace lynxdb::alerts
