// The errors of work that is beyond a query's limits.
#pragma once

#include <cstddef>
#include <string_view>

#include "platform/base/memory_budget.h"
#include "platform/base/result.h"

namespace lynxdb::query {

// kOutOfBudget: `command` cannot go on within the query's memory, not even by spilling. It
// names the limit that refused.
Error out_of_memory(const base::MemoryBudget& budget, std::string_view command);
// The same if the node's pool above `budget` refused. Only if a retry may help is it advised, and
// the cause is then kPoolFull. `needed_bytes`: in all, if known. `remedy`: how to need less.
Error pool_exhausted(const base::MemoryBudget& budget, std::string_view command,
                     std::size_t needed_bytes = 0,
                     std::string_view remedy = "work on fewer rows or fields");

// kInvalidArgument, kCostlySearch. It does not quote the pattern, which may be part of a role's
// filter.
Error costly_search(std::size_t pattern_bytes, std::size_t text_bytes);

}  // namespace lynxdb::query
