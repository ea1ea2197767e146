// The aggregates of each row's group, when the groups do not fit in memory.
//
// Keys and arguments are spread over files by key. Each file is grouped alone, or spread again, and
// gives a file of results in the order of its rows. A byte for each row says which file has its
// result, so nothing is sorted.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <string>

#include "query/execution/spill.h"
#include "query/groups/group_partition.h"

namespace lynxdb::query {

// First `add` all rows, then `finish`, then `next` until it gives nothing. Belongs to one thread.
// Errors: kOutOfBudget, kIo, kCancelled, kTimeout.
class EventstatsOnDisk {
 public:
  EventstatsOnDisk(std::shared_ptr<const AggregationSpec> spec, Execution& execution,
                   unsigned depth = 0);

  Result<> add(const GroupRows& rows);
  Result<> finish();
  // Results of the next events, a column for each aggregate. An event of several groups has those
  // of the first one.
  Result<std::optional<event::EventBatch>> next();

 private:
  struct Part {
    std::unique_ptr<SpillFile> file;  // Rows, then their results; null without any.
    event::EventBatch results;        // Read, and not yet given out.
  };

  Result<std::unique_ptr<SpillFile>> new_file() const;
  Result<std::unique_ptr<SpillFile>> results_of(SpillFile& rows);
  // False if the groups do not fit.
  Result<bool> compute_in_memory(SpillFile& rows, SpillFile& out);
  Result<> compute_in_parts(SpillFile& rows, SpillFile& out);
  Result<> write_results(GroupSet& groups, SpillFile& rows, SpillFile& out);
  Result<event::EventBatch> follow_routes();

  const std::shared_ptr<const AggregationSpec> spec_;
  Execution& execution_;
  const unsigned depth_;
  std::array<Part, kGroupPartitions> parts_;
  std::unique_ptr<SpillFile> routes_;  // A block for each batch.
  std::string routes_left_;            // Of the block that was read last.
};

}  // namespace lynxdb::query
