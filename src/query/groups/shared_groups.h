// Many groups, kept once for all workers: in partitions by a hash of their key, each with a lock.
//
// A worker begins with groups of its own, which is fastest while they are few. Many would be in
// memory once for each worker, and their merge would take as long as their making.
//
// Where keys hardly repeat, partitions keep the rows instead. Those are grouped at the end, one
// partition at a time, so that each row meets a hash table once and most tables never exist at
// once.
#pragma once

#include <array>
#include <atomic>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "query/groups/aggregation_impl.h"

namespace lynxdb::query {

// Thread-safe. Errors: kOutOfBudget, kIo, kCancelled, kTimeout.
class SharedGroups {
 public:
  struct Limits {
    // A worker shares if a key hardly repeats in this many first rows,
    std::size_t sample_rows = 0;
    // or has more values than this and most rows bring a new one, or if its groups take more memory
    // than that.
    std::size_t own_values_max = 0;
    std::size_t own_bytes_max = 0;
    // Shared groups beyond this go to disk, even if the query may use more.
    std::size_t resident_bytes_max = 0;
  };

  // For that many workers; null where they are better off without.
  static std::shared_ptr<SharedGroups> make(std::shared_ptr<const AggregationSpec> spec,
                                            Execution& execution, std::size_t workers);
  SharedGroups(std::shared_ptr<const AggregationSpec> spec, Execution& execution, Limits limits);

  const Limits& limits() const { return limits_; }
  bool is_used() const { return is_used_.load(std::memory_order_relaxed); }
  // Whether a worker should hand over the groups that it made of `rows` rows. `samples` are its
  // own.
  bool wants(const GroupSet& own, std::size_t rows, KeySamples& samples) const;

  Result<> merge(const GroupSet& groups);
  // Adds the rows from `first` on.
  Result<> add(const GroupRows& rows, std::size_t first);
  // A block (group_partition.h) of that partition.
  Result<> keep(std::size_t partition, std::string block);
  // Gives everything away, once nobody adds any more.
  Result<std::vector<GroupPartition>> finish();

 private:
  struct Part {
    std::mutex mutex;     // base::Mutex cannot be tried.
    GroupPartition held;  // Without files.
    std::size_t block_bytes = 0;
    std::atomic<std::size_t> rows{0};  // That ever came.
    std::mutex file_mutex;
    std::unique_ptr<SpillFile> file;  // Null until the first spill.
  };

  // `rows_so_far`: of their partition.
  bool should_keep(const GroupRows& rows, std::size_t rows_so_far) const;
  std::size_t resident_limit() const;
  GroupSet& groups_of(Part& part);
  Result<> group(Part& part, std::unique_lock<std::mutex> lock, const GroupRows& rows);
  // Accounts for what the part holds, or spills it, while others go on with the part.
  Result<> settle(Part& part, std::unique_lock<std::mutex> lock);

  const std::shared_ptr<const AggregationSpec> spec_;
  Execution& execution_;
  const Limits limits_;
  std::array<Part, kGroupPartitions> parts_;
  std::atomic<bool> is_used_{false};
  std::atomic<std::size_t> resident_bytes_{0};
  std::atomic<std::size_t> spilled_bytes_{0};      // As they were in memory.
  std::atomic<std::size_t> probe_groups_{0};       // That rows ever made in one of the parts.
  std::atomic<std::size_t> probe_group_bytes_{0};  // Of each.
  std::atomic<std::size_t> turns_{0};
};

}  // namespace lynxdb::query
