// What a segment's summary can contribute to a query, from the segment's head alone.
#pragma once

#include <cstdint>
#include <optional>

#include "platform/base/result.h"
#include "query/engine/cache/summary_shard.h"
#include "storage/segment/footer.h"
#include "storage/segment/summary/weighted_rows.h"

namespace lynxdb::scan {

struct SummaryRead {
  segment::summary::StoredTable table;  // With only the parts that the query reads.
  // The times that it answers. The rest of the query's range must be scanned: at each end, less
  // than one of the table's periods.
  segment::summary::Buckets buckets;
};

// Nullopt if it cannot help. Events before `visible_from_ns` have expired. The caller must rule out
// pending deletes. Errors: kCorruption.
Result<std::optional<SummaryRead>> plan_summary_read(const query::SummaryShard& shard,
                                                     const segment::Footer& footer,
                                                     std::int64_t visible_from_ns);

}  // namespace lynxdb::scan
