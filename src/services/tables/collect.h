// Stores a query's rows as events.
#pragma once

#include <cstdint>
#include <string>

#include "ingest/core/ingester.h"
#include "query/lookups/table_write.h"
#include "services/auth/caller.h"

namespace lynxdb::tables {

struct CollectTarget {
  ingest::Ingester& ingester;
  const auth::Caller* caller;  // Null: keys are off.
  std::string batch_id;        // Makes retries safe, both ours and the client's.
  query::Execution& execution;
};

// Checks all rows before it stores the first, and retries while the store is busy or unavailable.
// `stored` counts the events, also if it fails in between.
Result<> collect_rows(const CollectTarget& target, const spl2::CollectCommand& command,
                      const lookups::WrittenRows& rows, std::uint64_t& stored);

}  // namespace lynxdb::tables
