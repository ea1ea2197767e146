// Keeps the object store's copy of the manifest new (manifest.h).
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/mutex.h"
#include "platform/io/object_store.h"
#include "storage/store/manifest/lineage_guard.h"

namespace lynxdb::storage {

// Thread-safe.
class ManifestMirror {
 public:
  // `patience`: who leads since a moment ago may have to apply what others agreed on.
  // `history`: see BucketOptions::manifest_history. `is_shared`: see LineageGuard.
  ManifestMirror(io::ObjectStore& objects, metadata::MetadataStore& metadata,
                 std::chrono::milliseconds patience, std::chrono::seconds history = {},
                 bool is_shared = false, const base::Clock& clock = base::real_clock())
      : objects_(objects),
        metadata_(metadata),
        patience_(patience),
        history_(history),
        lineage_(objects, metadata, clock, is_shared) {}

  LineageGuard& lineage() { return lineage_; }

  // Whether the metadata may grow. Errors: the store's; kCorruption, until leave_to_others(): it
  // was set back, and would soon look newer than what it does not know. With a lineage it may
  // always grow.
  Result<> ready() EXCLUDES(mutex_);

  // Puts the manifest when segments or definitions changed since it was last put, and deletes
  // old ones. On success whoever rebuilds from the object store finds every segment of the state
  // that the caller knew. Errors: the store's, and those of LineageGuard.
  Result<> update() EXCLUDES(mutex_);
  // Puts a snapshot and deletes everything before it. Errors: the store's.
  Result<> forget_history() EXCLUDES(mutex_);
  // Somebody else keeps it from now on: the next update() looks at what is there first.
  void leave_to_others() EXCLUDES(mutex_);

  // Bytes of the newest one put, 0: none yet.
  std::uint64_t written_bytes() const { return written_bytes_.load(); }
  std::uint64_t total_bytes() const { return total_bytes_.load(); }

 private:
  Result<> begin_once() REQUIRES(mutex_);
  Result<> begin() REQUIRES(mutex_);
  Result<> publish() REQUIRES(mutex_);
  Result<> replace_all() REQUIRES(mutex_);
  Result<> refuse(Error evidence) REQUIRES(mutex_);
  // Never replaces another history's object. `base` is null for a snapshot.
  Result<> put_version(const std::string& key, const std::string& bytes,
                       const metadata::State& state, const metadata::State* base) REQUIRES(mutex_);
  // False if a snapshot is due instead.
  Result<bool> put_delta(const metadata::State& state) REQUIRES(mutex_);
  Result<> put_snapshot(const metadata::State& state) REQUIRES(mutex_);
  Result<> put(const std::string& key, const std::string& bytes);
  Result<> prune(const metadata::State& state) REQUIRES(mutex_);

  io::ObjectStore& objects_;
  metadata::MetadataStore& metadata_;
  const std::chrono::milliseconds patience_;
  const std::chrono::seconds history_;
  LineageGuard lineage_;
  std::atomic<std::uint64_t> total_bytes_{0};
  std::atomic<std::uint64_t> written_bytes_{0};
  base::Mutex mutex_;                                 // One at a time.
  LineageGuard::Checked checked_ GUARDED_BY(mutex_);  // By the last publish().
  bool begun_ GUARDED_BY(mutex_) = false;
  std::optional<Error> set_back_ GUARDED_BY(mutex_);
  bool is_order_removed_ GUARDED_BY(mutex_) = false;
  metadata::StatePtr written_ GUARDED_BY(mutex_);
  std::string snapshot_key_ GUARDED_BY(mutex_);
  // Deltas may add up to the size of their snapshot.
  std::uint64_t delta_budget_bytes_ GUARDED_BY(mutex_) = 0;
  std::chrono::steady_clock::time_point next_prune_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::storage
