// Doctor proposes the repair that comes first, and its bundle takes only what is known to be safe.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/doctor/bundle.h"
#include "cli/doctor/local_node.h"
#include "cli/doctor/server_repair.h"
#include "platform/config/setting_keys.h"

namespace lynxdb::cli::doctor {
namespace {

std::string command_for(const std::string& problems) {
  const auto repair = repair_running_server(
      {.cluster = R"({"cluster_id":"ab12; rm","problems":[)" + problems + "]}"}, false);
  return repair ? repair->command : "none";
}

TEST(Doctor, FindsSalvagedEventsWhileTheirNodeRestarts) {
  const auto repair =
      repair_running_server({.salvage = R"({"salvage":[{"node":"n3","state":"kept"}]})"}, false);
  EXPECT_EQ(repair.value_or(node::Repair()).command, "cluster salvage restore");
  EXPECT_FALSE(repair_running_server({.salvage = R"({"salvage":[]})"}, false));
}

TEST(Doctor, SettlesOwnershipBeforeItGivesAnythingUp) {
  EXPECT_EQ(command_for(R"({"cause":"damaged_segments"},{"cause":"taken_over"})"),
            "cluster reclaim ab12");
  EXPECT_EQ(command_for(R"({"cause":"salvaged_events"},
                           {"cause":"history_conflict","remedy":"claim","remedy_id":"0f; rm"})"),
            "cluster claim 0f --yes");
  EXPECT_EQ(
      command_for(R"({"cause":"history_conflict","remedy":"claim_or_recover","remedy_id":"0f"})"),
      "doctor");
  EXPECT_EQ(command_for(R"({"cause":"foreign_data","remedy":"rebuild","remedy_id":"0f"})"),
            "cluster rebuild 0f --with-keys");
  EXPECT_EQ(command_for(R"({"cause":"damaged_segments"},{"cause":"history_conflict"})"), "doctor");
}

TEST(Doctor, FollowsTheRemedyAndNotTheWording) {
  EXPECT_EQ(command_for(R"({"cause":"replicas_awaited","remedy":"recover_partition"})"),
            "cluster recover-partition all --accept-loss");
  EXPECT_EQ(command_for(R"({"cause":"cut_off","remedy":"recover"})"), "doctor");
  EXPECT_TRUE(repair_running_server({.health = R"({"remedy":"recover"})"}, false));
  EXPECT_FALSE(repair_running_server({.health = R"({"reason":"run cluster recover now"})"}, false));
}

TEST(Doctor, ProposesNothingForWhatPassesByItself) {
  EXPECT_EQ(command_for(R"({"cause":"replicas_awaited","advice":"start node-2"})"), "none");
  EXPECT_EQ(command_for(R"({"cause":"cut_off"},{"cause":"of_a_later_version"})"), "none");
  EXPECT_FALSE(repair_running_server({.health = "<html>", .cluster = "{"}, false));
}

TEST(Doctor, CountsNeitherViewPartsNorRecoverableEventsAsLost) {
  const ServerAnswers server{.segments = R"({"remaining_segments":1,"problems":[
      {"index":"web","events":30,"recoverable_events":20},{"index":"_views","events":5}]})"};
  EXPECT_THAT(repair_running_server(server, false)->loses,
              ::testing::StartsWith("at least 1 segment with 10 events,"));
  EXPECT_EQ(repair_running_server(server, true)->loses, "nothing");
}

TEST(Doctor, QuotesTheCommandAndLeavesTheKeyOut) {
  Session session;
  session.arguments.declare<DoctorFlags>().repair = "amy's backups";
  session.arguments.token = "secret";
  EXPECT_EQ(repair_command(session, {.problem = "", .command = "restore BACKUP_LOCATION"}),
            R"(lynxdb restore 'amy'\''s backups')");
}

TEST(Doctor, ComparesTheLimitsWithTheRoomBelowTheHighMark) {
  config::StorageConfig storage;
  storage.disk_high_percent = 85;
  storage.staging_max_bytes = 300;
  storage.segment_cache_bytes = 100;
  EXPECT_EQ(check_disk_limits(storage, {1000, 500}, 50).verdict, Verdict::kOk);
  EXPECT_THAT(check_disk_limits(storage, {1000, 500}, 49).detail, ::testing::HasSubstr("shrink"));
  EXPECT_THAT(check_disk_limits(storage, {1000, 10}, 0).detail, ::testing::HasSubstr("outage"));
}

TEST(Doctor, BundlesNoSecretOrUnknownSetting) {
  for (const config::SettingKey& key : config::setting_keys())
    EXPECT_TRUE(config::shown_value(key.name, "x") == "x" ||
                shareable_setting(key.name, "x") != "x")
        << key.name;
  EXPECT_NE(shareable_setting("alerts.receivers.a.headers.key_file", "x"), "x");
  EXPECT_EQ(shareable_setting("retention", "7d"), "7d");
}

TEST(Doctor, BundlesNoMetricWithAnUnknownLabel) {
  EXPECT_EQ(shareable_metrics("# a\nb 1\nc{le=\"2\"} 3\nd{node=\"n\",source=\"s\"} 4\n"),
            "b 1\nc{le=\"2\"} 3\n");
}

TEST(Doctor, BundlesOnlyKnownTextsOfTheStatus) {
  EXPECT_EQ(shareable_status(R"({"problems":[{"cause":"view","message":"a \"cause\":\"b\\"}],)"
                             R"("isr":["n1","n2"],"later":["c"],"total":3})"),
            R"({"problems":[{"cause":"view","message":"********"}],)"
            R"("isr":["n1","n2"],"later":["********"],"total":3})");
  EXPECT_EQ(shareable_status(R"({"message":"cut off\)"), R"({"message")");
}

TEST(Doctor, NamesAbsentNodesOnlyIfWritesHaveStopped) {
  const auto repair_with = [](const std::string& partitions) {
    return repair_running_server({.cluster = R"({"nodes":[{"node_id":"a","state":"alive"},
        {"node_id":"b","state":"silent"},{"node_id":"c","state":"fenced"}],"partitions":)" +
                                             partitions + "}"},
                                 false);
  };
  EXPECT_EQ(repair_with(R"({"leaderless":6})").value_or(node::Repair()).problem,
            "writes have stopped without b, c");
  EXPECT_FALSE(repair_with(R"({"leaderless":0,"under_replicated":6})"));
}

}  // namespace
}  // namespace lynxdb::cli::doctor
