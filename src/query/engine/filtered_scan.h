// A scan of which a query sees only some events: the filter stands before all of its commands,
// counters and hints, on this node and on others.
#pragma once

#include <functional>
#include <string>

#include "platform/base/result.h"
#include "query/execution/operator.h"
#include "query/execution/scan_request.h"

namespace lynxdb::query {

// `filter`: one command ("| where ...") that reads only the stored field `field`. Errors: those of
// `open`; kInvalidArgument when it is none.
Result<SourcePtr> open_filtered(const std::string& filter, const std::string& field,
                                ScanRequest request,
                                const std::function<Result<SourcePtr>(const ScanRequest&)>& open);

}  // namespace lynxdb::query
