#include "node/flush_worker.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "platform/base/check.h"
#include "platform/base/runtime.h"
#include "storage/store/manifest/lineage.h"

namespace lynxdb::node {

FlushWorker::FlushWorker(storage::Store& store, const metadata::MetadataStore& metadata,
                         std::function<bool()> maintains_manifest)
    : store_(store), metadata_(metadata), maintains_manifest_(std::move(maintains_manifest)) {}

FlushWorker::Progress FlushWorker::request(Task task) {
  constexpr std::chrono::seconds kProblemLifetime{2};
  if (task == Task::kNone || (task == Task::kMirror && !maintains_manifest_())) return {};
  const auto now = base::steady_now();
  const base::MutexLock lock(mutex_);
  if (is_busy_ || is_stopped_ || now < retry_at_) return progress_;
  if (now > retry_at_ + kProblemLifetime) progress_.problem.clear();  // It was an earlier caller's.
  is_busy_ = thread_->try_submit([this, task] { run(task); });
  return progress_;
}

void FlushWorker::run(Task task) {
  const metadata::Version version = metadata_.state()->version;
  const Result<> done = task == Task::kFlush ? store_.flush_now() : store_.mirror_now();
  const bool is_mirrored = done && task == Task::kMirror && maintains_manifest_();
  const base::MutexLock lock(mutex_);
  LYNXDB_CHECK(is_busy_);
  if (is_mirrored) progress_.mirrored = version;
  progress_.problem = done ? "" : done.error().message;
  if (!done) retry_at_ = base::steady_now() + std::chrono::seconds(1);
  is_busy_ = false;
}

Result<metadata::StatePtr> FlushWorker::flush_alone(bool mirrors,
                                                    std::chrono::milliseconds timeout) {
  const auto deadline = base::steady_now() + timeout;
  const std::vector<storage::PartitionStatus> targets = store_.partitions();
  metadata::StatePtr state = metadata_.state();
  while (true) {
    std::uint64_t unflushed = 0;
    for (const storage::PartitionStatus& target : targets)
      unflushed += target.high_watermark -
                   std::min(target.high_watermark, state->partitions.at(target.id).flushed_offset);
    if (unflushed == 0 && !mirrors) return state;
    const Progress progress = request(unflushed > 0 ? Task::kFlush : Task::kMirror);
    if (unflushed == 0 && progress.mirrored >= state->version) return state;
    // Not before a failure: the attempt may find that a claim has ended the conflict.
    if (unflushed == 0 && !progress.problem.empty())
      if (auto conflict = storage::history_conflict(*metadata_.state()))
        return *std::move(conflict);
    if (is_stopping_) return incomplete_flush(unflushed, "the server is stopping");
    if (base::steady_now() >= deadline) return incomplete_flush(unflushed, progress.problem);
    base::sleep_for(kFlushPollInterval);
    if (unflushed > 0) state = metadata_.state();
  }
}

void FlushWorker::stop() {
  {
    const base::MutexLock lock(mutex_);
    is_stopped_ = true;
  }
  thread_.reset();
}

Error incomplete_flush(std::uint64_t unflushed, const std::string& cause) {
  const std::string what = unflushed == 0 ? "the manifest in the object store is out of date"
                           : unflushed == 1
                               ? "1 event is not in the object store"
                               : std::to_string(unflushed) + " events are not in the object store";
  return Error{ErrorCode::kUnavailable, what + ": " + (cause.empty() ? "timed out" : cause),
               "keep the data directories; check `lynxdb status`, then try again"};
}

}  // namespace lynxdb::node
