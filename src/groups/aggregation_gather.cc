// What MergedGroups does so that rows can be sorted in memory, and as few as possible.
#include <algorithm>
#include <atomic>
#include <functional>
#include <thread>

#include "execution/expression_memory.h"
#include "groups/aggregation_partitions.h"
#include "groups/first_groups.h"
#include "groups/shared_groups.h"

namespace lynxdb::query {
namespace {

// All groups of a partition that has files; null if they do not fit beside what else is in memory.
Result<std::unique_ptr<GroupSet>> read_if_it_fits(
    const std::shared_ptr<const AggregationSpec>& spec, const GroupPartition& partition,
    base::MemoryReservation& memory, Execution& execution) {
  auto groups = std::make_unique<GroupSet>(spec);
  for (const std::unique_ptr<SpillFile>& file : partition.files) {
    TRY(file->rewind());
    while (const std::optional<std::string> block = TRY(file->next_bytes())) {
      TRY(execution.cancellation.check());
      TRY(groups->merge_encoded(*block));
      if (!memory.resize(groups->memory_bytes() + partition.memory.bytes()))
        return std::unique_ptr<GroupSet>();
    }
  }
  if (partition.groups) groups->merge(*partition.groups);
  TRY(execution.cancellation.check());
  return groups;
}

}  // namespace

Result<bool> MergedGroups::keep_first_groups(GroupPartition& partition) {
  const ExpressionMemory scope(execution_);  // For interrupted().
  base::MemoryReservation memory(execution_.memory);
  std::unique_ptr<GroupSet> read;
  if (!partition.files.empty()) {
    read = TRY(read_if_it_fits(spec_, partition, memory, execution_));
    if (!read) return false;
  }
  const GroupSet* const all = read ? read.get() : partition.groups.get();
  if (all == nullptr) return true;
  const std::vector<std::uint32_t> first = first_groups(*all);
  TRY(execution_.cancellation.check());
  if (first.size() > std::max(kBatchRows, all->size() / 4)) return false;
  if (first.size() == all->size() && !read) return true;

  GroupPartition kept{.groups = std::make_unique<GroupSet>(spec_),
                      .memory = base::MemoryReservation(execution_.memory)};
  std::string entries;
  for (const std::uint32_t group : first) all->encode(group, entries);
  TRY(kept.groups->merge_encoded(entries));
  if (!kept.memory.resize(kept.groups->memory_bytes())) return false;
  partition = std::move(kept);
  return true;
}

Result<> MergedGroups::keep_first_groups() {
  // Those in memory first: they make room for the others.
  std::vector<GroupPartition*> order;
  for (GroupPartition& partition : partitions_) order.push_back(&partition);
  std::ranges::sort(order, std::greater(),
                    [](const GroupPartition* partition) { return partition->memory.bytes(); });
  std::atomic<std::size_t> next{0};
  const auto work = [&]() -> Result<> {
    for (std::size_t p = next++; p < partitions_.size(); p = next++)
      if (!TRY(keep_first_groups(*order[p]))) next = partitions_.size();
    return {};
  };
  std::vector<Result<>> results(std::clamp<std::size_t>(execution_.threads, 1, kGroupPartitions));
  std::vector<std::thread> others;
  for (std::size_t i = 1; i < results.size(); ++i)
    others.emplace_back([&, i] { results[i] = work(); });
  results[0] = work();
  for (std::thread& thread : others) thread.join();
  for (const Result<>& result : results)
    if (!result) return result;
  return {};
}

Result<> MergedGroups::unite() {
  std::size_t bytes = 0;
  for (const GroupPartition& partition : partitions_) {
    if (!partition.files.empty()) return {};
    bytes += partition.memory.bytes();
  }
  // Sorting them takes about as much again.
  if (bytes > resident_group_bytes_max(execution_) / 2 || !memory_.resize(2 * bytes)) return {};
  const ExpressionMemory scope(execution_);  // For interrupted().
  groups_ = std::make_unique<GroupSet>(spec_);
  for (GroupPartition& partition : partitions_) {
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
  if (spec_->first_rows) TRY(keep_first_groups());
  return unite();
}

}  // namespace lynxdb::query
