// The part of a table that one lookup needs, loaded into memory and hashed.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "query/lookups/key_matcher.h"
#include "query/lookups/table.h"

namespace lynxdb::lookups {

// Columns are positions in the table.
struct IndexSpec {
  std::vector<std::size_t> keys;  // At least one.
  std::vector<MatchMode> modes;   // For each key.
  std::vector<std::size_t> outputs;
};

struct LookupIndex {
  KeyMatcher matcher;
  std::vector<event::ColumnPtr> outputs;
  std::size_t memory_bytes = 0;
};

// Builds it on the query's threads, or takes it from the node's cache. Either way its size is added
// to `memory`, a reservation in the query's budget. Errors: those of the table; kOutOfBudget.
Result<std::shared_ptr<const LookupIndex>> load_index(const Table& table, const IndexSpec& spec,
                                                      query::Execution& execution,
                                                      base::MemoryReservation& memory);

}  // namespace lynxdb::lookups
