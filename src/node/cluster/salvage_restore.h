// Appends the batches of a salvage file to their partition again.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "consensus/metadata/state.h"
#include "node/cluster/salvage_records.h"
#include "platform/base/result.h"
#include "storage/store/salvage_files.h"
#include "storage/store/store.h"

namespace lynxdb::node {

struct SalvageTarget {
  // Waits until each request is decided, and returns the outcomes in their order.
  std::function<std::vector<Result<storage::Appended>>(std::vector<storage::AppendRequest>)> append;
  // The batches below this offset of the file are stored.
  std::function<Result<>(metadata::Offset)> save_progress;
};

// Appends without events, which ask whether a batch is stored, by the batch's first offset.
using SalvageQuestions = std::map<metadata::Offset, storage::AppendRequest>;

// For the newest 1,024 batches that can be read, as clients send again only what was not
// acknowledged, and for the oldest 1,024, which may be retries of the new leader's stale tail.
Result<SalvageQuestions> salvage_questions(const storage::SalvageFiles& files,
                                           const storage::SalvageFile& file);
// Adds to `record.resent` the batches that the partition has at offsets below `flushed`.
Result<> find_resent(SalvageQuestions open, SalvageRecord& record, metadata::Offset flushed,
                     const decltype(SalvageTarget::append)& append);

// Skips the batches that `record` lists as restored or resent. A batch keeps its client's id, so
// one that the client has sent since is not stored twice within the deduplication window. Events
// that a pending delete in `state` would have erased are left out, so it refuses to start while one
// can be undone. After an error, call it again from the saved progress.
Result<> restore_salvage(const storage::SalvageFiles& files, const SalvageRecord& record,
                         const metadata::State& state, const SalvageTarget& target);

}  // namespace lynxdb::node
