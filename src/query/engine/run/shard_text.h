// The part of a pipeline that can run where its rows are, as text on its way there.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "platform/base/feature_level.h"
#include "platform/base/result.h"
#include "query/engine/plan/plan.h"
#include "query/engine/run/query_options.h"
#include "query/execution/scan_request.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Text that was made here, read again. Errors: kInvalidArgument, it is no query.
Result<spl2::Query> read_shard_text(const std::string& text, base::FeatureLevel level);

// Fills in ScanRequest::filter_text, shard_text and what belongs to it.
void describe_shard(Plan& plan, const QueryOptions& options);

// Where the scan has a limit with an order, lets filter_text go on to the `head` or `tail`.
void describe_limit(Plan& plan);

// Sets the filters and the limit that filter_text says. Errors: kInvalidArgument, it is no such
// text.
Result<> read_filters(ScanRequest& scan, std::int64_t now_ns);

// What exactly the events pass that `scan.passing_wanted` counts: its time and the commands of its
// filter_text. Nothing when it counts none. Errors: as above.
Result<std::vector<TransformPtr>> compile_filters(const ScanRequest& scan, std::int64_t now_ns);

}  // namespace lynxdb::query
