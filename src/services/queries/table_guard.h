// For a writer (QueryContext::allow_writes()) that must approve the tables that its query opens.
#pragma once

#include <memory>

#include "query/lookups/table.h"

namespace lynxdb::queries {

class TableGuard {
 public:
  virtual ~TableGuard() = default;

  // What the query opens its tables through. The result may outlive the guard.
  virtual std::shared_ptr<lookups::Tables> guard(std::shared_ptr<lookups::Tables> tables) const = 0;
};

}  // namespace lynxdb::queries
