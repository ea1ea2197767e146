#include "node/unflushed_events.h"

#include <algorithm>

namespace lynxdb::node {
namespace {

using cluster::NodeReport;

void add(UnflushedEvents& all, const NodeReport::Unflushed& more) {
  const auto known = std::ranges::find(all, more.index, &NodeReport::Unflushed::index);
  if (known == all.end()) {
    all.push_back(more);
    return;
  }
  known->events += more.events;
  known->first_ns = std::min(known->first_ns, more.first_ns);
  known->last_ns = std::max(known->last_ns, more.last_ns);
}

}  // namespace

std::map<metadata::PartitionId, UnflushedEvents> unflushed_by_partition(
    const storage::ReadView& view) {
  std::map<metadata::PartitionId, UnflushedEvents> all;
  for (const storage::StagedSegmentPtr& staged : view.staged()) {
    const metadata::SegmentEntry& entry = staged->entry();
    for (const metadata::SegmentPart& part : entry.parts)
      add(all[part.partition], {entry.index, part.rows, entry.time_min_ns, entry.time_max_ns});
  }
  for (const storage::TailBatchPtr& tail : view.tail())
    for (const storage::IndexRun& run : storage::index_runs(*tail))
      add(all[tail->partition], {run.index, run.rows, run.time_min_ns, run.time_max_ns});
  return all;
}

UnflushedEvents unflushed_of_leaders(const std::map<metadata::NodeId, cluster::NodeReport>& reports,
                                     const metadata::State& state) {
  UnflushedEvents all;
  for (const auto& [node, report] : reports) {
    for (const NodeReport::Copy& copy : report.copies) {
      const auto partition = state.partitions.find(copy.partition);
      if (partition == state.partitions.end() || partition->second.copies.leader != node) continue;
      if (partition->second.flushed_offset > copy.flushed_offset) continue;
      for (const NodeReport::Unflushed& events : copy.unflushed) add(all, events);
    }
  }
  return all;
}

}  // namespace lynxdb::node
