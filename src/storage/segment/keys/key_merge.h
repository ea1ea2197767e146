// Merges sorted runs of postings into one table, holding a few thousand of each run at a time.
#pragma once

#include <functional>
#include <vector>

#include "platform/base/result.h"
#include "storage/segment/keys/key_table.h"

namespace lynxdb::segment::keys {

// Replaces its argument with the next postings, possibly none, or returns false at the end.
// Postings ascend, and all those of a key come together.
using PostingRun = std::function<Result<bool>(std::vector<Posting>&)>;

// No posting is in two runs. Errors: those of the runs and of `out`.
Result<> merge_runs(std::vector<PostingRun> runs, KeyTableWriter& out);

}  // namespace lynxdb::segment::keys
