// The part of a pipeline that can run where its rows are, as text on its way there.
#pragma once

#include <string>

#include "platform/base/feature_level.h"
#include "platform/base/result.h"
#include "query/engine/plan/plan.h"

namespace lynxdb::query {

// Text that was made here, read again. Errors: kInvalidArgument, it is no query.
Result<spl2::Query> read_shard_text(const std::string& text, base::FeatureLevel level);

// Fills in ScanRequest::filter_text, shard_text and what belongs to it.
void describe_shard(Plan& plan, const QueryOptions& options);

// Where the scan has a limit with an order, lets filter_text go on to the `head` or `tail`.
void describe_limit(Plan& plan);

}  // namespace lynxdb::query
