// How much of a query's memory its batches may take. The more of the node's pool is in use, the
// smaller and fewer they become, so a scan never fails or waits for lack of it.
#pragma once

#include <algorithm>
#include <cstddef>

#include "platform/base/memory_budget.h"
#include "query/execution/execution.h"

namespace lynxdb::query {

// The pools of one node, shared by its own queries and the fragments that it runs for others.
struct QueryPools {
  explicit QueryPools(std::size_t bytes) : queries(bytes), tails(bytes / 4) {}

  base::MemoryPool queries;
  base::MemoryPool tails;  // Also for alerts.
};

// What the query could still reserve, while leaving a quarter of the pool to operators. Operators
// that fill the query's own limit do not make its batches tiny.
inline std::size_t spare_bytes(const Execution& execution) {
  const base::MemoryBudget& own = execution.memory;
  const std::size_t spare = std::max(own.limit_bytes() - own.used_bytes(), own.limit_bytes() / 4);
  const base::MemoryPool* const pool = own.node_pool();
  if (pool == nullptr) return spare;
  const std::size_t limit = pool->limit_bytes() / 4 * 3;
  return std::min(spare, limit - std::min(limit, pool->used_bytes()));
}

// The size for the next batch of rows. Ask again for each one.
inline std::size_t batch_bytes_max(const Execution& execution) {
  return std::clamp<std::size_t>(spare_bytes(execution) / 12, 1U << 20U, 64U << 20U);
}

// Charges batches in flight to the node's pool. They do not count against the query's own limit,
// which its operators may have used up before they ask for more rows.
inline base::MemoryReservation batch_reservation(const Execution& execution) {
  base::MemoryPool* const pool = execution.memory.node_pool();
  return pool == nullptr ? base::MemoryReservation() : base::MemoryReservation(*pool);
}

}  // namespace lynxdb::query
