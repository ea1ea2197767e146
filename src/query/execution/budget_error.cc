#include "query/execution/budget_error.h"

#include <fmt/format.h>

#include "query/execution/interrupted.h"

namespace lynxdb::query {

Error costly_search(std::size_t pattern_bytes, std::size_t text_bytes) {
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("a regular expression of {} bytes is too complex for a text of {} bytes",
                           pattern_bytes, text_bytes),
               "use smaller repeat counts and fewer groups, or shorten the text first"}
      .caused_by(ErrorCause::kCostlySearch);
}

Error pool_exhausted(const base::MemoryBudget& budget, std::string_view command,
                     std::size_t needed_bytes, std::string_view remedy) {
  // A query that takes most of the pool itself would fail again, so no retry is invited.
  const base::MemoryPool& pool = *budget.node_pool();
  const bool is_too_large = needed_bytes > pool.limit_bytes() ||
                            (&budget != &pool && budget.peak_bytes() > pool.limit_bytes() / 2);
  return Error{ErrorCode::kOutOfBudget,
               fmt::format("{}: needs more memory than is left in the node's query pool of {} "
                           "bytes (query.global_query_pool_bytes)",
                           command, pool.limit_bytes()),
               fmt::format("{}{}, or enlarge the pool",
                           is_too_large ? "" : "retry when fewer queries run, ", remedy)}
      .caused_by(is_too_large ? ErrorCause::kNone : ErrorCause::kPoolFull);
}

Error out_of_memory(const base::MemoryBudget& budget, std::string_view command) {
  // take_expression_memory() also refuses once the query must stop.
  if (const Result<> running = current_cancellation().check(); !running) return running.error();
  if (budget.is_limited_by_pool()) return pool_exhausted(budget, command);
  return {ErrorCode::kOutOfBudget,
          fmt::format("{}: needs more than the query's memory limit of {} bytes "
                      "(--max-memory, query.max_query_memory_bytes)",
                      command, budget.limit_bytes()),
          "raise the limit, or filter or summarise rows before this command"};
}

}  // namespace lynxdb::query
