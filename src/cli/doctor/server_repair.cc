#include "cli/doctor/server_repair.h"

#include <fmt/format.h>

#include <algorithm>

#include "cli/backup/object_tally.h"
#include "cli/status/readable.h"

namespace lynxdb::cli::doctor {
namespace {

using node::Repair;
using status::Json;

// The first one whose `member` has that value.
Json problem_with(const Json& cluster, std::string_view member, std::string_view value) {
  for (const Json& problem : cluster["problems"].items())
    if (status::printable(problem[member]) == value) return problem;
  return Json();
}

// It goes into a command, so nothing but hex digits gets through.
std::string safe_id(const Json& id) {
  const std::string text = status::printable(id);
  return text.substr(0, text.find_first_not_of("0123456789abcdef"));
}

std::optional<Repair> ownership_repair(const Json& cluster) {
  if (problem_with(cluster, "cause", "taken_over").has_value())
    return node::takeover_repair(safe_id(cluster["cluster_id"]));
  Json found = problem_with(cluster, "cause", "history_conflict");
  if (!found.has_value()) found = problem_with(cluster, "cause", "foreign_data");
  if (!found.has_value()) return std::nullopt;
  const std::string problem = status::printable(found["message"]);
  const std::string remedy = status::printable(found["remedy"]);
  const std::string id = safe_id(found["remedy_id"]);
  const std::string claim = "cluster claim " + id + " --yes";
  if (remedy == "claim")
    return Repair{.problem = problem,
                  .before = "make sure that this is the copy to keep, and stop the other",
                  .command = claim,
                  .loses = "events and changes that only the other copy has"};
  // After a rollback, a claim would give up everything since the snapshot.
  if (remedy == "claim_or_recover")
    return Repair{.problem = problem,
                  .before = "if a clone wrote that history, stop it and run `lynxdb " + claim +
                            "` instead; otherwise export the newest events and stop all nodes",
                  .command = "doctor"};
  if (remedy == "rebuild")
    return Repair{
        .problem = problem,
        .before =
            "if the store is meant to be shared, run `lynxdb cluster share-store` instead, "
            "and if a node of that cluster has kept its disk, run doctor there; otherwise "
            "export any new events, stop all nodes and move their data_dir aside",
        .command = "cluster rebuild " + id + " --with-keys",
        .loses = "what this new cluster has received, and what the old one had not flushed",
        .after = "start all nodes"};
  // No other repair is safe while it is unclear whose data this is.
  return Repair{
      .problem = problem, .before = status::printable(found["advice"]), .command = "doctor"};
}

std::optional<Repair> replica_repair(const Json& cluster, const Json& listed) {
  if (const Json found = problem_with(cluster, "remedy", "recover_partition"); found.has_value()) {
    const char* first = status::printable(found["cause"]) == "data_loss"
                            ? "check that each node runs on its own, current data_dir"
                            : "start the nodes that are awaited";
    return Repair{.problem = status::printable(found["message"]),
                  .before = fmt::format("{}; go on only if that fails", first),
                  .command = "cluster recover-partition all --accept-loss",
                  .loses =
                      "unflushed events that no running replica has, unless a node returns "
                      "with them",
                  .calls_server = true};
  }
  std::optional<std::string> salvaged;
  // The metadata lists them even while their node restarts, and so reports nothing.
  for (const Json& file : listed["salvage"].items())
    if (status::printable(file["state"]) == "kept")
      salvaged =
          status::printable(file["node"]) + " keeps events that were lost from their partitions";
  if (const Json found = problem_with(cluster, "cause", "salvaged_events"); found.has_value())
    salvaged = status::printable(found["message"]);
  if (salvaged)
    return Repair{.problem = *salvaged,
                  .command = "cluster salvage restore",
                  .loses = "nothing, but a batch that was sent again without an id is stored twice",
                  .calls_server = true};
  return std::nullopt;
}

std::optional<Repair> outage_repair(const Json& cluster) {
  std::vector<std::string> absent;
  for (const Json& node : cluster["nodes"].items())
    if (const std::string state = status::printable(node["state"]);
        state == "silent" || state == "fenced")
      absent.push_back(status::printable(node["node_id"]));
  if (absent.empty()) return std::nullopt;
  return Repair{.problem = "writes have stopped without " + status::joined(absent, ", "),
                .before =
                    "check the network; then run this on each of those nodes that is stopped, even "
                    "if it has lost its disk",
                .command = "server",
                .after =
                    "run doctor again; if most nodes are gone for good, stop this one and see "
                    "`lynxdb cluster recover --dry-run`"};
}

Repair object_repair(const Json& page, bool has_backup) {
  ObjectTally damaged;
  ObjectTally dropped;
  for (const Json& object : page["problems"].items()) {
    const double events = object["events"].number();
    const double lost = std::max(0.0, events - object["recoverable_events"].number());
    damaged.add(status::printable(object["index"]), static_cast<std::uint64_t>(events));
    dropped.add(status::printable(object["index"]), static_cast<std::uint64_t>(lost));
  }
  dropped.view_parts = 0;
  const std::string at_least = page["remaining_segments"].number() > 0 ? "at least " : "";
  Repair repair{.problem = at_least + damaged.text() + " cannot be read",
                .command = fmt::format("verify --repair {}", node::kBackupLocation),
                .calls_server = true};
  if (damaged.view_parts > 0)
    repair.after =
        "without a backup of a view, `lynxdb mv create NAME QUERY --force` gives up its history";
  if (has_backup || dropped.total() == 0) return repair;
  repair.before =
      "check that the right object store is configured and mounted; if you have backups, run "
      "`lynxdb doctor --backup LOCATION` instead";
  repair.command = "verify --accept-loss --yes";
  repair.loses = at_least + dropped.text() +
                 ", and any object that fails its checksum; omit --yes for the full list";
  return repair;
}

}  // namespace

bool has_stopped_partitions(const std::string& cluster) {
  const Json partitions = Json(cluster)["partitions"];
  return partitions["leaderless"].number() + partitions["under_min_isr"].number() > 0;
}

std::optional<Repair> repair_running_server(const ServerAnswers& server, bool has_backup) {
  const Json cluster(server.cluster);
  if (auto repair = ownership_repair(cluster)) return repair;
  // A node that is still starting answers nothing but /health.
  if (status::printable(Json(server.health)["remedy"]) == "recover" ||
      problem_with(cluster, "remedy", "recover").has_value())
    return Repair{.problem = "too few nodes have the cluster's metadata",
                  .before =
                      "start every node that has kept its disk; if that does not help, stop "
                      "one of them and run this there",
                  .command = "doctor"};
  if (auto repair = replica_repair(cluster, Json(server.salvage))) return repair;
  if (auto repair = outage_repair(cluster); repair && has_stopped_partitions(server.cluster))
    return repair;
  if (const Json page(server.segments); !page["problems"].items().empty())
    return object_repair(page, has_backup);
  for (const char* cause : {"damaged_segments", "unreadable_segment", "compaction_blocked"})
    if (const Json found = problem_with(cluster, "cause", cause); found.has_value())
      return Repair{.problem = status::printable(found["message"]),
                    .command = has_backup ? fmt::format("verify --repair {}", node::kBackupLocation)
                                          : "verify",
                    .after = "run doctor again",
                    .calls_server = true};
  return std::nullopt;
}

}  // namespace lynxdb::cli::doctor
