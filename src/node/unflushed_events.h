// Committed events that are in no committed segment yet, counted.
#pragma once

#include <map>
#include <vector>

#include "cluster/rpc/node_report.h"
#include "storage/store/read_view.h"

namespace lynxdb::node {

using UnflushedEvents = std::vector<cluster::NodeReport::Unflushed>;

// Of a node's own copies.
std::map<metadata::PartitionId, UnflushedEvents> unflushed_by_partition(
    const storage::ReadView& view);

// Of all partitions, as their leaders say: what has been flushed since a leader said it is left
// out, for the segments of `state` have it.
UnflushedEvents unflushed_of_leaders(const std::map<metadata::NodeId, cluster::NodeReport>& reports,
                                     const metadata::State& state);

}  // namespace lynxdb::node
