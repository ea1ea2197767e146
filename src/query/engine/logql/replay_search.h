// Finds the samples of a scan that come from copies of pushed entries, reading as little as it can
// (docs/decisions/045-logql.md).
#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "platform/base/memory_budget.h"
#include "query/engine/logql/replay_records.h"
#include "query/engine/run/rereading.h"

namespace lynxdb::query {

// The samples that a group has in excess.
struct Surplus {
  std::uint64_t group = 0;  // sample_group()
  std::int64_t count = 0;
  double sum = 0;
  double squares = 0;  // Of the distances from their mean.

  double mean() const { return sum / static_cast<double>(count); }
  void add(const Surplus& more);
};
using SurplusByGroup = std::unordered_map<std::uint64_t, Surplus>;

struct ScanRecords {
  std::vector<SampleRun> runs;
  std::vector<MarkedCopies> marked;
};

// `records`, which it sorts, came from `scan.before`: filters, logql_samples and stats. Adds the
// result to `memory`. Errors: those of reading, kOutOfBudget, and kInvalidArgument for other
// commands.
Result<SurplusByGroup> find_replays(ScanRecords& records, const Rereading& scan,
                                    base::MemoryReservation& memory);

}  // namespace lynxdb::query
