// lynxdb cluster: the nodes of a cluster, who leads what, what lacks copies; and what a person may
// change about it.
#include <algorithm>
#include <array>
#include <ranges>

#include "cli/cluster/cluster_actions.h"
#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/status/overview.h"
#include "data/event/json_writer.h"
#include "data/event/value.h"
#include "platform/base/percent_encoding.h"
#include "platform/base/units.h"

namespace lynxdb::cli {
namespace {

void declare_cluster_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<ClusterFlags>();
  flags.toggle("--all", arguments.declare<OverviewFlags>().all,
               "nodes: on a terminal, show every field");
  flags.toggle("--under-replicated", own.under_replicated,
               "partitions: list only those with out-of-sync replicas");
  flags.toggle("--dry-run", arguments.dry_run, "show what would be done without doing it");
  flags.toggle("--cancel", own.cancel, "drain: cancel it and keep the node");
  flags.toggle("--wait", own.wait_for_drain,
               "drain: wait until the node has no replicas, for at most --timeout (1h)");
  flags.toggle("--ignore-missing", own.ignore_missing,
               "drain: succeed if the node is not a member");
  flags.toggle(
      "--force", own.force,
      "remove: rebuild the node's replicas elsewhere; rebuild, reclaim: fence a running cluster; "
      "recover: even if another node may be running or has newer metadata");
  flags.toggle("--yes", arguments.yes,
               "recover, claim: confirm; without it, only a preview is shown");
  flags.toggle("--accept-loss", own.accept_loss,
               "recover-partition: give up events that only the lost replicas held; rebuild, "
               "reclaim, recover: those of missing segments; salvage discard: the salvaged ones");
  flags.toggle("--with-keys", own.with_keys, "rebuild: also restore API keys");
  flags.value("--node", "NODE", own.node,
              "recover-partition: the new leader (default: the most complete replica)");
  flags.value("--factor", "N", own.replication_factor,
              "replication: how many replicas each partition has");
  flags.value("--min-isr", "N", own.min_isr,
              "replication: how many replicas must have an event before it is acknowledged");
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
}

int show_status(const Session& session, const std::string& /*operand*/) {
  const ServerReply outcome = TRY(get_from_server(session, "/api/v1/cluster/status"));
  const int printed = print_object(session, outcome.data);
  if (printed != kExitOk) return printed;
  return json_member(outcome.data, "status") == "\"unavailable\"" ? kExitFailure : kExitOk;
}

int show_nodes(const Session& session, const std::string& /*operand*/) {
  const ServerReply outcome = TRY(get_from_server(session, "/api/v1/cluster/status"));
  return print_nodes(session, outcome.data);
}

bool lacks_copies(const std::string& partition) {
  const auto count = [&](std::string_view name) { return json_items(partition, name).size(); };
  return count("isr") < count("replicas");
}

int show_partitions(const Session& session, const std::string& /*operand*/) {
  const ServerReply outcome = TRY(get_from_server(session, "/api/v1/cluster/partitions"));
  std::vector<std::string> rows = json_elements(outcome.data);
  if (session.arguments.own<ClusterFlags>().under_replicated)
    std::erase_if(rows, [](const std::string& row) { return !lacks_copies(row); });
  return print_rows(session, rows);
}

// --- Changes: the note for people, the moves as rows.

int change(const Session& session, std::string_view method, std::string path,
           std::string_view body = "") {
  if (session.arguments.dry_run)
    path += path.find('?') == std::string::npos ? "?dry_run=true" : "&dry_run=true";
  const ServerReply outcome = TRY(ask_server(session, method, path, body));
  session.console.note(json_string_member(outcome.data, "note"));
  const auto moves = json_items(outcome.data, "moves");
  return moves.empty() ? kExitOk : print_rows(session, moves);
}

int rebalance(const Session& session, const std::string& /*operand*/) {
  return change(session, "POST", "/api/v1/cluster/rebalance");
}

int show_replication(const Session& session) {
  const ServerReply outcome = TRY(get_from_server(session, "/api/v1/cluster/status"));
  std::string members;
  for (const std::string name : {"replication_factor", "min_isr", "pending_min_isr"})
    if (const auto value = json_member(outcome.data, name))
      members += (members.empty() ? "\"" : ",\"") + name + "\":" + *value;
  return print_object(session, "{" + members + "}");
}

int change_replication(const Session& session, const std::string& /*operand*/) {
  std::string query;
  const auto add = [&](const std::string& name, const std::optional<std::string>& value) {
    if (value) query += (query.empty() ? "?" : "&") + name + "=" + base::percent_encode(*value);
  };
  const auto& own = session.arguments.own<ClusterFlags>();
  add("replication_factor", own.replication_factor);
  add("min_isr", own.min_isr);
  if (query.empty()) return show_replication(session);
  return change(session, "POST", "/api/v1/cluster/replication" + query);
}

// The server enforces --timeout, because it can say what is still missing.
int flush_cluster(const Session& session, const std::string& /*operand*/) {
  const std::string timeout = session.arguments.timeout.value_or("30s");
  Session waiting = session;
  if (const auto ns = base::parse_duration_ns(timeout))
    waiting.arguments.timeout = std::to_string(*ns / 1'000'000'000 + 30) + "s";
  const ServerReply outcome = TRY(ask_server(
      waiting, "POST", "/api/v1/cluster/flush?timeout=" + base::percent_encode(timeout)));
  session.console.note("all acknowledged events are in the object store");
  return session.arguments.format ? print_object(session, outcome.data) : kExitOk;
}

int share_store(const Session& session, const std::string& /*operand*/) {
  const ServerReply outcome = TRY(ask_server(session, "POST", "/api/v1/cluster/share-store"));
  session.console.note(
      json_member(outcome.data, "changed") == "true"
          ? "the other data in the object store is no longer reported; nothing "
            "was deleted"
          : "nothing to do: this cluster reports no other data in its object store");
  return session.arguments.format ? print_object(session, outcome.data) : kExitOk;
}

std::string node_path(const std::string& node) {
  return "/api/v1/cluster/nodes/" + base::percent_encode(node);
}

int drain(const Session& session, const std::string& node) {
  const auto& own = session.arguments.own<ClusterFlags>();
  if (own.ignore_missing) {
    const ServerReply outcome = TRY(get_from_server(session, "/api/v1/cluster/status"));
    if (!replicas_on_node(outcome.data, node)) {
      session.console.note("node '" + node + "' is not a member of the cluster");
      return kExitOk;
    }
  }
  const int code =
      change(session, "POST", node_path(node) + (own.cancel ? "/drain?cancel=true" : "/drain"));
  return code == kExitOk && own.wait_for_drain ? wait_until_drained(session, node) : code;
}

// The node that is asked drains.
int leave(const Session& session, const std::string& /*operand*/) {
  const ServerReply outcome = TRY(get_from_server(session, "/api/v1/cluster/status"));
  return drain(session, json_string_member(outcome.data, "node_id"));
}

int remove(const Session& session, const std::string& node) {
  return change(
      session, "DELETE",
      node_path(node) + (session.arguments.own<ClusterFlags>().force ? "?force=true" : ""));
}

int recover(const Session& session, const std::string& partition) {
  const auto& own = session.arguments.own<ClusterFlags>();
  if (!own.accept_loss && !session.arguments.dry_run)
    return wrong_arguments(session, kClusterCommand,
                           "recover-partition needs --accept-loss: events that were acknowledged "
                           "may be lost; start the partition's nodes if you can");
  event::JsonObject body;
  body.member("accept_loss", true);
  if (own.node) body.member("node", *own.node);
  return change(session, "POST",
                "/api/v1/cluster/partitions/" + base::percent_encode(partition) + "/recover",
                body.finish());
}

int join(const Session& session, const std::string& /*operand*/) {
  return wrong_arguments(session, kClusterCommand,
                         "a node joins by itself when it is started: `lynxdb server "
                         "--cluster.node-id NAME --cluster.seeds HOST:9400,...`");
}

struct Action {
  std::string_view name;
  std::string_view operand;  // What it needs behind its name; "" = nothing.
  int (*run)(const Session& session, const std::string& operand);
  bool is_optional = false;  // The operand.
};

constexpr std::array<Action, 17> kActions = {
    {{"status", "", show_status},
     {"nodes", "", show_nodes},
     {"partitions", "", show_partitions},
     {"rebalance", "", rebalance},
     {"replication", "", change_replication},
     {"flush", "", flush_cluster},
     {"share-store", "", share_store},
     {"drain", "a node's name", drain},
     {"leave", "", leave},
     {"remove", "a node's name", remove},
     {"recover-partition", "a partition's number, or all", recover},
     {"salvage", "restore or discard", salvage_cluster, true},
     {"recover", "", recover_cluster},
     {"rebuild", "a cluster's id", rebuild_cluster, true},
     {"reclaim", "a cluster's id", reclaim_cluster},
     {"claim", "the token that the copy to keep reports", claim_cluster},
     {"join", "", join}}};

// The first flag that means nothing to the action, or "".
std::string_view misplaced_flag(const Arguments& arguments, std::string_view action) {
  const bool takes_over = action == "rebuild" || action == "reclaim" || action == "recover";
  const bool changes = action == "rebalance" || action == "drain" || action == "leave" ||
                       action == "remove" || action == "recover-partition" ||
                       action == "replication" || action == "salvage" || action == "claim" ||
                       takes_over;
  if (arguments.own<OverviewFlags>().all && action != "nodes") return "--all applies only to nodes";
  const auto& own = arguments.own<ClusterFlags>();
  if (own.under_replicated && action != "partitions")
    return "--under-replicated applies only to partitions";
  if (arguments.dry_run && !changes) return "--dry-run applies only to changes";
  if (own.cancel && action != "drain" && action != "leave") return "--cancel applies only to drain";
  if ((own.wait_for_drain || own.ignore_missing) && action != "drain" && action != "leave")
    return "--wait and --ignore-missing apply only to drain";
  if (own.wait_for_drain && (own.cancel || arguments.dry_run))
    return "--wait cannot be combined with --cancel or --dry-run";
  if (own.force && action != "remove" && !takes_over)
    return "--force applies only to remove, rebuild, reclaim and recover";
  if (own.accept_loss && action != "recover-partition" && action != "salvage" && !takes_over)
    return "--accept-loss applies only to recover-partition, salvage, rebuild, reclaim and recover";
  if (arguments.yes && action != "recover" && action != "claim")
    return "--yes applies only to recover and claim";
  if ((own.replication_factor || own.min_isr) && action != "replication")
    return "--factor and --min-isr apply only to replication";
  if (own.with_keys && action != "rebuild") return "--with-keys applies only to rebuild";
  if (own.node && action != "recover-partition") return "--node applies only to recover-partition";
  return "";
}

int run_cluster_command(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  const std::string name = words.empty() ? "status" : words.front();
  const auto* action = std::ranges::find(kActions, name, &Action::name);
  if (action == kActions.end())
    return unknown_action(
        session, kClusterCommand, "cluster has no action", name,
        std::views::transform(kActions, &Action::name) | std::ranges::to<std::vector>());
  const std::size_t wanted = action->operand.empty() ? 1 : 2;
  if (words.size() < wanted && !action->operand.empty() && !action->is_optional)
    return wrong_arguments(session, kClusterCommand,
                           "cluster " + name + " needs " + std::string(action->operand));
  if (words.size() > wanted)
    return wrong_arguments(session, kClusterCommand,
                           wanted == 1 ? "cluster " + name + " takes no further arguments"
                                       : "cluster " + name + " takes " +
                                             std::string(action->operand) + " and nothing more");
  if (const std::string_view misplaced = misplaced_flag(session.arguments, name);
      !misplaced.empty())
    return wrong_arguments(session, kClusterCommand, std::string(misplaced));
  return action->run(session, words.size() > 1 ? words[1] : "");
}

}  // namespace

const Command kClusterCommand = {
    .name = "cluster",
    .arguments =
        "[status|nodes|partitions|rebalance|drain NODE|leave|remove NODE|recover-partition P|\n"
        "                       salvage [restore|discard]|replication|flush|share-store|\n"
        "                       recover|rebuild [CLUSTER]|reclaim CLUSTER|claim TOKEN]",
    .summary = "inspect and manage nodes, partitions and replicas",
    .declare_flags = declare_cluster_flags,
    .run = run_cluster_command};

}  // namespace lynxdb::cli
