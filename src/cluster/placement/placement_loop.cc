#include "cluster/placement/placement_loop.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "platform/base/runtime.h"

namespace lynxdb::cluster {

PlacementLoop::PlacementLoop(ClusterMetadata& metadata, PlacementLoopOptions options)
    : metadata_(metadata), options_(std::move(options)), balances_(options_.placement.balances) {
  thread_.start([this] {
    look();
    return options_.interval;
  });
}

void PlacementLoop::set_balances(bool balances) {
  const base::MutexLock lock(mutex_);
  balances_ = balances;
}

void PlacementLoop::set_refusing(std::set<metadata::NodeId> refusing) {
  const base::MutexLock lock(mutex_);
  refusing_ = std::move(refusing);
}

// What cannot be proposed now is planned anew at the next look.
void PlacementLoop::look() {
  const metadata::StatePtr state = metadata_.state();
  if (!metadata_.leads() || state->cluster_id.empty()) {
    fenced_since_.clear();
    led_since_.clear();
    single_replica_.clear();
    settled_ = {};
    return;
  }
  PlacementOptions options = options_.placement;
  {
    const base::MutexLock lock(mutex_);
    options.balances = balances_;
    options.refusing = refusing_;
  }
  if (options_.badly_linked) options.badly_linked = options_.badly_linked();
  const Inputs inputs{state->version, gone(*state), options.refusing, options.badly_linked,
                      options.balances};
  if (inputs == settled_) return;
  note_leaders(*state);
  forget_outdated_waits(*state);
  const auto plan = plan_placement(*state, inputs.gone, options);
  if (plan.empty()) settled_ = inputs;
  for (const metadata::Command& command : plan) {
    if (may_leave_only_the_dead(*state, command) || takes_too_soon(*state, command)) continue;
    const auto done = metadata_.propose(command);
    if (!done && done.error().code != ErrorCode::kConflict) return;
  }
}

std::set<metadata::NodeId> PlacementLoop::gone(const metadata::State& state) {
  std::set<metadata::NodeId> gone;
  const auto now = base::steady_now();
  for (const auto& [id, node] : state.nodes) {
    if (!node.fenced) {
      fenced_since_.erase(id);
    } else if (fenced_since_.try_emplace(id, now).first->second + options_.gone_after <= now) {
      gone.insert(id);
    }
  }
  return gone;
}

void PlacementLoop::note_leaders(const metadata::State& state) {
  for (const auto& [id, partition] : state.partitions) {
    LedSince& led = led_since_[id];
    if (led.epoch != partition.leader_epoch) led = {partition.leader_epoch, base::steady_now()};
  }
}

void PlacementLoop::forget_outdated_waits(const metadata::State& state) {
  std::erase_if(single_replica_, [&](const auto& entry) {
    const metadata::PartitionState& partition = state.partitions.at(entry.first);
    return partition.leader_epoch != entry.second.epoch || partition.copies.replicas.size() < 2 ||
           state.replication_factor != entry.second.replication_factor;
  });
}

// The replica that is to remain is the leader, whose node may have just died. Once that node is
// fenced, the partition has another leader and another plan. The wait exceeds the fence timeout,
// because the fence must also be committed.
bool PlacementLoop::may_leave_only_the_dead(const metadata::State& state,
                                            const metadata::Command& command) {
  const auto* assign = std::get_if<metadata::AssignReplicas>(&command);
  if (assign == nullptr || assign->replicas.size() != 1 ||
      state.partitions.at(assign->partition).copies.replicas.size() < 2)
    return false;
  const WantedSince now{state.partitions.at(assign->partition).leader_epoch,
                        state.replication_factor, base::steady_now()};
  const WantedSince& wanted = single_replica_.try_emplace(assign->partition, now).first->second;
  return now.since < wanted.since + options_.keeps_copy * 3 / 2;
}

bool PlacementLoop::takes_too_soon(const metadata::State& state,
                                   const metadata::Command& command) const {
  const auto* assign = std::get_if<metadata::AssignReplicas>(&command);
  if (assign == nullptr) return false;
  const auto& before = state.partitions.at(assign->partition).copies.replicas;
  const bool takes = std::ranges::any_of(before, [&](metadata::NodeId node) {
    const auto entry = state.nodes.find(node);
    return !std::ranges::contains(assign->replicas, node) && entry != state.nodes.end() &&
           !entry->second.fenced;
  });
  const auto led = led_since_.find(assign->partition);
  return takes && led != led_since_.end() &&
         base::steady_now() < led->second.since + options_.keeps_copy;
}

}  // namespace lynxdb::cluster
