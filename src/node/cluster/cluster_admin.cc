#include "node/cluster/cluster_admin.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "node/cluster/partition_recovery.h"
#include "node/cluster/replication_change.h"
#include "node/cluster/salvage_records.h"
#include "platform/base/runtime.h"

namespace lynxdb::node {
namespace {

using metadata::NodeId;
using metadata::State;
using server::ClusterPlan;
using server::ClusterWish;

std::vector<std::string> sorted_names(const State& state, const std::vector<NodeId>& nodes) {
  std::vector<std::string> names;
  for (const NodeId node : nodes) {
    const auto entry = state.nodes.find(node);
    if (entry != state.nodes.end()) names.push_back(entry->second.name);
  }
  std::sort(names.begin(), names.end());
  return names;
}

Result<NodeId> find(const State& state, const std::string& name) {
  if (const metadata::NodeEntry* node = metadata::find_node(state, name)) return node->id;
  std::vector<std::string> known;
  for (const auto& [id, node] : state.nodes) known.push_back(node.name);
  return Error{ErrorCode::kNotFound, fmt::format("there is no node '{}'", name),
               fmt::format("the nodes are {}", fmt::join(known, ", "))};
}

std::size_t copies_on(const State& state, NodeId node) {
  return static_cast<std::size_t>(std::ranges::count_if(state.partitions, [&](const auto& entry) {
    const auto& replicas = entry.second.copies.replicas;
    return std::ranges::contains(replicas, node);
  }));
}

// What becomes of `before`, if every follower catches up.
ClusterPlan plan_between(const State& before, const State& after) {
  ClusterPlan plan;
  for (const auto& [id, partition] : before.partitions) {
    const auto& now = after.partitions.at(id).copies;
    server::PlannedMove move{.partition = id.value(),
                             .from = sorted_names(before, partition.copies.replicas),
                             .to = sorted_names(before, now.replicas),
                             .leader = {}};
    if (now.leader) move.leader = before.nodes.at(*now.leader).name;
    if (move.from != move.to || partition.copies.leader != now.leader)
      plan.moves.push_back(std::move(move));
  }
  return plan;
}

std::string missing_copies(const State& state) {
  const auto left = std::ranges::count_if(state.nodes, [](const auto& node) {
    return node.second.has(metadata::Role::kIngest) && !node.second.draining;
  });
  if (static_cast<std::size_t>(left) >= state.replication_factor) return {};
  return fmt::format("; {} nodes are left, so there will be {} replicas instead of {}", left, left,
                     state.replication_factor);
}

struct Removal {
  std::vector<metadata::Command> commands;
  ClusterPlan plan;
};

Result<Removal> plan_removal(const State& state, const ClusterWish& wish) {
  const NodeId node = TRY(find(state, wish.node));
  if (!state.nodes.at(node).fenced)
    return Error{ErrorCode::kConflict, fmt::format("node '{}' is running", wish.node),
                 "stop it first; `lynxdb cluster drain` moves its replicas before that"};
  const std::size_t forked = partitions_to_salvage(state, node);
  const std::string stranded =
      fmt::format("its disk may hold the only copy of events that {} partitions lost", forked);
  if (forked > 0 && !wish.force)
    return Error{
        ErrorCode::kConflict, fmt::format("node '{}' is still needed: {}", wish.node, stranded),
        "start it and run `lynxdb cluster salvage restore`; --force gives them up for good"};
  if (copies_on(state, node) > 0 && !wish.force)
    return Error{
        ErrorCode::kConflict,
        fmt::format("node '{}' has replicas of {} partitions", wish.node, copies_on(state, node)),
        "retry once other nodes have taken them over, which starts after 10 seconds; if none can "
        "and it never comes back, use --force"};
  std::vector<metadata::Command> commands;
  State after = state;
  const auto take = [&](const metadata::Command& command) -> Result<> {
    after = TRY(metadata::apply_command(after, command));
    commands.push_back(command);
    return {};
  };
  // A gone node keeps its place while nobody else can take it: this one shall not.
  State leaving = state;
  leaving.nodes.at(node).draining = true;
  cluster::PlacementOptions options;
  options.balances = false;
  options.commands_max = 4 * state.partitions.size();
  for (const metadata::Command& command : cluster::plan_placement(leaving, {node}, options))
    if (!std::holds_alternative<metadata::RemoveNode>(command)) TRY(take(command));
  if (const std::size_t left = copies_on(after, node); left > 0)
    return Error{ErrorCode::kConflict,
                 fmt::format("{} partitions would be left with too few complete replicas: what was "
                             "acknowledged may be on node '{}' only",
                             left, wish.node),
                 "start it again; if it is lost, `lynxdb cluster recover-partition`"};
  TRY(take(metadata::RemoveNode{node}));
  ClusterPlan plan = plan_between(state, cluster::placed(after, {}));
  plan.note = fmt::format("node '{}' {} removed: it can rejoin with an empty data_dir{}", wish.node,
                          wish.dry_run ? "would be" : "was", missing_copies(after));
  if (forked > 0) plan.note += "; " + stranded + ", and they cannot be salvaged after the removal";
  return Removal{std::move(commands), std::move(plan)};
}

Result<> propose_all(cluster::ClusterMetadata& metadata,
                     const std::vector<metadata::Command>& commands) {
  for (const metadata::Command& command : commands) TRY(metadata.propose(command));
  return {};
}

}  // namespace

Result<ClusterPlan> remove_node(cluster::ClusterMetadata& metadata, const State& state,
                                const ClusterWish& wish, cluster::Deadline deadline) {
  Removal removal = TRY(plan_removal(state, wish));
  while (!wish.dry_run) {
    const Result<> done = propose_all(metadata, removal.commands);
    if (done) break;
    if (done.error().code != ErrorCode::kConflict || base::steady_now() >= deadline)
      return done.error();
    const metadata::StatePtr newer = TRY(metadata.read_state(deadline));
    if (metadata::find_node(*newer, wish.node) == nullptr) break;
    removal.commands = TRY(plan_removal(*newer, wish)).commands;
  }
  return std::move(removal.plan);
}

void ClusterAdmin::carry_out(ClusterWish wish, Done done) {
  pool_.submit([this, wish = std::move(wish), done = std::move(done)] { done(carry_out(wish)); });
}

// A cluster that has lost its leader has another one sooner than that; without a majority it is
// better to say so before the client gives up.
Result<ClusterPlan> ClusterAdmin::carry_out(const ClusterWish& wish) {
  constexpr std::chrono::milliseconds kPatience{10'000};
  const auto deadline = base::steady_now() + std::min(timeout_, kPatience);
  auto read = metadata_.read_state(deadline);
  if (!read) {
    Error error = std::move(read).error();
    if (error.code == ErrorCode::kUnavailable || error.code == ErrorCode::kTimeout)
      error = {ErrorCode::kUnavailable,
               "there is no metadata leader: too few metadata nodes are running or reachable",
               "start them; `lynxdb cluster nodes` shows which are missing"};
    return error;
  }
  const metadata::StatePtr state = *std::move(read);
  // The nodes that hold salvage update its records too.
  const auto decide = [&](SalvageRecord::Decision decision) -> Result<ClusterPlan> {
    for (metadata::StatePtr seen = state;;) {
      auto plan = decide_salvage(metadata_, *seen, decision, wish.dry_run);
      if (plan || plan.error().code != ErrorCode::kConflict || base::steady_now() >= deadline)
        return plan;
      seen = TRY(metadata_.read_state(deadline));
    }
  };
  switch (wish.kind) {
    case ClusterWish::Kind::kRebalance:
      return rebalance(*state, wish.dry_run);
    case ClusterWish::Kind::kDrain:
    case ClusterWish::Kind::kKeep:
      return drain(*state, wish);
    case ClusterWish::Kind::kRemove:
      return remove_node(metadata_, *state, wish, deadline);
    case ClusterWish::Kind::kRecover:
      return recover(*state, wish);
    case ClusterWish::Kind::kReplication:
      return replicate(*state, wish);
    case ClusterWish::Kind::kListSalvage:
      return decide_salvage(metadata_, *state, SalvageRecord::Decision::kNone, true);
    case ClusterWish::Kind::kRestoreSalvage:
      return decide(SalvageRecord::Decision::kRestore);
    case ClusterWish::Kind::kDiscardSalvage:
      return decide(SalvageRecord::Decision::kDiscard);
  }
  return ClusterPlan{};
}

Result<ClusterPlan> ClusterAdmin::rebalance(const State& state, bool dry_run) {
  const metadata::Command command = metadata::WantRebalance{true};
  State wanted = state;
  if (!state.rebalance_wanted) wanted = TRY(metadata::apply_command(state, command));
  ClusterPlan plan = plan_between(state, cluster::placed(wanted, {}));
  plan.note = plan.moves.empty() ? "replicas and leaders are spread evenly"
              : dry_run          ? "replicas would be moved"
                                 : "replicas are being moved";
  if (!dry_run && !plan.moves.empty() && !state.rebalance_wanted) TRY(metadata_.propose(command));
  return plan;
}

Result<ClusterPlan> ClusterAdmin::drain(const State& state, const ClusterWish& wish) {
  const NodeId node = TRY(find(state, wish.node));
  const metadata::DrainNode command{node, wish.kind == ClusterWish::Kind::kDrain};
  const bool is_so = state.nodes.at(node).draining == command.draining;
  State wanted = is_so ? state : TRY(metadata::apply_command(state, command));
  if (command.draining) {
    const auto takers = std::ranges::count_if(wanted.nodes, [](const auto& n) {
      return n.second.has(metadata::Role::kIngest) && !n.second.draining && !n.second.fenced;
    });
    const std::uint32_t min_isr = metadata::target_replication_policy(state).min_isr;
    if (static_cast<std::size_t>(takers) < std::max<std::size_t>(1, min_isr))
      return Error{ErrorCode::kConflict,
                   fmt::format("without node '{}' there are {} nodes, and events need {} replicas",
                               wish.node, takers, min_isr),
                   "add another node first"};
  }
  ClusterPlan plan = plan_between(state, cluster::placed(wanted, {}));
  if (!command.draining) {
    plan.note = fmt::format("node '{}' keeps its replicas, and may be given more", wish.node);
  } else if (copies_on(state, node) == 0) {
    plan.note = fmt::format("node '{}' has no replicas: stop it, and it is removed", wish.node);
  } else {
    plan.note =
        fmt::format("{} replicas {} off node '{}'; once it has none, stop it, and it is removed{}",
                    copies_on(state, node), wish.dry_run && !is_so ? "would move" : "are moving",
                    wish.node, missing_copies(wanted));
  }
  if (!wish.dry_run && !is_so) TRY(metadata_.propose(command));
  return plan;
}

Result<ClusterPlan> ClusterAdmin::replicate(const State& state, const ClusterWish& wish) {
  const metadata::ReplicationPolicy policy = TRY(requested_policy(state, wish));
  const metadata::Command command =
      metadata::SetReplication{policy.replication_factor, policy.min_isr};
  const State after = TRY(metadata::apply_command(state, command));
  ClusterPlan plan = plan_between(state, cluster::placed(after, {}));
  plan.note = describe_replication_change(state, after, wish.dry_run);
  if (!wish.dry_run) TRY(metadata_.propose(command));
  return plan;
}

Result<ClusterPlan> ClusterAdmin::recover(const State& state, const ClusterWish& wish) {
  // A node that has only just started has not reported its logs yet.
  constexpr std::chrono::milliseconds kReportPause{250};
  constexpr int kAttempts = 12;
  std::optional<NodeId> leader;
  if (!wish.node.empty()) leader = TRY(find(state, wish.node));
  auto recovery = plan_recovery(state, reports_.newest(), wish.partition, leader);
  for (int i = 0; i < kAttempts && !recovery && recovery.error().code == ErrorCode::kUnavailable;
       ++i) {
    base::sleep_for(kReportPause);
    recovery = plan_recovery(state, reports_.newest(), wish.partition, leader);
  }
  if (!recovery) return std::move(recovery).error();
  ClusterPlan plan = plan_between(state, TRY(metadata::apply_command(state, recovery->command)));
  plan.note = recovery->describe(wish.dry_run);
  if (!wish.dry_run) TRY(propose_all(metadata_, {recovery->command}));
  return plan;
}

}  // namespace lynxdb::node
