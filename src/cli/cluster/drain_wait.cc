// `lynxdb cluster drain --wait`: blocks until a node can be stopped.
#include <fmt/format.h>

#include <chrono>
#include <thread>

#include "cli/cluster/cluster_actions.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "platform/base/json.h"
#include "platform/base/units.h"

namespace lynxdb::cli {
namespace {

constexpr std::chrono::seconds kDrainPollInterval{1};
constexpr std::chrono::seconds kDrainPollTimeout{10};

std::uint64_t partition_count(const std::string& node, std::string_view name) {
  return base::Json(node)[name].count().value_or(0);
}

Result<std::uint64_t> replicas_left(const Session& session, const std::string& node) {
  client::HttpClient client(TRY(client_options(session)));
  const client::Response response =
      TRY(client.send({.path = "/api/v1/cluster/status", .total_max = kDrainPollTimeout}));
  const std::optional<std::string> status = json_member(response.body, "data");
  if (!response.ok() || !status)
    return Error{ErrorCode::kUnavailable, fmt::format("HTTP status {}", response.status)};
  return replicas_on_node(*status, node).value_or(0);
}

}  // namespace

std::optional<std::uint64_t> replicas_on_node(const std::string& status, const std::string& node) {
  for (const std::string& each : json_items(status, "nodes"))
    if (json_string_member(each, "node_id") == node)
      return partition_count(each, "partitions_led") + partition_count(each, "partitions_followed");
  return std::nullopt;
}

int wait_until_drained(const Session& session, const std::string& node) {
  const auto limit = TRY(
      or_failure(session, base::parse_duration_setting(session.arguments.timeout.value_or("1h"))));
  const auto began = std::chrono::steady_clock::now();
  std::string reported;
  while (true) {
    const Result<std::uint64_t> left = replicas_left(session, node);
    if (left && *left == 0) break;
    const std::string progress = left ? fmt::format("replicas left on node '{}': {}", node, *left)
                                      : "cannot read the cluster's status: " + left.error().message;
    if (progress != reported) session.console.note(progress);
    reported = progress;
    if (limit.count() != 0 && std::chrono::steady_clock::now() - began >= limit)
      return report_failure(
          session.console,
          Error{ErrorCode::kTimeout, fmt::format("node '{}' was not drained in time", node),
                "the drain continues: wait again, or stop it with --cancel"});
    std::this_thread::sleep_for(kDrainPollInterval);
  }
  session.console.note(fmt::format("node '{}' is drained and can be stopped", node));
  return kExitOk;
}

}  // namespace lynxdb::cli
