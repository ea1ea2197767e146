// The Execution that a query's options ask for, with what must outlive it.
#pragma once

#include <chrono>
#include <utility>

#include "query/engine/run/query_options.h"
#include "query/execution/spill.h"

namespace lynxdb::query {

struct QueryExecution {
  // The timeout counts from here.
  explicit QueryExecution(QueryOptions given) : options(std::move(given)) {
    execution.now_ns = options.now_ns;
    execution.threads = options.threads;
    execution.cpu = options.cpu;
    if (options.timeout)
      execution.cancellation.set_deadline(std::chrono::steady_clock::now() + *options.timeout);
  }

  const QueryOptions options;
  SpillSpace spill{options.spill_directory, options.spill_bytes_max};
  Execution execution{options.memory_limit_bytes, spill, options.cancellation, options.memory_pool};
};

}  // namespace lynxdb::query
