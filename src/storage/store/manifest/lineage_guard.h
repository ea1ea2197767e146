// Extends the cluster's lineage (lineage.h), and decides whether this copy may publish and delete.
//
// A verdict is a compare-and-set on the record as it was before the bucket was listed. A node whose
// metadata lags, such as a deposed leader, therefore cannot record a conflict.
#pragma once

#include <chrono>
#include <optional>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "storage/store/manifest/lineage.h"

namespace lynxdb::storage {

inline constexpr std::chrono::seconds kLineagePoll{3};
// A fresh clone looks like a restart, until the original has seen its first link and objected.
inline constexpr std::chrono::seconds kLineageProbation{8};

// Thread-safe. The arguments must outlive it. Errors: history_conflict(); kUnavailable if another
// node changed the record meanwhile; those of the object store and of the metadata.
class LineageGuard {
 public:
  // Allows everything unless `is_shared`: a store inside the data directory is copied with it.
  LineageGuard(io::ObjectStore& objects, metadata::MetadataStore& metadata,
               const base::Clock& clock, bool is_shared)
      : objects_(objects), metadata_(metadata), clock_(clock), is_shared_(is_shared) {}

  struct Checked {
    LineageRecord record{};
    // An operator chose this copy, and the bucket may still hold the other one's manifests.
    bool is_claimed = false;
  };

  // Compares the metadata with the bucket, and records any change of standing.
  Result<Checked> check() EXCLUDES(mutex_);
  // Adds a link after the one that was checked, and returns the state that may now be published.
  Result<metadata::StatePtr> advance(const Checked& checked) EXCLUDES(mutex_);
  // Starts a conflict, for evidence that was found after `checked`. Always fails.
  Result<> dispute(const Checked& checked) EXCLUDES(mutex_);

  bool is_shared() const { return is_shared_; }
  bool is_on_probation() const EXCLUDES(mutex_);
  // check(), or kOverloaded while on probation.
  Result<> permit_deletion() EXCLUDES(mutex_);

 private:
  Result<Checked> compare() REQUIRES(mutex_);
  Result<metadata::StatePtr> commit(const LineageRecord& record);
  Result<bool> put_mark(const LineageLink& link, LineageMark mark);
  void prune(const BucketLineage& lineage);

  io::ObjectStore& objects_;
  metadata::MetadataStore& metadata_;
  const base::Clock& clock_;
  const bool is_shared_;
  mutable base::Mutex mutex_;  // Held during I/O.
  std::optional<base::Clock::Monotonic> probation_end_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::storage
