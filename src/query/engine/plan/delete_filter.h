// The filter of `lynxdb delete`: checked and printed once, then planned wherever rows are read.
#pragma once

#include <cstdint>
#include <string>

#include "platform/base/result.h"
#include "query/execution/scan_request.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// The query's commands as text that selects the same rows on any node at any time, given `now_ns`.
// Errors: kInvalidArgument if it does more than filter the events of `index` one by one.
Result<std::string> print_delete_filter(const spl2::Query& query, const std::string& index,
                                        base::FeatureLevel level, std::int64_t now_ns);

// A request whose filters and time range select exactly the rows of that text.
// Errors: kInvalidArgument.
Result<ScanRequest> plan_delete_filter(const std::string& text, base::FeatureLevel level,
                                       std::int64_t now_ns);

}  // namespace lynxdb::query
