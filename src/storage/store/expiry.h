// Applies the retention policy to the store: what reads leave out, and what is deleted.
#pragma once

#include <atomic>

#include "consensus/metadata/index_drops.h"
#include "storage/store/compaction/garbage.h"
#include "storage/store/read_view.h"

namespace lynxdb::storage {

// Thread-safe, except that drop_expired() is for one thread at a time.
class Expiry {
 public:
  Expiry(const StoreOptions& options, metadata::MetadataStore& metadata, Garbage& garbage,
         const std::atomic<bool>& stopping)
      : options_(options), metadata_(metadata), garbage_(garbage), stopping_(stopping) {}

  void set_retention(RetentionOptions retention) EXCLUDES(mutex_);
  retention::PolicyPtr policy() const EXCLUDES(mutex_);
  RetentionBorder border() const EXCLUDES(mutex_);
  ReadView without_dropped(ReadView view);
  metadata::StatePtr without_dropped(const metadata::StatePtr& state) { return visible_.of(state); }

  // Removes expired segments and those of dropped indexes, and leaves their objects to `garbage`.
  Result<> drop_expired();
  std::uint64_t dropped_segments() const { return dropped_segments_; }

 private:
  // `planned_at`: the immutable_revision() that the plan saw.
  Result<> delete_segments(std::span<const metadata::SegmentPtr> segments, std::string_view reason,
                           std::uint64_t planned_at);

  const StoreOptions& options_;
  metadata::MetadataStore& metadata_;
  Garbage& garbage_;
  const std::atomic<bool>& stopping_;
  metadata::VisibleStates visible_;
  std::atomic<std::uint64_t> dropped_segments_{0};
  mutable base::Mutex mutex_;
  RetentionOptions retention_ GUARDED_BY(mutex_) = options_.retention;
};

}  // namespace lynxdb::storage
