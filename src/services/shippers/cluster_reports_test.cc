// A key sees its own shippers on every node, and a node that is down is named.
#include "services/shippers/cluster_reports.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "services/messages/testing.h"

namespace lynxdb::shippers {
namespace {

TEST(ClusterReports, HoldWhatTheViewerMaySeeOnEachNode) {
  const base::ManualClock clock(1);
  const base::Log log = [](base::Severity, std::string_view) {};
  messages::testing::LocalNetwork network;
  const messages::Messenger& messenger = network.add("a");
  Registry here(clock, "a", log);
  Registry there(clock, "b", log);
  serve_reports(there, network.add("b"));
  network.add("c");
  network.down = {"c"};
  here.add_accepted({.key_id = "k1"}, 1, "main", "");
  there.add_accepted({.key_id = "k1"}, 10, "main", "");
  there.add_accepted({.key_id = "k2"}, 100, "main", "");
  there.add_accepted({}, 1000, "main", "");

  const auto events_seen_by = [&](const auth::Viewer& viewer) {
    const ClusterReports found = collect_reports(here, messenger, viewer);
    EXPECT_THAT(found.silent_nodes, ::testing::ElementsAre("c"));
    std::uint64_t events = 0;
    for (const Summary& summary : merge(found.reports)) events += summary.events;
    return events;
  };
  EXPECT_EQ(events_seen_by({.sees_all = true}), 1111U);
  EXPECT_EQ(events_seen_by({.key_id = "k1"}), 11U);
  EXPECT_EQ(events_seen_by({}), 0U);
}

}  // namespace
}  // namespace lynxdb::shippers
