// A node's lease in the object store, and what the node may delete there. Deletion needs a fresh
// answer from the store. Ingest stops only once a takeover has been seen, never during an outage.
#pragma once

#include <atomic>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/io/object_store.h"
#include "storage/store/manifest/lineage_guard.h"
#include "storage/store/options.h"

namespace lynxdb::storage {

struct DeletionPermit {
  std::string cluster_id;
  std::vector<std::string> predecessors{};
  std::vector<std::string> live_clusters{};
  bool is_in_grace = false;  // Protects every object that this cluster did not write.

  bool allows(std::string_view segment_key) const;
};

// Thread-safe. Errors are the object store's, or kCancelled after release().
class BucketLease {
 public:
  BucketLease(const StoreOptions& options, io::ObjectStore& objects, LineageGuard& lineage,
              std::string cluster_id)
      : options_(options),
        objects_(objects),
        lineage_(lineage),
        cluster_id_(std::move(cluster_id)),
        grace_(options.bucket.takeover_grace) {}

  // Also looks for a takeover.
  Result<> renew() EXCLUDES(io_mutex_);
  Result<> release() EXCLUDES(io_mutex_);

  // Fails after a takeover. Call it after writing the manifest: a rebuild fences first and then
  // reads the manifest, so either this sees the fence or the rebuild sees that manifest.
  // Also fails if LineageGuard::permit_deletion() does.
  Result<DeletionPermit> permit_deletion() EXCLUDES(io_mutex_);

  // These two report the last renewal and do no I/O.
  std::optional<Error> takeover() const EXCLUDES(mutex_);
  bool is_in_grace() const { return is_in_grace_; }

  void set_grace(std::chrono::seconds grace) { grace_ = grace; }

 private:
  Result<DeletionPermit> refresh() REQUIRES(io_mutex_);
  bool is_within_grace(std::int64_t time_ns) const REQUIRES(io_mutex_);
  void note_successor(const std::string& successor) EXCLUDES(mutex_);
  void note_grace(const DeletionPermit& permit);

  const StoreOptions& options_;
  io::ObjectStore& objects_;
  LineageGuard& lineage_;
  const std::string cluster_id_;
  std::atomic<std::chrono::seconds> grace_;
  std::atomic<bool> is_in_grace_{false};
  std::atomic<bool> is_fenced_{false};  // Spares appends the lock.

  base::Mutex io_mutex_;
  bool is_released_ GUARDED_BY(io_mutex_) = false;
  std::int64_t store_now_ns_ GUARDED_BY(io_mutex_) = 0;

  mutable base::Mutex mutex_;
  std::string successor_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::storage
