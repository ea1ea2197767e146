// The part of a group-by's keys that hashes to one place, and the blocks in which it waits.
//
//   block := entries 0 | rows 1     as GroupSet and GroupRows encode them
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/memory_budget.h"
#include "query/execution/spill.h"
#include "query/groups/aggregation_groups.h"

namespace lynxdb::query {

// Spilled or shared groups lie in this many partitions, by a hash of their key: a group's shares
// from all workers and all spills meet in one of them, which is then merged in memory. Without keys
// there is one group and one file.
inline constexpr std::size_t kGroupPartitions = 32;
// `hash`: of GroupTable. Its low bits are for the tables within a partition.
inline std::size_t group_partition(std::uint64_t hash) {
  return (hash >> 32U) * kGroupPartitions >> 32U;
}

// Large enough to write well, small beside any sensible budget.
inline constexpr std::size_t kEntriesBlockBytes = 64U << 10U;

// Its groups are what all of these hold together.
struct GroupPartition {
  std::unique_ptr<GroupSet> groups{};  // May be null.
  std::vector<std::string> blocks{};
  base::MemoryReservation memory{};                 // Of these two.
  std::vector<std::unique_ptr<SpillFile>> files{};  // Finished.
  unsigned splits = 0;
  bool is_cut = false;  // It has only the groups that first_groups() chose.

  bool is_grouped() const { return blocks.empty() && files.empty(); }
};

// These write to `file`, which is made if it is null and there is anything to write.
// `entries` is empty afterwards.
Result<> append_entries(std::string& entries, std::unique_ptr<SpillFile>& file, SpillSpace& space);
// What the partition has in memory, which it gives back.
Result<> move_to_file(GroupPartition& partition, std::unique_ptr<SpillFile>& file,
                      const AggregationSpec& spec, Execution& execution);

// `scratch` spares the block its growth.
std::string block_of_rows(const GroupRows& rows, const AggregationSpec& spec, std::string& scratch);
// Leaves anything once interrupted(). Error: kCorruption.
Result<> add_block(std::string_view block, GroupSet& groups);

// The blocks of a partition, from its files and from memory. Borrows it.
class BlockReader {
 public:
  explicit BlockReader(const GroupPartition& partition) : partition_(partition) {}

  // Valid until the next call. Errors: kIo, kCorruption.
  Result<std::optional<std::string_view>> next();

 private:
  const GroupPartition& partition_;
  std::size_t file_ = 0;
  std::size_t block_ = 0;
  std::optional<std::string> read_;  // Of that file; none before its first block.
};

}  // namespace lynxdb::query
