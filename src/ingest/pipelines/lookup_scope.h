// The lookup tables that pipelines have loaded. It outlives the steps that use it, and is shared
// between compilations so that a table is indexed once.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>

#include "query/engine/run/lookup_session.h"
#include "query/execution/spill.h"

namespace lynxdb::pipelines {

// One thread at a time may compile with it. The compiled steps are thread-safe.
struct LookupScope {
  static constexpr std::size_t kMemoryBytes = std::size_t{1} << 30U;

  explicit LookupScope(std::shared_ptr<lookups::Tables> tables)
      : session(std::move(tables), nullptr, execution) {}

  query::SpillSpace no_disk{"", 0};
  query::Execution execution{kMemoryBytes, no_disk};
  query::LookupSession session;
  bool is_used = false;
};

}  // namespace lynxdb::pipelines
