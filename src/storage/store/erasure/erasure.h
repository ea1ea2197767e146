// The store's steps in erasing deleted events (docs/decisions/033-deletes.md). Each can be
// repeated. The erasure module decides when they run and which rows they concern.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/io/object_store.h"
#include "platform/retention/now.h"
#include "storage/store/erasure/segment_search.h"

namespace lynxdb::storage {

class BucketLease;
class Garbage;
class ManifestMirror;
class Parking;
class Pins;
class RateLimit;
class Replicator;
class Tail;
class Uploader;
class Wal;
struct SegmentContext;

// Thread-safe. A step that has to wait fails with kUnavailable and says for what. Steps end early
// on base::must_stop().
class Erasure {
 public:
  struct Parts {
    const SegmentContext& context;
    metadata::MetadataStore& metadata;
    Pins& pins;
    Garbage& garbage;
    ManifestMirror& manifest;
    BucketLease& lease;
    RateLimit& rate;
    Uploader& uploader;
    Tail& tail;
    Wal& wal;
    const Parking& parking;
    Replicator& replicator;
  };
  explicit Erasure(const Parts& parts) : parts_(parts) {}

  // --- On the node that maintains the segments

  bool is_in_charge() const;
  retention::Now now() const;
  io::ObjectStore& objects() const;
  // Searches the segments in parallel, and tells for each whether it needs rewrite(). One that
  // cannot be read does: rewrite() then says why.
  Result<std::vector<bool>> find_affected(std::span<const metadata::SegmentPtr> segments,
                                          const MatchRows& match) const;
  // Gives the record change that is committed together with a rewrite.
  using Progress = std::function<metadata::RecordChange(std::uint64_t erased_rows)>;
  // Replaces the segment with one that lacks the matching rows, in a merge's bounded memory.
  // False: it has none. Errors: kConflict if a merge or expiry took the segment first.
  Result<bool> rewrite(const metadata::SegmentEntry& segment, const MatchRows& match,
                       const Progress& progress) const;
  // Replaces the segment with one whose batches have passed through `edit`, which keeps their rows.
  // Errors: kConflict if a merge or expiry took the segment first.
  using EditRows = std::function<event::EventBatch(event::EventBatch)>;
  Result<> edit(const metadata::SegmentEntry& segment, const EditRows& edit) const;
  struct Matches {
    MatchRows erased;
    // Events that were lost with their logs may have been uploaded. Their offsets were given out
    // again, so such an object can look like one of events that came after the delete.
    std::optional<MatchRows> at_any_offset{};
    std::int64_t requested_ns = 0;
  };
  // Removes the index's objects that have erased rows. No segment of version `since` or later may
  // have any, so these objects can never be committed, however new they are. Also removes the parts
  // that views had replaced by then. Waits for the collection of objects that match at other
  // offsets and may be from before the request, since nothing proves that they are unused.
  Result<> remove_unlisted(const std::string& index, const Matches& matches,
                           const metadata::State& since) const;
  // Waits for the backups of a version before `since`.
  Result<> check_no_backups_before(metadata::Version since) const;
  // Leaves only a snapshot of the current metadata in the object store.
  Result<> forget_manifests(bool includes_predecessors) const;

  // --- On every node

  // Waits until the manifest in the object store satisfies `is_enough`, as this node's state must.
  Result<> await_manifest(const std::function<bool(const metadata::State&)>& is_enough,
                          std::chrono::milliseconds timeout) const;
  // Waits for the reads and merges of this node that use a version before `since`.
  Result<> check_no_readers_before(metadata::Version since) const;
  // Starts a new log file once the local replicas have everything that `state` has flushed.
  // Gives that file's number.
  Result<std::uint64_t> seal_log(const metadata::State& state) const;
  // Removes the log files before it. Waits until all their events are flushed.
  Result<> purge_log(const metadata::State& state, std::uint64_t sealed_at) const;
  // Removes the log files that were set aside as damaged. Nothing can tell which events they hold.
  Result<> remove_damaged_logs() const;

 private:
  Result<> remove_unless_listed(const std::string& index, std::vector<std::string> keys) const;

  const Parts parts_;
};

}  // namespace lynxdb::storage
