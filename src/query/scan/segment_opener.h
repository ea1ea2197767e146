// Opens segments where they are stored, and keeps the footers of those used last.
#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "consensus/metadata/state.h"
#include "platform/base/clock.h"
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

// Thread-safe. A reader that was given out lives on when it is dropped here.
class SegmentOpener {
 public:
  static constexpr std::size_t kReadersMax = 256;
  // Readers of remote segments hold no file and cost a request. More of them are kept, as long as
  // their footers together describe no more chunks than this (some 64 MB).
  static constexpr std::size_t kRemoteReadersMax = 8192;
  static constexpr std::size_t kRemoteChunksMax = 400'000;

  // `clock` and `remote` outlive it. `remote`: where `open_bytes` has its bytes from; null if they
  // are in files or memory.
  explicit SegmentOpener(OpenBytes open_bytes, ForgetBytes forget_bytes = {},
                         const base::Clock& clock = base::real_clock(),
                         RemoteSegments* remote = nullptr)
      : open_bytes_(std::move(open_bytes)),
        forget_bytes_(std::move(forget_bytes)),
        clock_(clock),
        remote_(remote) {}

  // Errors: kCorruption (also when the object is not the segment of the manifest), the source's.
  Result<std::shared_ptr<const segment::SegmentReader>> open(const metadata::SegmentEntry& entry)
      EXCLUDES(mutex_);

  bool is_open(const metadata::SegmentEntry& entry) const EXCLUDES(mutex_);
  // A removed file stays on disk for as long as its reader maps it.
  void close_all() EXCLUDES(mutex_);
  // Closes the segments that are not among `listed`, and drops their cached bytes. A query can read
  // another version of the metadata, so those in use, or opened since the last call, stay.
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
    metadata::SegmentId id;
    std::string object_key;
    std::shared_ptr<const segment::SegmentReader> reader;
    std::size_t chunks = 0;
    bool was_opened = true;  // Since the last release_unlisted().
  };

  Result<std::shared_ptr<const segment::SegmentReader>> open_anew(
      const metadata::SegmentEntry& entry);
  std::shared_ptr<const segment::SegmentReader> known(const metadata::SegmentEntry& entry)
      EXCLUDES(mutex_);

  bool is_overfull() const REQUIRES(mutex_);
  void drop(std::list<Open>::iterator open) REQUIRES(mutex_);
  bool is_fetched_anew(std::string_view object_key) REQUIRES(mutex_);

  const OpenBytes open_bytes_;
  const ForgetBytes forget_bytes_;
  const base::Clock& clock_;
  RemoteSegments* const remote_;
  query::ResultCache results_;
  mutable base::Mutex mutex_;
  std::map<std::string, std::string> damaged_ GUARDED_BY(mutex_);
  std::set<std::string, std::less<>> unopened_ GUARDED_BY(mutex_);  // Of those: nothing was read.
  std::map<std::string, base::Clock::Monotonic, std::less<>> forgotten_ GUARDED_BY(mutex_);
  std::list<Open> recent_ GUARDED_BY(mutex_);  // The one used last first.
  std::map<metadata::SegmentId, std::list<Open>::iterator> by_id_ GUARDED_BY(mutex_);
  std::size_t chunks_ GUARDED_BY(mutex_) = 0;
};

}  // namespace lynxdb::scan
