// lynxdb cluster salvage [restore|discard]: the events that replicas kept when their partition
// continued without them.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <thread>
#include <vector>

#include "cli/cluster/cluster_actions.h"
#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "platform/base/units.h"

namespace lynxdb::cli {
namespace {

constexpr const char* kSalvageRoute = "/api/v1/cluster/salvage";
constexpr std::chrono::milliseconds kSalvagePoll{250};
constexpr std::int64_t kSalvageWaitNs = 30'000'000'000;

int await_salvage(const Session& session, const std::string& action) {
  const auto timeout_ns = base::parse_duration_ns(session.arguments.timeout.value_or(""));
  const auto deadline = std::chrono::steady_clock::now() +
                        std::chrono::nanoseconds(timeout_ns ? *timeout_ns : kSalvageWaitNs);
  while (std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(kSalvagePoll);
    const ServerReply outcome = TRY(get_from_server(session, kSalvageRoute));
    const auto is_kept = [](const std::string& row) {
      return json_string_member(row, "state") == "kept";
    };
    if (!std::ranges::all_of(json_items(outcome.data, "salvage"), is_kept)) continue;
    session.console.note(action == "restore" ? "the events are restored"
                                             : "the events are deleted");
    return kExitOk;
  }
  session.console.note(
      "not finished yet; the nodes carry on. `lynxdb cluster salvage` shows what is left, and "
      "`lynxdb status` any problem");
  return kExitFailure;
}

}  // namespace

int salvage_cluster(const Session& session, const std::string& action) {
  if (!action.empty() && action != "restore" && action != "discard")
    return wrong_arguments(session, kClusterCommand,
                           "cluster salvage takes restore or discard, not '" + action + "'");
  const bool is_unconfirmed =
      action == "discard" && !session.arguments.own<ClusterFlags>().accept_loss;
  const bool is_preview = action.empty() || session.arguments.dry_run || is_unconfirmed;
  const std::string path = kSalvageRoute + std::string(action == "restore" ? "/restore" : "");
  const ServerReply outcome =
      TRY(action.empty() ? get_from_server(session, path)
                         : ask_server(session, action == "restore" ? "POST" : "DELETE",
                                      path + (is_preview ? "?dry_run=true" : "")));
  session.console.note(json_string_member(outcome.data, "note"));
  const std::vector<std::string> rows = json_items(outcome.data, "salvage");
  if (rows.empty()) return kExitOk;
  if (const int printed = print_rows(session, rows); printed != kExitOk) return printed;
  if (is_unconfirmed && !session.arguments.dry_run)
    return wrong_arguments(session, kClusterCommand,
                           "nothing was discarded: add --accept-loss to delete them for good");
  return is_preview ? kExitOk : await_salvage(session, action);
}

}  // namespace lynxdb::cli
