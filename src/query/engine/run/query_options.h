// What a query is given beside its text: limits, times, and who opens its sources.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "data/event/stream_times.h"
#include "platform/base/result.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/execution/scan_request.h"
#include "query/spl2/ast.h"

namespace lynxdb::lookups {
class Tables;  // lookups/table.h
class Writer;  // lookups/table_write.h
}  // namespace lynxdb::lookups

namespace lynxdb::query {

class ResultCache;  // cache/result_cache.h
struct ViewSchema;  // plan/view_states.h

// The times at which segments may have copies of pushed entries, in any order.
struct PossibleCopies {
  event::StreamTimes marked{};  // Summaries count these apart.
  event::StreamTimes unchecked{};
};

struct QueryOptions {
  std::size_t memory_limit_bytes = std::size_t{1} << 30U;  // Then operators spill.
  std::size_t threads = 1;
  std::string spill_directory;  // Created when the first operator spills.
  std::uint64_t spill_bytes_max = std::uint64_t{10} << 30U;
  std::int64_t now_ns = 0;
  std::optional<std::int64_t> from_ns;  // from <= _time < to
  std::optional<std::int64_t> to_ns;
  std::optional<std::chrono::milliseconds> timeout;
  // Stored events come as an index gives them: newest first, of equal times the later one first.
  bool newest_first = false;
  // Sources are told as text what could be done where their rows are (ScanRequest::shard_text).
  bool describes_shards = false;
  // Ends the query from outside, also while start() runs its CTEs; and memory that several queries
  // share, beside their own limits. Both may be null, and must outlive the query.
  const Cancellation* cancellation = nullptr;
  base::MemoryBudget* memory_pool = nullptr;
  CpuShare* cpu = nullptr;                    // Execution::cpu; outlives the query.
  std::shared_ptr<lookups::Tables> tables{};  // Null: there are none.
  std::shared_ptr<lookups::Writer> writer{};  // Null: commands that write are refused.
  // The materialised view that these sources name, or null. Empty: there are no views.
  std::function<Result<std::shared_ptr<const ViewSchema>>(const std::vector<spl2::SourceName>&)>
      find_view{};
  // For what the coordinator learns about events; may be null. Queries with the same scope must see
  // the same events and fields.
  ResultCache* result_cache = nullptr;
  std::function<std::string()> cache_scope{};
  // Of the segments of these sources that have events at the (joined) times. Empty: not known.
  std::function<Result<PossibleCopies>(const std::vector<spl2::SourceName>&,
                                       const event::StreamTimes&, const Cancellation&)>
      possible_copies{};
};

// Opens what a pipeline reads (never CTEs: the engine runs those itself). Called once per pipeline
// that reads stored events; `names` is empty for the default source.
using OpenSource = std::function<Result<SourcePtr>(
    const std::vector<spl2::SourceName>& names, const ScanRequest& request, Execution& execution)>;

}  // namespace lynxdb::query
