// Grows a cluster to 100 nodes in three zones, in one process, then loses a node and a zone. Prints
// the metadata traffic of each step, and fails if a layout is unsafe or uneven.
//
//   hundred_nodes [PARTITIONS]
#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "cluster/membership/voters.h"
#include "cluster/placement/placement.h"
#include "cluster/placement/testing.h"
#include "simulated_group.h"

namespace lynxdb::simulation {
namespace {

using metadata::NodeId;
using metadata::Role;

class LargeCluster {
 public:
  explicit LargeCluster(std::uint32_t partitions) {
    group_.propose(metadata::CreateCluster{"simulated", partitions, 3, 2});
    group_.propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel});
  }

  // Runs `action`, lets the cluster come to rest, checks it and prints a row.
  void step(std::string_view name, const std::function<void()>& action) {
    created_ = 0;
    action();
    settle();
    if (const std::string fault = cluster::testing::find_layout_fault(state()); !fault.empty())
      base::check_failed(__FILE__, __LINE__, fault.c_str());
    const auto [fewest, most] = std::ranges::minmax(leader_counts());
    LYNXDB_CHECK(most <= fewest + 1);
    const Traffic traffic = group_.take_traffic();
    fmt::print("{:<32}{:>9}{:>13}{:>10}{:>8}{:>7} to {}\n", name, traffic.commands, created_,
               traffic.messages, (traffic.bytes + 500) / 1000, fewest, most);
    idle(1);
    LYNXDB_CHECK(group_.agrees());
    (void)group_.take_traffic();
  }

  // Nodes go to the three zones in turn.
  void add(int count, Role role) {
    for (; count > 0; --count) {
      const NodeId id = state().next_node_id;
      if (id.value() > kFounders) group_.add_learner(raft::NodeId(id.value()));
      const std::string zone(1, "abc"[id.value() % 3]);
      for (const auto& command :
           cluster::testing::joining_commands(id, static_cast<std::uint8_t>(role), zone))
        group_.propose(command);
    }
  }

  void idle(int seconds) { group_.run_ticks(seconds * SimulatedGroup::kTicksPerSecond); }

  // Every ingest node commits one segment with events of all partitions that it leads.
  void flush() {
    constexpr std::uint64_t kEvents = 100'000;
    std::map<NodeId, metadata::CommitFlush> flushes;
    for (const auto& [id, partition] : state().partitions) {
      metadata::CommitFlush& flush = flushes[partition.copies.leader.value()];
      const metadata::Offset begin = partition.flushed_offset;
      flush.partitions.push_back({id, partition.leader_epoch, begin, begin + kEvents});
      flush.segments.resize(1);
      metadata::SegmentEntry& segment = flush.segments.front();
      segment.object_key = fmt::format("segments/{:032}/main/2026-01-31/{:032}", 0, id.value());
      segment.index = "main";
      segment.size_bytes = std::uint64_t{20} << 20U;
      segment.rows += kEvents;
      segment.parts.push_back({id, {begin, begin + kEvents}, kEvents});
    }
    for (const auto& [node, flush] : flushes) group_.propose(flush);
  }

  // Every partition must keep accepting events before anything is repaired.
  void lose(const std::vector<NodeId>& nodes) {
    for (const NodeId node : nodes) group_.set_running(raft::NodeId(node.value()), false);
    for (const NodeId node : nodes) group_.propose(metadata::FenceNode{node, 1});
    for (const auto& [id, partition] : state().partitions)
      LYNXDB_CHECK(partition.copies.leader && partition.copies.isr.size() >= state().min_isr);
    gone_.insert(nodes.begin(), nodes.end());
  }

  void bring_back() {
    for (const NodeId node : gone_) group_.set_running(raft::NodeId(node.value()), true);
    idle(1);
    for (const NodeId node : std::exchange(gone_, {}))
      group_.propose(metadata::UnfenceNode{node, 1});
  }

  std::vector<NodeId> zone_of_metadata_leader() {
    const NodeId leader(static_cast<std::uint32_t>(group_.leader().value()));
    std::vector<NodeId> nodes;
    for (const auto& [id, node] : state().nodes)
      if (node.zone == state().nodes.at(leader).zone) nodes.push_back(id);
    return nodes;
  }

