#include "storage/store/compaction/merge_assignment.h"

#include <algorithm>

#include "platform/base/hash.h"

namespace lynxdb::storage {
namespace {

// Merges take as long however often they are planned.
constexpr std::chrono::milliseconds kDeadlineIntervalMin{6'000};
constexpr std::chrono::milliseconds kBacklogProblemMin = std::chrono::minutes(15);
// The last resort of a cluster whose ingest nodes do not merge.
constexpr std::size_t kHousekeeperRank = 2;

}  // namespace

MergeDeadlines::MergeDeadlines(std::chrono::milliseconds interval)
    : urgent(4 * std::max(interval, kDeadlineIntervalMin)),
      takeover(10 * std::max(interval, kDeadlineIntervalMin)),
      problem(std::max(3 * takeover, kBacklogProblemMin)) {}

MergeAssignment::MergeAssignment(const StoreOptions& options, const metadata::State& state)
    : can_upload_(!options.may_upload || options.may_upload()),
      keeps_house_(!options.keeps_house || options.keeps_house()) {
  if (options.node_name.empty()) return;
  order_ = MergeOrder::kConcurrent;
  for (const auto& [id, node] : state.nodes) {
    if (node.fenced || node.draining || !node.has(metadata::Role::kIngest)) continue;
    if (options.is_fit_to_merge && !options.is_fit_to_merge(node)) continue;
    mergers_.push_back(id);
    if (node.name == options.node_name) own_ = id;
  }
}

// Rendezvous hashing: when a node comes or goes, only its own jobs move.
std::optional<std::size_t> MergeAssignment::rank(const CompactionJob& job) const {
  if (!can_upload_ || job.is_queued || !(own_ || keeps_house_)) return std::nullopt;
  if (!own_) return std::min(mergers_.size(), kHousekeeperRank);
  // An L2 segment can join a job after the job has begun, which must not move it.
  const metadata::SegmentId key = job.inputs[job.inputs.front()->level == 2 ? 1 : 0]->id;
  const auto weight = [&](metadata::NodeId node) {
    return base::mix64(base::mix64(key.value()) + node.value());
  };
  return static_cast<std::size_t>(std::ranges::count_if(
      mergers_, [&](metadata::NodeId node) { return weight(node) > weight(*own_); }));
}

}  // namespace lynxdb::storage
