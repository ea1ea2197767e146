#include <algorithm>
#include <utility>

#include "consensus/metadata/apply_cluster.h"
#include "consensus/metadata/command.h"
#include "consensus/metadata/immutable.h"
#include "consensus/metadata/index_drops.h"
#include "consensus/metadata/replication_policy.h"
#include "consensus/metadata/search_changes.h"
#include "consensus/metadata/segment_rules.h"
#include "consensus/metadata/summaries.h"
#include "consensus/metadata/transitions.h"
#include "platform/base/check.h"
#include "platform/base/invariants.h"

namespace lynxdb::metadata {
namespace {

constexpr std::uint32_t kPartitionsMax = 65'536;

std::uint64_t total_rows(const std::vector<SegmentEntry>& segments) {
  std::uint64_t rows = 0;
  for (const SegmentEntry& segment : segments) rows += segment.rows;
  return rows;
}

Result<> add_segments(State& state, const std::vector<SegmentEntry>& segments,
                      bool may_be_summarized = false) {
  for (const SegmentEntry& segment : segments) {
    if (const std::string fault = find_fault(segment, may_be_summarized); !fault.empty()) {
      return conflict("segment " + segment.object_key + " " + fault);
    }
    auto committed = std::make_shared<SegmentEntry>(segment);
    committed->id = state.next_segment_id;
    state.next_segment_id = state.next_segment_id.next();
    state.segments.put(std::move(committed));
  }
  return {};
}

// Takes the segments out of `state`; all of them must be in it, and named once.
Result<std::vector<SegmentEntry>> remove_segments(State& state, const std::vector<SegmentId>& ids) {
  std::vector<SegmentEntry> removed;
  for (const SegmentId id : ids) {
    const auto segment = state.segments.find(id);
    if (segment == state.segments.end()) {
      return conflict("segment " + std::to_string(id.value()) + " is gone");
    }
    removed.push_back(*segment->second);
    state.segments.erase(id);
  }
  if (removed.empty()) return conflict("no segment is named");
  return removed;
}

// What both ways to begin a cluster have.
template <typename Founding>
Result<> begin_cluster(State& state, const Founding& command) {
  if (!state.cluster_id.empty()) return conflict("the cluster already exists");
  if (command.cluster_id.empty()) return conflict("a cluster needs an id");
  if (!is_valid(ReplicationPolicy{command.replication_factor, command.min_isr}))
    return conflict("a cluster needs 1 to 7 replicas, and a min_isr of no more than these");
  state.cluster_id = command.cluster_id;
  state.replication_factor = command.replication_factor;
  state.min_isr = command.min_isr;
  return {};
}

Result<> change(State& state, const CreateCluster& command) {
  TRY(begin_cluster(state, command));
  if (command.partition_count == 0 || command.partition_count > kPartitionsMax)
    return conflict("a cluster needs 1 to 65536 partitions");
  for (std::uint32_t i = 0; i < command.partition_count; ++i) state.partitions[PartitionId(i)] = {};
  return {};
}

// Epochs go on, too: whoever still acts for the other cluster is out of date in this one.
Result<> change(State& state, const RestoreCluster& command) {
  TRY(begin_cluster(state, command));
  Result<State> left = decode_state(command.left);
  if (!left)
    return conflict("what the other cluster left is not readable: " + left.error().message);
  if (left->partitions.empty()) return conflict("what the other cluster left has no partitions");
  for (const auto& [id, before] : left->partitions) {
    PartitionState& partition = state.partitions[id];
    partition.leader_epoch = before.leader_epoch + 1;
    partition.partition_epoch = before.partition_epoch + 1;
    partition.flushed_offset = before.flushed_offset;
    partition.retired_rows = before.retired_rows;
  }
  state.next_segment_id = left->next_segment_id;
  state.segments = std::move(left->segments);
  if (command.with_searches) {
    state.searches = std::move(left->searches);
    state.feature_level = base::FeatureLevel::kSavedSearches;
  }
  if (left->feature_level >= base::FeatureLevel::kShipperEvents) {
    state.feature_level = left->feature_level;
    state.upgraded_ns = left->upgraded_ns;
    state.keys = std::move(left->keys);  // Empty unless the operator asked for them.
    state.records = left->records.without_transient();
  }
  return {};
}

// What CommitFlush says of one partition is what is so.
Result<> advance_partition(State& state, const CommitFlush::Advance& advance) {
  PartitionState& partition = *TRY(partition_of(state, advance.partition));
  TRY(expect_leader_epoch(advance.partition, partition, advance.leader_epoch));
  if (partition.flushed_offset != advance.expected_offset) {
    return conflict(name_of(advance.partition) + " is flushed to " +
                    std::to_string(partition.flushed_offset) + ", not " +
                    std::to_string(advance.expected_offset));
  }
  if (advance.flushed_offset <= advance.expected_offset) {
    return conflict(name_of(advance.partition) + " would not move forward");
  }
  partition.flushed_offset = advance.flushed_offset;
  return {};
}

Result<> change(State& state, const CommitFlush& command) {
  if (command.partitions.empty()) return conflict("nothing was flushed");
  auto rows = rows_by_partition(command.segments);
  std::map<PartitionId, OffsetRange> flushed;
  for (const CommitFlush::Advance& advance : command.partitions) {
    TRY(advance_partition(state, advance));
    flushed[advance.partition] = {advance.expected_offset, advance.flushed_offset};
    if (rows[advance.partition] != advance.flushed_offset - advance.expected_offset) {
      return conflict(name_of(advance.partition) + ": rows do not add up");
    }
  }
  for (const SegmentEntry& segment : command.segments) {
    for (const SegmentPart& part : segment.parts) {
      const auto range = flushed.find(part.partition);
      if (range == flushed.end() || part.offsets.begin < range->second.begin ||
          part.offsets.end > range->second.end) {
        return conflict("segment " + segment.object_key + " holds events that were not flushed");
      }
    }
  }
  if (!command.changes.empty()) TRY(change(state, ChangeRecords{command.changes}));
  return add_segments(state, command.segments);
}

Result<> change(State& state, const ReplaceSegments& command) {
  const auto removed = TRY(remove_segments(state, command.removed));
  if (rows_by_partition(removed) != rows_by_partition(command.added) ||
      total_rows(removed) != total_rows(command.added)) {
    return conflict("rows do not add up");
  }
  const Result<IndexDrops> drops = index_drops(state);
  // Older nodes apply the command regardless, and all nodes must reach the same state.
  if (!drops && state.feature_level >= base::FeatureLevel::kLevel9)
    return conflict(drops.error().message);
  const DropFilter dropped(drops ? *drops : IndexDrops());
  for (const SegmentEntry& segment : removed)
    if (dropped.hides(segment)) return conflict("the index " + segment.index + " was dropped");
  for (const auto& list : {removed, command.added}) {
    for (const SegmentEntry& segment : list) {
      if (segment.index != removed.front().index) return conflict("indexes do not agree");
    }
  }
  return add_segments(state, command.added, /*may_be_summarized=*/true);
}

Result<> check_remainder(const State& state, const SegmentEntry& before, const SegmentEntry& rest) {
  const bool may_be_summarized = !state.segments.summaries().empty();
  if (const std::string fault = find_fault(rest, may_be_summarized); !fault.empty())
    return conflict("segment " + rest.object_key + " " + fault);
  const auto was_there = [&](const SegmentPart& part) {
    return std::ranges::any_of(before.parts, [&](const SegmentPart& old) {
      return old.partition == part.partition && old.offsets == part.offsets &&
             old.rows >= part.rows;
    });
  };
  if (rest.index != before.index || rest.rows >= before.rows ||
      rest.object_key == before.object_key || !std::ranges::all_of(rest.parts, was_there))
    return conflict("segment " + rest.object_key + " is not a part of the one that it replaces");
  return {};
}

Result<> change(State& state, const EraseRows& command) {
  TRY(change(state, ChangeRecords{command.changes}));
  const SegmentEntry before = TRY(remove_segments(state, {command.segment})).front();
  TRY(check_mutable(state.records, before.index));
  if (before.object_key != command.object_key) return conflict("the segment has been rewritten");
  for (const SegmentPart& part : before.parts)
    state.partitions[part.partition].retired_rows += part.rows;
  if (!command.rest) return {};
  TRY(check_remainder(state, before, *command.rest));
  for (const SegmentPart& part : command.rest->parts)
    state.partitions[part.partition].retired_rows -= part.rows;
  auto rest = std::make_shared<SegmentEntry>(*command.rest);
  rest->id = command.segment;
  state.segments.put(std::move(rest));
  return {};
}

Result<> change(State& state, const DropSegments& command) {
  const auto removed = TRY(remove_segments(state, command.removed));
  if (command.immutable_revision != immutable_revision(state.records))
    for (const SegmentEntry& segment : removed) TRY(check_mutable(state.records, segment.index));
  for (const auto& [partition, rows] : rows_by_partition(removed)) {
    state.partitions[partition].retired_rows += rows;
  }
  return {};
}

}  // namespace

Result<State> apply_command(const State& state, const Command& command) {
  State next = state;
  TRY(std::visit([&](const auto& one) { return change(next, one); }, command));
  migrate_searches(next);
  enforce_replication_policy(next);
  summarize_old_segments(next);
  ++next.version;
  // The check visits every segment.
  if (base::checks_invariants() && next.segments.size() < 10'000) {
    if (const std::string fault = find_fault(next); !fault.empty())
      base::check_failed(__FILE__, __LINE__, fault.c_str());
    if (const std::string fault = find_transition_fault(state, next); !fault.empty())
      base::check_failed(__FILE__, __LINE__, fault.c_str());
  }
  return next;
}

}  // namespace lynxdb::metadata
