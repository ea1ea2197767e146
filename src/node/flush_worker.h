// Flushes one node's store on request. The work runs on its own thread, so callers can give up
// while the object store hangs.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/mutex.h"
#include "platform/base/thread_pool.h"
#include "storage/store/store.h"

namespace lynxdb::node {

inline constexpr std::chrono::milliseconds kFlushPollInterval{25};

// Thread-safe. Its arguments must outlive it.
class FlushWorker {
 public:
  enum class Task : std::uint8_t { kNone, kFlush, kMirror };
  struct Progress {
    metadata::Version mirrored = 0;  // The object store's manifest covers this version.
    std::string problem{};           // Why the last task failed.
  };

  FlushWorker(storage::Store& store, const metadata::MetadataStore& metadata,
              std::function<bool()> maintains_manifest);

  // Starts the task unless one is running, so callers repeat it until they see its effect.
  Progress request(Task task) EXCLUDES(mutex_);

  // Implements services::FlushAll for a single server.
  Result<metadata::StatePtr> flush_alone(bool mirrors, std::chrono::milliseconds timeout);
  // Makes flush_alone() give up.
  void begin_stop() { is_stopping_ = true; }
  // Waits for the running task: cancel the object store first.
  void stop() EXCLUDES(mutex_);

 private:
  void run(Task task) EXCLUDES(mutex_);

  storage::Store& store_;
  const metadata::MetadataStore& metadata_;
  const std::function<bool()> maintains_manifest_;
  std::atomic<bool> is_stopping_{false};
  base::Mutex mutex_;
  Progress progress_ GUARDED_BY(mutex_);
  bool is_busy_ GUARDED_BY(mutex_) = false;
  bool is_stopped_ GUARDED_BY(mutex_) = false;
  std::chrono::steady_clock::time_point retry_at_ GUARDED_BY(mutex_);
  std::optional<base::ThreadPool> thread_{std::in_place, 1, 1};
};

// `unflushed`: how many events are missing; 0 if only the manifest is. `cause` may be empty.
Error incomplete_flush(std::uint64_t unflushed, const std::string& cause);

}  // namespace lynxdb::node
