// Moves a source's batches to a server exactly once, however often the process is killed.
//
// The source describes its position with a cursor that only it interprets. Before a batch is sent,
// its bytes, its id and the cursor after it are saved in one atomic write. The next run repeats
// that request, which the server recognises, so the source need not cut the same batch twice.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "cli/follow/delivery.h"
#include "ingest/follow/state.h"
#include "platform/base/clock.h"
#include "platform/base/result.h"
#include "platform/io/file.h"

namespace lynxdb::cli {

// What to do with a batch that may have been stored under an id that the server has forgotten.
enum class Unconfirmed : std::uint8_t { kStop, kResend, kSkip };

// Belongs to one thread, and holds one batch. After an error, call resume() before anything else.
class ResumableReader {
 public:
  struct Options {
    std::string directory;  // Exists, and is locked by the caller; see resume_job.h.
    // One request. Nullopt once the server has stored or rejected each event.
    std::function<std::optional<FollowDelivery::Failure>(const follow::Batch&)> attempt{};
    // Called after each failed attempt: waits for the next one, or gives up with an error.
    std::function<Result<>(const FollowDelivery::Failure&)> await_retry{};
    // How long the server remembers ids. Asked only before a batch is repeated; an error counts as
    // a failed attempt.
    std::function<Result<std::chrono::nanoseconds>()> dedup_window{};
    Unconfirmed unconfirmed = Unconfirmed::kStop;  // Applies only to an earlier run's batch.
    // If set, it may find a better answer than kStop. Gets the cursors before and after the batch.
    std::function<Result<Unconfirmed>(const std::string&, const std::string&)> reconcile{};
  };

  explicit ResumableReader(Options options, io::FileSystem& files = io::posix(),
                           const base::Clock& clock = base::real_clock());

  // Loads the progress and settles the batch that was in flight. Errors: kCorruption, kTooNew and
  // those of send().
  Result<> resume();
  // Everything before it is stored. Empty at the start of a job.
  const std::string& cursor() const { return cursor_; }

  // Delivers the batch, whose `id` and `created_ns` are set here, and advances to `next`. Errors:
  // kIo, those of the callbacks, and kConflict for a batch that can no longer be repeated safely.
  Result<> send(follow::Batch batch, std::string next);
  // Advances without a batch. Errors: kIo.
  Result<> advance(std::string next);

 private:
  Result<> save(const follow::Batch* batch, const std::string& next);
  Result<> deliver(follow::Batch& batch, std::string next, bool may_be_stored);
  Result<Unconfirmed> decide(const follow::Batch& batch, const std::string& next);

  Options options_;
  io::FileSystem& files_;
  const base::Clock& clock_;
  std::string cursor_;
};

}  // namespace lynxdb::cli
