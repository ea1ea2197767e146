// A server's background services do not run while it is still being wired.
#include "server/server.h"

#include <chrono>
#include <string_view>

#include "server/testing/api_fixture.h"
#include "services/alerts/state.h"

namespace lynxdb::server {
namespace {

using ServerStartTest = testing::ApiTest;

TEST_F(ServerStartTest, StoredRulesAreNotEvaluatedUntilTheServerIsWired) {
  ASSERT_TRUE(metadata_->propose(metadata::CreateCluster{"c-1", 1}).has_value());
  ASSERT_TRUE(
      metadata_->propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}).has_value());
  const metadata::Record group{
      .kind = "alerts", .name = "g", .body = "alerts: g\nrules:\n- alert: A\n  expr: refused\n"};
  ASSERT_TRUE(metadata::change_records(*metadata_, {{.record = group}}).has_value());
  const auto is_evaluated_within = [&](std::chrono::milliseconds time) {
    const auto deadline = std::chrono::steady_clock::now() + time;
    metadata::StatePtr state = metadata_->state();
    while (state->records.list(alerts::kStateKind).empty()) {
      if (std::chrono::steady_clock::now() > deadline) return false;
      state = metadata_->wait_beyond(state->version, std::chrono::milliseconds(50));
    }
    return true;
  };

  // The root key is announced in the middle of the wiring, which lets the test hold it there.
  bool was_held = false;
  const auto hold = [&](std::string_view /*token*/) {
    was_held = true;
    EXPECT_FALSE(is_evaluated_within(std::chrono::milliseconds(500)));
  };
  config_.auth.enabled = true;
  const auto started = Server::start(
      config_,
      {.sink = store_,
       .reader = store_,
       .monitor = store_,
       .metadata = *metadata_,
       .clock = clock_},
      {.version = "1.2.3", .cluster_id = "c-1", .node_name = "test", .root_key = {.tell = hold}});
  ASSERT_TRUE(started.has_value());
  EXPECT_TRUE(was_held);
  EXPECT_TRUE(is_evaluated_within(std::chrono::seconds(30)));
}

}  // namespace
}  // namespace lynxdb::server
