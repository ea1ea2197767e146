#include "node/cluster/slow_disk_routing.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace lynxdb::node {
namespace {

// A failed handover interrupts metadata changes, so each attempt waits twice as long.
constexpr std::chrono::seconds kHandoverPause{5};
constexpr std::size_t kHandoverDoublingsMax = 6;

bool is_suspect_disk(const cluster::NodeReport::Disk& disk) {
  return disk.is_stalling || disk.is_slow;
}

}  // namespace

SlowDiskRouting::SlowDiskRouting(Options options) : options_(std::move(options)) {}

void SlowDiskRouting::step(const metadata::State& state, DisksByNode disks) {
  const metadata::NodeEntry* const own = metadata::find_node(state, options_.own_name);
  if (own == nullptr) return;
  std::erase_if(disks, [&](const auto& entry) {
    const auto node = state.nodes.find(entry.first);
    return node == state.nodes.end() || node->second.fenced;
  });
  disks[own->id] = report();
  decide(state, disks, own->id);
  disks[own->id].is_avoided = is_avoided_;
  std::set<metadata::NodeId> avoided;
  for (const auto& [id, disk] : disks)
    if (disk.is_avoided) avoided.insert(id);
  options_.set_avoided(std::move(avoided));
  pass_on_metadata(state, disks);
}

// Nodes on one shared disk become slow, and recover, a second or two apart. So avoidance begins
// only while this disk is still stalling and the others are not even that. Once begun, it is not
// ended by a short stall elsewhere.
void SlowDiskRouting::decide(const metadata::State& state, const DisksByNode& disks,
                             metadata::NodeId own) {
  std::size_t nodes = 0;
  std::size_t suspect = 0;
  std::size_t slow = 0;
  for (const auto& [id, disk] : disks) {
    if (id != own && !state.nodes.at(id).has(metadata::Role::kIngest)) continue;
    ++nodes;
    suspect += is_suspect_disk(disk) ? 1 : 0;
    slow += disk.is_slow ? 1 : 0;
  }
  const cluster::NodeReport::Disk& disk = disks.at(own);
  is_widespread_ = is_suspect_disk(disk) && 2 * suspect > nodes;
  is_avoided_ =
      disk.is_slow && (is_avoided_ ? 2 * slow <= nodes : disk.is_stalling && !is_widespread_);
}

void SlowDiskRouting::pass_on_metadata(const metadata::State& state, const DisksByNode& disks) {
  if (!is_avoided_) handovers_ = 0;
  const base::Clock::Monotonic now = options_.clock->monotonic();
  if (!is_avoided_ || now < next_handover_ || !options_.leads_metadata()) return;
  const auto voters = options_.voters();
  std::vector<std::uint64_t> successors;
  for (const auto& [id, disk] : disks) {
    const metadata::NodeEntry& node = state.nodes.at(id);
    const bool may_lead = voters ? voters->contains(node.raft_id) : node.has(metadata::Role::kMeta);
    if (may_lead && !is_suspect_disk(disk)) successors.push_back(node.raft_id);
  }
  // An election that needs a slow voter would leave the cluster without a leader for too long.
  if (successors.size() <= (voters ? voters->size() / 2 : 0)) return;
  options_.pass_leadership(successors[handovers_ % successors.size()]);
  next_handover_ = now + kHandoverPause * (1U << std::min(handovers_++, kHandoverDoublingsMax));
}

cluster::NodeReport::Disk SlowDiskRouting::report() const {
  const storage::DiskHealth disk = options_.own_disk();
  return {.is_stalling = disk.is_stalling, .is_slow = disk.is_slow, .is_avoided = is_avoided_};
}

std::optional<storage::Trouble> SlowDiskRouting::trouble() const {
  if (!is_avoided_) return std::nullopt;
  return storage::Trouble{
      storage::kSlowDisk,
      {ErrorCode::kUnavailable, "its disk is slow", "check the disk of " + options_.own_name}};
}

}  // namespace lynxdb::node
