// Appends the batches of a salvage file to their partition again.
#pragma once

#include <functional>
#include <vector>

#include "base/result.h"
#include "metadata/state.h"
#include "storage/salvage_files.h"
#include "storage/store.h"

namespace lynxdb::instance {

struct SalvageTarget {
  // Waits until each request is decided, and returns the outcomes in their order.
  std::function<std::vector<Result<storage::Appended>>(std::vector<storage::AppendRequest>)> append;
  // The batches below this offset of the file are stored.
  std::function<Result<>(metadata::Offset)> save_progress;
};

// Skips the batches below `from`. A batch keeps its client's id, so one that the client has sent
// again is not stored twice within the deduplication window. Events that a pending delete in
// `state` would have erased are left out, so it refuses to start while one can be undone. After an
// error, call it again from the saved progress.
Result<> restore_salvage(const storage::SalvageFiles& files, const storage::SalvageFile& file,
                         metadata::Offset from, const metadata::State& state,
                         const SalvageTarget& target);

}  // namespace lynxdb::instance
