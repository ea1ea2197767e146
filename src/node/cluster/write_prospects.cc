#include "node/cluster/write_prospects.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "cluster/boot_time.h"

namespace lynxdb::node {
namespace {

// A cluster that has lost its leader has another one sooner than that.
constexpr std::chrono::milliseconds kElectionMax{6000};

}  // namespace

std::optional<Error> WriteProspects::hopeless() {
  if (auto why = cut_off()) return why;
  return too_few_nodes();
}

std::optional<Error> WriteProspects::cut_off() {
  const std::int64_t now_ms = cluster::boot_time_ms();
  std::int64_t since_ms = replicas_.lease_end_ms();
  if (since_ms == 0) {  // It has had none since it started: since the first write, at least.
    if (first_asked_ms_.compare_exchange_strong(since_ms, now_ms)) since_ms = now_ms;
  }
  if (now_ms - since_ms < kElectionMax.count()) return std::nullopt;
  return Error{ErrorCode::kUnavailable,
               "this node has not heard from its cluster lately: it is cut off, or so many nodes "
               "are down that there is no leader",
               "retry with the same batch id, at another node or later"};
}

void WriteProspects::set_refusals(Refusals refusals) {
  const base::MutexLock lock(mutex_);
  refusals_ = std::move(refusals);
}

bool WriteProspects::others_may_lead(metadata::PartitionId partition) const {
  const metadata::StatePtr state = metadata_.state();
  const auto found = state->partitions.find(partition);
  if (found == state->partitions.end()) return false;
  const base::MutexLock lock(mutex_);
  for (const metadata::NodeId id : found->second.copies.isr) {
    const metadata::NodeEntry& node = state->nodes.at(id);
    if (node.name != own_name_ && !node.fenced && !refusals_.contains(id)) return true;
  }
  return false;
}

// With Raft that is what cut_off() says: no majority, no lease. An etcd goes on without the nodes.
std::optional<Error> WriteProspects::too_few_nodes() {
  const metadata::StatePtr state = metadata_.state();
  const auto running = std::ranges::count_if(state->nodes, [](const auto& entry) {
    return !entry.second.fenced && entry.second.has(metadata::Role::kIngest);
  });
  const std::int64_t now_ms = cluster::boot_time_ms();
  // What was so when somebody asked last, long ago, says nothing of now.
  const bool is_known = now_ms - too_few_seen_ms_.exchange(now_ms) < kElectionMax.count();
  if (!is_known || static_cast<std::size_t>(running) >= state->min_isr) too_few_since_ms_ = now_ms;
  if (now_ms - too_few_since_ms_ < kElectionMax.count()) return std::nullopt;
  return Error{ErrorCode::kUnavailable,
               fmt::format("{} {} running, and events need {} replicas", running,
                           running == 1 ? "node is" : "nodes are", state->min_isr),
               "start the others; retry with the same batch id"};
}

}  // namespace lynxdb::node
