// Nodes below feature level 10 do not compute `_error`, `_service` and `_message`. With them, a
// rule would not fire, a view would miscount, and a role's `NOT _service=x` would show everything.
#pragma once

#include "services/catalog/kind.h"

namespace lynxdb::catalog {

// Until that level, refuses definitions of the kind that begin to name one of these fields, or the
// functions `toseconds` and `tobytes`, which those nodes lack too.
Result<> check_computed_names(const Proposal& proposal, const Kind& kind);

}  // namespace lynxdb::catalog
