// What MergedGroups does on several threads: it groups partitions in memory, and keeps as few
// groups as are needed.
#include <algorithm>
#include <atomic>
#include <functional>
#include <utility>

#include "query/execution/allocation_meter.h"
#include "query/execution/expression_memory.h"
#include "query/execution/parallel_tasks.h"
#include "query/execution/spill.h"
#include "query/groups/aggregation_partitions.h"
#include "query/groups/first_groups.h"
#include "query/groups/merge_turn.h"
#include "query/groups/shared_groups.h"

namespace lynxdb::query {
namespace {

// Partitions that load_once() has in memory, at most.
constexpr std::size_t kPartitionsAhead = 4;

}  // namespace

Result<> MergedGroups::for_each(std::span<GroupPartition* const> partitions,
                                const std::function<Result<bool>(GroupPartition&)>& work) {
  std::atomic<bool> has_ended{false};
  const auto task = [&, meter = AllocationMeter::current()](std::size_t p) -> Result<> {
    if (has_ended) return {};
    const MeterScope metered(meter);
    const ExpressionMemory scope(execution_);  // For interrupted().
    const MergeTurn turn(execution_);
    if (!TRY(work(*partitions[p]))) has_ended = true;
    return {};
  };
  return run_tasks(partitions.size(), execution_, task);
}

Result<std::optional<GroupPartition>> MergedGroups::read_if_it_fits(
    const GroupPartition& partition) {
  GroupPartition all{.groups = std::make_unique<GroupSet>(spec_),
                     .memory = base::MemoryReservation(execution_.memory),
                     .splits = partition.splits};
  const auto last_fill = [&] {
    const base::MutexLock lock(fill_mutex_);
    return fill_;
  };
  if (partition.splits == 0) all.groups->reserve(last_fill());
  const std::size_t grouped_bytes = partition.groups ? partition.groups->memory_bytes() : 0;
  BlockReader blocks(partition);
  while (const std::optional<std::string_view> block = TRY(blocks.next())) {
    TRY(add_block(*block, *all.groups));
    TRY(execution_.cancellation.check());
    if (!all.memory.resize(all.groups->memory_bytes() + grouped_bytes))
      return std::optional<GroupPartition>();
  }
  if (partition.groups) all.groups->merge(*partition.groups);
  TRY(execution_.cancellation.check());
  const base::MutexLock lock(fill_mutex_);
  fill_ = all.groups->table().fill();
  return std::optional(std::move(all));
}

Result<bool> MergedGroups::group(GroupPartition& partition) {
  if (partition.is_grouped()) return true;
  std::optional<GroupPartition> all = TRY(read_if_it_fits(partition));
  // Half of the query's memory is left to what is made of the groups.
  if (!all || !all->memory.resize(all->groups->memory_bytes()) ||
      execution_.memory.used_bytes() > execution_.memory.limit_bytes() / 2)
    return false;
  partition = *std::move(all);
  return true;
}

Result<> MergedGroups::group_resident() {
  if (!partitioned_ || std::exchange(resident_grouped_, true)) return {};
  std::vector<GroupPartition*> waiting;
  std::atomic<std::size_t> bytes{0};
  for (GroupPartition& partition : partitions_) {
    bytes += partition.memory.bytes();
    if (partition.files.empty() && !partition.blocks.empty()) waiting.push_back(&partition);
  }
  return for_each(waiting, [&](GroupPartition& partition) -> Result<bool> {
    const std::size_t before = partition.memory.bytes();
    if (bytes > resident_bytes_max(execution_) || !TRY(group(partition))) return false;
    bytes += partition.memory.bytes() - before;
    return true;
  });
}

Result<const GroupSet*> MergedGroups::load_once(std::size_t partition) {
  // With little memory, partitions are split: what does not fit would be read in vain.
  const bool is_ahead_worthwhile = partitioned_ && !is_tight_ && loaded_ != partition;
  if (is_ahead_worthwhile && !partitions_[partition].is_grouped()) {
    unload();
    const std::size_t count = std::clamp<std::size_t>(execution_.threads, 1, kPartitionsAhead);
    std::vector<GroupPartition*> next;
    for (std::size_t p = partition; p < std::min(partition + count, partitions_.size()); ++p)
      next.push_back(&partitions_[p]);
    TRY(for_each(next, [&](GroupPartition& each) { return group(each); }));
    is_tight_ = !partitions_[partition].is_grouped();
  }
  return read(partition);
}

Result<bool> MergedGroups::cut(GroupPartition& partition, const See& see) {
  std::optional<GroupPartition> read;
  if (!partition.is_grouped()) {
    read = TRY(read_if_it_fits(partition));
    if (!read) return false;
  }
  const GroupSet* const all = (read ? *read : partition).groups.get();
  if (all == nullptr) return true;
  const std::vector<std::uint32_t> first = first_groups(*all, execution_);
  TRY(execution_.cancellation.check());
  if (first.size() > std::max(kBatchRows, all->size() / 4)) return false;
  const auto done = [&] {
    if (see) see(*all);
    return partition.is_cut = true;
  };
  if (first.size() == all->size() && !read) return done();

  GroupPartition kept{.groups = std::make_unique<GroupSet>(spec_),
                      .memory = base::MemoryReservation(execution_.memory),
                      .is_cut = true};
  std::string entries;
  for (const std::uint32_t group : first) all->encode(group, entries);
  TRY(kept.groups->merge_encoded(entries));
  if (!kept.memory.resize(kept.groups->memory_bytes())) return false;
  done();
  partition = std::move(kept);
  return true;
}

Result<> MergedGroups::keep_first_groups(const See& see) {
  if (std::exchange(first_kept_, true)) return {};
  if (partitioned_ && !spec_->keys.empty() && spec_->first_rows) {
    unload();
    // Those in memory first: they make room for the others.
    std::vector<GroupPartition*> order;
    for (GroupPartition& partition : partitions_) order.push_back(&partition);
    std::ranges::sort(order, std::greater(),
                      [](const GroupPartition* partition) { return partition->memory.bytes(); });
    TRY(for_each(order, [&](GroupPartition& partition) { return cut(partition, see); }));
  }
  for (std::size_t p = 0; see && p < partitions(); ++p)
    if (!partitioned_ || !partitions_[p].is_cut) see(*TRY(load(p)));
  return {};
}

Result<> MergedGroups::unite() {
  const auto has_files = [](const GroupPartition& partition) { return !partition.files.empty(); };
  if (std::ranges::any_of(partitions_, has_files)) return {};
  TRY(group_resident());
  std::size_t bytes = 0;
  for (const GroupPartition& partition : partitions_) {
    if (!partition.is_grouped()) return {};
    bytes += partition.memory.bytes();
  }
  // Sorting them takes about as much again.
  if (bytes > resident_bytes_max(execution_) / 2 || !memory_.resize(2 * bytes)) return {};
  const ExpressionMemory scope(execution_);  // For interrupted().
  groups_ = std::make_unique<GroupSet>(spec_);
  for (GroupPartition& partition : partitions_) {
    const MergeTurn turn(execution_);
    if (partition.groups) groups_->merge(*partition.groups);
    TRY(execution_.cancellation.check());
    partition = {};
  }
  memory_.resize(groups_->memory_bytes());
  partitioned_ = false;
  return {};
}

Result<> MergedGroups::gather() {
  if (!partitioned_ || spec_->keys.empty()) return {};
  unload();
  TRY(keep_first_groups());
  return unite();
}

}  // namespace lynxdb::query
