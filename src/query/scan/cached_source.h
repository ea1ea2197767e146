// A store source that takes the groups of segments from their summaries or the result cache.
#pragma once

#include <string>
#include <vector>

#include "query/execution/cache_use.h"
#include "query/scan/store_source.h"

namespace lynxdb::scan {

// Like open_store_source(), without order columns. If the request has a cacheable shard text,
// segments that are summarized, cached or being cached give no rows: their groups come from
// Source::remote_groups().
Result<query::SourcePtr> open_cached_source(const storage::ReadView& view, SegmentOpener& opener,
                                            std::vector<std::string> indexes,
                                            const query::ScanRequest& request,
                                            query::Execution& execution,
                                            event::ScanCounters& counters, query::CacheUse use);

}  // namespace lynxdb::scan