  void set_replication(metadata::SetReplication policy) { group_.propose(policy); }

  void print_totals() {
    std::string snapshot;
    metadata::encode(state(), snapshot);
    const std::clock_t began = std::clock();
    LYNXDB_CHECK(cluster::plan_placement(state(), gone_, {}).empty());
    fmt::print("{} nodes, {} voters, min_isr {}, snapshot {} KB, one plan at rest {} us of CPU\n",
               state().nodes.size(), group_.members().voters.size(), state().min_isr,
               snapshot.size() / 1000, (std::clock() - began) * 1'000'000 / CLOCKS_PER_SEC);
  }

 private:
  static constexpr std::uint32_t kFounders = 3;

  const metadata::State& state() const { return group_.state(); }

  void settle() {
    while (const auto change = cluster::plan_voters(state(), group_.members(), group_.leader()))
      group_.change(*change);
    for (int round = 0;; ++round) {
      LYNXDB_CHECK(round < 100'000);
      const auto plan = cluster::plan_placement(state(), gone_, {.moves_max = 4});
      for (const metadata::Command& command : plan) {
        count_new_replicas(command);
        group_.propose(command);
      }
      const auto lagging = cluster::testing::catch_up_commands(state());
      if (plan.empty() && lagging.empty()) return;
      for (const auto& command : lagging) group_.propose(command);
    }
  }

  void count_new_replicas(const metadata::Command& command) {
    const auto* assign = std::get_if<metadata::AssignReplicas>(&command);
    if (assign == nullptr) return;
    const auto& before = state().partitions.at(assign->partition).copies.replicas;
    for (const NodeId node : assign->replicas)
      created_ += std::ranges::count(before, node) == 0 ? 1 : 0;
  }

  std::vector<std::ptrdiff_t> leader_counts() const {
    std::vector<std::ptrdiff_t> counts;
    for (const auto& entry : state().nodes) {
      if (entry.second.fenced || !entry.second.has(Role::kIngest)) continue;
      counts.push_back(std::ranges::count_if(state().partitions, [&](const auto& partition) {
        return partition.second.copies.leader == entry.first;
      }));
    }
    return counts;
  }

  SimulatedGroup group_{kFounders};
  std::set<NodeId> gone_;
  int created_ = 0;
};

void simulate(std::uint32_t partitions) {
  fmt::print("{:<32}{:>9}{:>13}{:>10}{:>8}{:>12}\n", fmt::format("{} partitions", partitions),
             "commands", "new replicas", "messages", "KB", "led by each");
  LargeCluster cluster(partitions);
  cluster.step("start 5 meta, 30 ingest nodes", [&] {
    cluster.add(5, Role::kMeta);
    cluster.add(30, Role::kIngest);
  });
  cluster.step("add 30 ingest, 35 query nodes", [&] {
    cluster.add(30, Role::kIngest);
    cluster.add(35, Role::kQuery);
  });
  cluster.step("idle for one second", [&] { cluster.idle(1); });
  cluster.step("flush on every ingest node", [&] { cluster.flush(); });
  cluster.step("lose an ingest node", [&] { cluster.lose({NodeId(20)}); });
  cluster.step("the node returns", [&] { cluster.bring_back(); });
  cluster.step("lose the Raft leader's zone",
               [&] { cluster.lose(cluster.zone_of_metadata_leader()); });
  cluster.step("the zone returns", [&] { cluster.bring_back(); });
  cluster.step("raise the factor to 5", [&] { cluster.set_replication({5, 3}); });
  cluster.print_totals();
}

}  // namespace
}  // namespace lynxdb::simulation

int main(int argc, char** argv) {
  const std::span arguments(argv, static_cast<std::size_t>(argc));
  const unsigned long partitions = argc > 1 ? std::strtoul(arguments[1], nullptr, 10) : 180;
  if (argc > 2 || partitions == 0 || partitions > 65'536) {
    fmt::print(stderr, "usage: hundred_nodes [PARTITIONS, from 1 to 65536]\n");
    return 2;
  }
  lynxdb::simulation::simulate(static_cast<std::uint32_t>(partitions));
  return 0;
}
