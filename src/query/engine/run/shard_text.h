// Compiles the filters that a fragment brings as text (plan/fragment_text.h).
#pragma once

#include <cstdint>
#include <vector>

#include "platform/base/result.h"
#include "query/engine/plan/fragment_text.h"
#include "query/engine/plan/plan.h"
#include "query/engine/run/query_options.h"
#include "query/execution/scan_request.h"

namespace lynxdb::query {

// Sets the filters and the limit that filter_text says. Errors: kInvalidArgument, it is no such
// text.
Result<> read_filters(ScanRequest& scan, std::int64_t now_ns);

// What exactly the events pass that `scan.passing_wanted` counts: its time and the commands of its
// filter_text. Nothing when it counts none. Errors: as above.
Result<std::vector<TransformPtr>> compile_filters(const ScanRequest& scan, std::int64_t now_ns);

}  // namespace lynxdb::query
