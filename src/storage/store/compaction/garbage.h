// Deletes objects that nobody needs any more: those of segments that were replaced or dropped, once
// no read view looks at them, and orphans, that a crash left between upload and commit.
// Backup snapshots and the grace period after a takeover delay both.
#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/mutex.h"
#include "storage/store/manifest/bucket_lease.h"
#include "storage/store/pins.h"
#include "storage/store/segment_builder.h"

namespace lynxdb::storage {

// Thread-safe.
class Garbage {
 public:
  Garbage(const SegmentContext& context, metadata::MetadataStore& metadata, const Pins& pins,
          BucketLease& lease)
      : context_(context), metadata_(metadata), pins_(pins), lease_(lease) {
    add_replaced_tables();
    watch_segments();
  }

  // The segments of these objects are not in the manifest from `removed_in` on.
  void add(metadata::Version removed_in, std::vector<std::string> keys) EXCLUDES(mutex_);

  // The same for the versions of lookup tables that were current at the last call and no longer
  // are. Those that came and went in between are collected as orphans.
  void add_replaced_tables() EXCLUDES(mutex_);

  // In a cluster, notes the segments that other nodes have merged since the last call. Call it
  // often: those that came and went in between are collected as orphans.
  void watch_segments() EXCLUDES(mutex_);
  // Adds what was noted, or forgets it on a node that leaves garbage to another one.
  void add_removed_segments() EXCLUDES(mutex_);
  void skip_removed_segments() EXCLUDES(mutex_);

  // Deletes what no view needs, `garbage_delay` after it was added. What cannot be deleted now is
  // tried again. Errors: the store's.
  Result<> collect() EXCLUDES(mutex_);
  // Deletes objects of this cluster and its predecessors that are in no manifest, older than
  // `orphan_age` and not just being uploaded; with a `garbage_delay` only those that it has found
  // so long before, too: other nodes may have removed them from the manifest just now. Lists them
  // all: once an hour is enough, more calls do nothing unless the last one failed. Not beside a
  // change of the manifest that has not yet been added here.
  Result<> collect_orphans() EXCLUDES(mutex_);

  // Why the last round of maintenance could not delete what was due. Never waits for the store.
  std::optional<Error> failure() const EXCLUDES(mutex_);
  void set_failure(std::optional<Error> failure) EXCLUDES(mutex_);

  // The objects that are known to have been in use, and that some view may still read.
  std::set<std::string> waiting_keys() EXCLUDES(mutex_);
  std::uint64_t deleted() const { return deleted_.load(); }
  // The oldest version that a backup snapshot holds. Errors: kCorruption, a pin is unreadable.
  Result<std::optional<metadata::Version>> oldest_snapshot() const;

 private:
  struct Removed {
    metadata::Version version = 0;
    std::vector<std::string> keys;
    base::Clock::Monotonic added;
  };
  using Orphans = std::map<std::string, base::Clock::Monotonic>;  // And when it was found first.

  class KnownKeys;

  Result<> collect_orphans_of(const std::string& cluster_id, KnownKeys& known, Orphans& found)
      EXCLUDES(mutex_);
  std::vector<std::string> orphans_in(const io::ObjectPage& page, KnownKeys& known)
      EXCLUDES(mutex_);
  std::vector<std::string> old_enough(std::vector<std::string> orphans, Orphans& found)
      EXCLUDES(mutex_);
  Result<> remove(std::vector<std::string> keys);

  const SegmentContext& context_;
  metadata::MetadataStore& metadata_;
  const Pins& pins_;
  BucketLease& lease_;
  std::atomic<std::uint64_t> deleted_{0};
  mutable base::Mutex mutex_;
  std::optional<Error> failure_ GUARDED_BY(mutex_);
  std::deque<Removed> removed_ GUARDED_BY(mutex_);       // By version.
  std::set<std::string> table_keys_ GUARDED_BY(mutex_);  // At the last add_replaced_tables().
  metadata::Segments segments_ GUARDED_BY(mutex_);       // At the last watch_segments().
  std::set<std::string> noted_keys_ GUARDED_BY(mutex_);
  std::optional<base::Clock::Monotonic> listed_ GUARDED_BY(mutex_);
  bool listed_in_grace_ GUARDED_BY(mutex_) = false;
  Orphans orphans_ GUARDED_BY(mutex_);  // Of the last listing, left for later.
};

}  // namespace lynxdb::storage
