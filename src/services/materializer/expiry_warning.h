// Warns while a paused or failing view is losing events to expiry, and a day before that begins.
#pragma once

#include <cstdint>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/problems.h"
#include "platform/retention/rules.h"

namespace lynxdb::materializer {

// Adds at most one problem. It cannot foresee what future ingest pushes over a size limit.
void warn_of_expiry(const metadata::State& state, const retention::Rules& rules,
                    std::int64_t now_ns, std::vector<base::Problem>& out);

}  // namespace lynxdb::materializer
