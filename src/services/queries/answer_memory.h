// Charges an answer to the node's query pool, from its first rows until the client has read it.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>

#include "query/execution/budget_error.h"
#include "query/execution/scan_memory.h"

namespace lynxdb::queries {

// May outlive the services. Errors: those of pool_exhausted().
class AnswerMemory {
 public:
  explicit AnswerMemory(std::shared_ptr<query::QueryPools> pools)
      : pools_(std::move(pools)), budget_(SIZE_MAX, &pools_->queries) {}
  ~AnswerMemory() { budget_.release(budget_.used_bytes()); }

  // For a query that writes: its rows come after the write, which a retry would repeat.
  void never_refuse() { may_refuse_ = false; }

  // Thread-safe.
  Result<> add(std::size_t bytes) {
    if (budget_.try_reserve(bytes) || !may_refuse_) return {};
    return query::pool_exhausted(budget_, "the answer", budget_.used_bytes() + bytes,
                                 "ask for fewer rows, use POST /api/v1/query/stream");
  }
  // Not while others add.
  Result<> resize(std::size_t bytes) {
    const std::size_t used = budget_.used_bytes();
    if (bytes > used) return add(bytes - used);
    budget_.release(used - bytes);
    return {};
  }

 private:
  const std::shared_ptr<query::QueryPools> pools_;
  base::MemoryBudget budget_;
  bool may_refuse_ = true;
};

}  // namespace lynxdb::queries
