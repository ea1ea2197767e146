// The workers' shares put together, partition by partition: one partition when the groups are few,
// else those of the shared groups and the spill files.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "platform/base/mutex.h"
#include "query/groups/aggregation_impl.h"

namespace lynxdb::query {

// Belongs to one thread.
class MergedGroups {
 public:
  MergedGroups(std::shared_ptr<const AggregationSpec> spec,
               std::vector<std::unique_ptr<PartialAggregation>> parts, Execution& execution);

  // Call it first; more calls do nothing. Errors: kOutOfBudget, kIo, kCancelled...
  Result<> prepare();
  // Leaves out groups that AggregationSpec::first_rows does not need, where that saves much. Before
  // that, `see` gets each group once, on several threads. Only the first call does anything.
  // Errors: as prepare().
  using See = std::function<void(const GroupSet&)>;
  Result<> keep_first_groups(const See& see = nullptr);
  // For rows: does that, and makes one partition of all, as far as memory allows.
  Result<> gather();
  // May become more when a partition is loaded for the first time.
  std::size_t partitions() const { return partitioned_ ? partitions_.size() : 1; }
  // The groups of one partition, complete: no other partition has one of them.
  // Valid until the next call. Partitions may be read several times. One that does not fit
  // in memory is split: its first part takes its place, the others follow.
  Result<const GroupSet*> load(std::size_t partition);
  // The same for who reads them in order and drops each: the next few are made side by side.
  Result<const GroupSet*> load_once(std::size_t partition);
  // Forgets the loaded groups, to make room.
  void unload();
  // A partition that nobody will load again gives its memory and files back.
  void drop(std::size_t partition);

  const AggregationSpec& spec() const { return *spec_; }
  Execution& execution() { return execution_; }

 private:
  Result<> merge_in_memory();
  Result<> merge_in(SharedGroups& shared);
  // These move what partitions have in memory to their files: one, all, or the one that is to be
  // read and the others only if they take much of the query's memory.
  Result<> spill(GroupPartition& partition);
  Result<> spill_partitions();
  Result<> make_room_to_read(GroupPartition& partition);
  // Calls `work` for these partitions, side by side, until it gives false.
  Result<> for_each(std::span<GroupPartition* const> partitions,
                    const std::function<Result<bool>(GroupPartition&)>& work);
  // All groups of a partition that has blocks or files, in one set; none if they do not fit beside
  // what else is in memory. Thread-safe.
  Result<std::optional<GroupPartition>> read_if_it_fits(const GroupPartition& partition);
  // Makes it is_grouped(). False, with nothing done, if it does not fit. Thread-safe.
  Result<bool> group(GroupPartition& partition);
  // Groups those that have no files, as far as groups may stay in memory. Only the first call does.
  Result<> group_resident();
  // False, with nothing done, when that saves little or needs too much memory. Thread-safe.
  Result<bool> cut(GroupPartition& partition, const See& see);
  Result<> unite();
  Result<const GroupSet*> read(std::size_t partition);
  // Whether the groups of the partition fit in memory; splits it if not.
  Result<bool> read_or_split(std::size_t partition);
  Result<> split(std::size_t partition, BlockReader& rest);
  // Takes the loaded groups from the budget; false when they do not fit.
  bool account();

  std::shared_ptr<const AggregationSpec> spec_;
  std::vector<std::unique_ptr<PartialAggregation>> parts_;
  Execution& execution_;
  bool prepared_ = false;
  bool partitioned_ = false;
  bool resident_grouped_ = false;
  bool first_kept_ = false;
  bool is_tight_ = false;                   // A partition did not fit beside the others.
  std::vector<GroupPartition> partitions_;  // When partitioned.
  std::optional<std::size_t> loaded_;
  std::unique_ptr<GroupSet> groups_;
  base::MemoryReservation memory_;
  base::Mutex fill_mutex_;
  // Of the partition that was read last; the next one will be about as large.
  GroupTable::Fill fill_ GUARDED_BY(fill_mutex_);
};

// The rows of merged groups, sorted by key, in batches.
OperatorPtr sorted_rows(std::unique_ptr<MergedGroups> groups);

}  // namespace lynxdb::query
