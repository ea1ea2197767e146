// Runs a query on one segment's key table, in one round of reads.
#pragma once

#include <vector>

#include "platform/base/result.h"
#include "storage/segment/keys/key_query.h"
#include "storage/segment/keys/key_table.h"

namespace lynxdb::segment::keys {

// The pages that look_up() reads, ascending. There are up to 8, or 2 for each essential key of a
// longer query, and at most 256. Keys on other pages count as present in every row group.
std::vector<ByteRange> lookup_ranges(const KeyTable& table, const KeyQuery& query);

// For each row group, whether the query admits it. Errors: kCorruption, those of the source.
Result<std::vector<bool>> look_up(const KeyTable& table, const KeyQuery& query, ByteSource& source);

}  // namespace lynxdb::segment::keys
