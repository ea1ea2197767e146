#include "query/groups/aggregation_partitions.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "query/execution/budget_error.h"
#include "query/execution/expression_memory.h"
#include "query/groups/merge_turn.h"
#include "query/groups/shared_groups.h"

namespace lynxdb::query {

MergedGroups::MergedGroups(std::shared_ptr<const AggregationSpec> spec,
                           std::vector<std::unique_ptr<PartialAggregation>> parts,
                           Execution& execution)
    : spec_(std::move(spec)),
      parts_(std::move(parts)),
      execution_(execution),
      memory_(execution.memory) {}

Result<> MergedGroups::prepare() {
  if (std::exchange(prepared_, true)) return {};
  std::shared_ptr<SharedGroups> shared;
  for (const auto& part : parts_) {
    if (part->impl().shared && part->impl().shared->is_used()) shared = part->impl().shared;
    partitioned_ = partitioned_ || shared || part->impl().spilled();
  }
  if (shared) TRY(merge_in(*shared));
  if (!partitioned_) TRY(merge_in_memory());
  if (!partitioned_) return {};

  for (const auto& part : parts_) {
    if (!shared) TRY(part->impl().spill());
    if (!part->impl().spilled()) continue;
    std::vector<std::unique_ptr<SpillFile>> files = TRY(part->impl().files->finish());
    partitions_.resize(files.size());
    for (std::size_t p = 0; p < files.size(); ++p)
      if (files[p]) partitions_[p].files.push_back(std::move(files[p]));
  }
  parts_.clear();
  return {};
}

// All that the parts have in memory, also where they shared with others.
Result<> MergedGroups::merge_in(SharedGroups& shared) {
  partitions_.resize(kGroupPartitions);
  const auto take_files = [&](std::vector<GroupPartition>& taken, std::size_t p) {
    std::ranges::move(taken[p].files, std::back_inserter(partitions_[p].files));
  };
  for (const auto& part : parts_) {
    const MergeTurn turn(execution_);
    TRY(part->impl().share(shared));
    SharedGroups* const other = part->impl().shared.get();
    if (other == nullptr || other == &shared || !other->is_used()) continue;
    std::vector<GroupPartition> taken = TRY(other->finish());
    for (std::size_t p = 0; p < kGroupPartitions; ++p) {
      if (taken[p].groups) TRY(shared.merge(*taken[p].groups));
      for (std::string& block : taken[p].blocks) TRY(shared.keep(p, std::move(block)));
      take_files(taken, p);
      taken[p] = {};
    }
  }
  std::vector<GroupPartition> taken = TRY(shared.finish());
  for (std::size_t p = 0; p < kGroupPartitions; ++p) {
    partitions_[p].groups = std::move(taken[p].groups);
    partitions_[p].blocks = std::move(taken[p].blocks);
    partitions_[p].memory = std::move(taken[p].memory);
    take_files(taken, p);
  }
  return {};
}

Result<> MergedGroups::spill(GroupPartition& partition) {
  std::unique_ptr<SpillFile> file;
  TRY(move_to_file(partition, file, *spec_, execution_));
  if (!file) return {};
  TRY(file->finish());
  partition.files.push_back(std::move(file));
  return {};
}

Result<> MergedGroups::spill_partitions() {
  for (GroupPartition& partition : partitions_) TRY(spill(partition));
  return {};
}

Result<> MergedGroups::make_room_to_read(GroupPartition& partition) {
  std::size_t bytes = 0;
  for (const GroupPartition& each : partitions_) bytes += each.memory.bytes();
  return bytes > execution_.memory.limit_bytes() / 4 ? spill_partitions() : spill(partition);
}

// Adds up the shares in the first one; gives up (partitioned_) when they do not fit together.
Result<> MergedGroups::merge_in_memory() {
  while (parts_.size() > 1) {
    const MergeTurn turn(execution_);
    TRY(execution_.cancellation.check());
    PartialAggregation::Impl& first = parts_.front()->impl();
    ExpressionMemory scope(execution_);  // For interrupted().
    first.groups->merge(*parts_.back()->impl().groups, &execution_);
    TRY(execution_.cancellation.check());
    parts_.pop_back();
    TRY(first.settle());
    if (first.spilled()) {
      partitioned_ = true;
      return {};
    }
  }
  if (parts_.empty()) {
    groups_ = std::make_unique<GroupSet>(spec_);
    return {};
  }
  groups_ = std::move(parts_.front()->impl().groups);
  memory_ = std::move(parts_.front()->impl().memory);
  parts_.clear();
  return {};
}

Result<const GroupSet*> MergedGroups::load(std::size_t partition) {
  TRY(group_resident());
  return read(partition);
}

Result<const GroupSet*> MergedGroups::read(std::size_t partition) {
  if (!partitioned_ || loaded_ == partition) return groups_.get();
  GroupPartition& shares = partitions_[partition];
  if (shares.is_grouped() && shares.groups) return shares.groups.get();
  if (!shares.is_grouped()) TRY(make_room_to_read(shares));
  while (!TRY(read_or_split(partition)));
  loaded_ = partition;
  return groups_.get();
}

void MergedGroups::unload() {
  if (!partitioned_) return;
  loaded_.reset();
  groups_.reset();
  memory_.clear();
}

void MergedGroups::drop(std::size_t partition) {
  if (partitioned_) partitions_[partition] = {};
}

Result<bool> MergedGroups::read_or_split(std::size_t partition) {
  loaded_.reset();
  groups_ = std::make_unique<GroupSet>(spec_);
  const ExpressionMemory scope(execution_);  // For interrupted().
  BlockReader blocks(partitions_[partition]);
  while (const std::optional<std::string_view> block = TRY(blocks.next())) {
    TRY(add_block(*block, *groups_));
    TRY(execution_.cancellation.check());
    if (account()) continue;
    TRY(spill_partitions());
    if (account()) continue;
    TRY(split(partition, blocks));
    return false;
  }
  return true;
}

// The groups in memory hold what came before `rest`.
Result<> MergedGroups::split(std::size_t partition, BlockReader& rest) {
  const unsigned splits = partitions_[partition].splits;
  if (groups_->size() < 2 || splits == kSplitsMax)
    return out_of_memory(execution_.memory, spec_->command);
  GroupFiles parts(execution_, *spec_, splits + 1);
  const auto write = [&]() -> Result<> {
    TRY(parts.add(*groups_));
    groups_ = std::make_unique<GroupSet>(spec_);
    memory_.clear();
    return {};
  };
  TRY(write());
  while (const std::optional<std::string_view> block = TRY(rest.next())) {
    TRY(add_block(*block, *groups_));
    TRY(execution_.cancellation.check());
    if (!account()) TRY(write());
  }
  TRY(write());

  std::vector<GroupPartition> split_up;
  for (std::unique_ptr<SpillFile>& part : TRY(parts.finish())) {
    if (!part) continue;
    split_up.push_back({.splits = splits + 1});
    split_up.back().files.push_back(std::move(part));
  }
  const auto place =
      partitions_.erase(partitions_.begin() + static_cast<std::ptrdiff_t>(partition));
  partitions_.insert(place, std::make_move_iterator(split_up.begin()),
                     std::make_move_iterator(split_up.end()));
  return {};
}

Result<> encode_groups(std::shared_ptr<const AggregationSpec> spec,
                       std::vector<std::unique_ptr<PartialAggregation>> parts, Execution& execution,
                       const std::function<bool(std::string)>& take) {
  constexpr std::size_t kEncodedBytes = std::size_t{256} << 10U;
  MergedGroups merged(std::move(spec), std::move(parts), execution);
  TRY(merged.prepare());
  std::string block;
  for (std::size_t p = 0; p < merged.partitions(); ++p) {
    const GroupSet& groups = *TRY(merged.load_once(p));
    for (std::uint32_t group = 0; group < groups.size();) {
      {
        const MergeTurn turn(execution);
        while (group < groups.size() && block.size() < kEncodedBytes) groups.encode(group++, block);
      }
      if (block.size() < kEncodedBytes) continue;
      TRY(execution.cancellation.check());
      if (!take(std::exchange(block, {}))) return {};
    }
    merged.drop(p);
  }
  if (!block.empty()) (void)take(std::move(block));
  return {};
}

// Twice: their rows are built beside them. One group cannot be split, so it may use up everything.
bool MergedGroups::account() {
  const std::size_t bytes = groups_->memory_bytes();
  return memory_.resize(2 * bytes) || (groups_->size() < 2 && memory_.resize(bytes));
}

}  // namespace lynxdb::query
