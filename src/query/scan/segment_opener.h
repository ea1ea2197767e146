// Opens segments where they are stored, and caches the heads and readers used last.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/clock.h"
#include "platform/base/lru.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "query/engine/cache/result_cache.h"
#include "query/scan/remote_segments.h"
#include "storage/segment/byte_source.h"
#include "storage/segment/segment_reader.h"

namespace lynxdb::scan {

// Where the bytes of a committed segment can be read: an object store, a cache before it.
using OpenBytes =
    std::function<Result<std::shared_ptr<segment::ByteSource>>(const metadata::SegmentEntry&)>;

// Drops what a cache holds of an object. False: no cache was before it.
using ForgetBytes = std::function<bool(std::string_view object_key)>;

using HeadPtr = std::shared_ptr<const segment::SegmentHead>;
using ReaderPtr = std::shared_ptr<const segment::SegmentReader>;

// Thread-safe. A head or reader that was given out lives on when it is dropped here.
class SegmentOpener {
 public:
  static constexpr std::size_t kBytesMin = std::size_t{8} << 20U;

  // `clock` and `remote` outlive it. `remote`: where `open_bytes` has its bytes from; null if they
  // are in files or memory. The cache holds `bytes_max`, and at least kBytesMin.
  explicit SegmentOpener(OpenBytes open_bytes, ForgetBytes forget_bytes = {},
                         const base::Clock& clock = base::real_clock(),
                         RemoteSegments* remote = nullptr, std::size_t bytes_max = 256U << 20U)
      : open_bytes_(std::move(open_bytes)),
        forget_bytes_(std::move(forget_bytes)),
        clock_(clock),
        remote_(remote),
        bytes_max_(bytes_max) {}

  // Errors: kCorruption (also when the object is not the segment of the manifest), the source's.
  Result<HeadPtr> head(const metadata::SegmentEntry& entry) EXCLUDES(mutex_);
  // A reader that has loaded at least `row_groups` (ascending). `head` is the entry's.
  Result<ReaderPtr> open(const metadata::SegmentEntry& entry, const HeadPtr& head,
                         std::span<const std::size_t> row_groups) EXCLUDES(mutex_);
  // A reader of all row groups. That of a large segment takes tens of megabytes.
  Result<ReaderPtr> open(const metadata::SegmentEntry& entry) EXCLUDES(mutex_);

  std::size_t cached_bytes() const EXCLUDES(mutex_);
  // Whether its head is cached.
  bool is_open(const metadata::SegmentEntry& entry) const EXCLUDES(mutex_);
  // A removed file stays on disk for as long as its reader maps it.
  void close_all() EXCLUDES(mutex_);
  // Closes the open segments that are not among `listed`, and drops their cached bytes and results.
  // A query can read another version of the metadata, so those in use, or opened since the last
  // call, stay.
  void release_unlisted(const metadata::Segments& listed) EXCLUDES(mutex_);
  RemoteSegments* remote() const { return remote_; }
  // What queries have computed from these segments.
  query::ResultCache& results() { return results_; }

  // What a query is told that met this error in a segment. Damage is noted; that of cached bytes,
  // or bytes that changed on their way, only when they are fetched anew and damaged again.
  // `is_staged`: the segment is in a file of this node still.
  Error failed(Error error, std::string_view object_key, bool is_staged = false) EXCLUDES(mutex_);
  // Objects that are damaged or gone, as queries found since the start, and what they were told.
  // Some may belong to no segment any more. One that was put back is none of them once it is
  // opened.
  std::map<std::string, std::string> damaged() const EXCLUDES(mutex_);
  // The keys of damaged(), and of objects that failed lately and are being fetched again.
  std::set<std::string> suspects() const EXCLUDES(mutex_);
  // A check of the stored object has found it damaged.
  void note_damage(const std::string& object_key) EXCLUDES(mutex_);
  // The object is intact again: drops its note, its reader and its cached bytes.
  void forget_damage(const std::string& object_key) EXCLUDES(mutex_);

 private:
  struct Open {
    std::string object_key;
    HeadPtr head;
    std::vector<ReaderPtr> readers{};  // The newest last.
    bool was_opened = true;            // Since the last release_unlisted().
  };
  using Recent = base::Lru<metadata::SegmentId, Open>;  // Each costs the bytes of its head.

  Result<HeadPtr> open_anew(const metadata::SegmentEntry& entry);
  HeadPtr known(const metadata::SegmentEntry& entry) EXCLUDES(mutex_);
  std::vector<ReaderPtr> readers_of(metadata::SegmentId id, const HeadPtr& head) EXCLUDES(mutex_);

  void trim() REQUIRES(mutex_);
  void drop_readers(Open& open, std::size_t kept) REQUIRES(mutex_);
  void drop(Recent::iterator open) REQUIRES(mutex_);
  bool is_fetched_anew(std::string_view object_key) REQUIRES(mutex_);

  const OpenBytes open_bytes_;
  const ForgetBytes forget_bytes_;
  const base::Clock& clock_;
  RemoteSegments* const remote_;
  const std::size_t bytes_max_;
  query::ResultCache results_;
  mutable base::Mutex mutex_;
  std::map<std::string, std::string> damaged_ GUARDED_BY(mutex_);
  std::set<std::string, std::less<>> unopened_ GUARDED_BY(mutex_);  // Of those: nothing was read.
  std::map<std::string, base::Clock::Monotonic, std::less<>> forgotten_ GUARDED_BY(mutex_);
  Recent recent_ GUARDED_BY(mutex_);
  std::size_t reader_bytes_ GUARDED_BY(mutex_) = 0;
};

}  // namespace lynxdb::scan
