// Tells the author of a query without FROM that indexes other than main would match, too.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "query/spl2/ast.h"
#include "services/queries/query_context.h"

namespace lynxdb::queries {

inline constexpr std::string_view kOnlyMainHint = "only main was searched";

struct ProbeLimits {
  std::uint64_t rows = 100'000;  // About so many of the newest events in segments.
  std::chrono::milliseconds time{200};
};

// At most one hint, which begins with kOnlyMainHint. It looks for a single event that passes the
// query's leading filters, with the caller's rights and in a view of its own, so that the query's
// statistics stay as they are. If the limits or an error leave the question open, the hint says so
// and names no index. Queries with subsearches get none.
std::vector<std::string> unsearched_index_hints(QueryService& service, QueryContext& context,
                                                const spl2::Query& query, const TimeBounds& bounds,
                                                const ProbeLimits& limits = {});

// The time from which the segments hold about `rows` events of the scan's range.
std::int64_t start_of_newest(const std::vector<query::SegmentSize>& segments,
                             const query::ScanRequest& scan, std::uint64_t rows);

}  // namespace lynxdb::queries
