// Keeps the object store's copy of the manifest new (manifest.h).
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "io/object_store.h"
#include "metadata/metadata_store.h"

namespace lynxdb::storage {

// Thread-safe.
class ManifestMirror {
 public:
  // `patience`: who leads since a moment ago may have to apply what others agreed on.
  ManifestMirror(io::ObjectStore& objects, metadata::MetadataStore& metadata,
                 std::chrono::milliseconds patience)
      : objects_(objects), metadata_(metadata), patience_(patience) {}

  // Whether the metadata may grow. Errors: the store's; kCorruption, until leave_to_others(): it
  // was set back, and would soon look newer than what it does not know.
  Result<> ready() EXCLUDES(mutex_);

  // Puts the manifest when segments or saved searches changed since it was last put, and deletes
  // old ones. On success whoever rebuilds from the object store finds every segment of the state
  // that the caller knew. Errors: the store's.
  Result<> update() EXCLUDES(mutex_);
  // Somebody else keeps it from now on: the next update() looks at what is there first.
  void leave_to_others() EXCLUDES(mutex_);

  // Bytes of the newest one put, 0: none yet.
  std::uint64_t written_bytes() const { return written_bytes_.load(); }

 private:
  // Segments come with new ids, and go: both change these.
  struct Fingerprint {
    metadata::SegmentId next_id{0};
    std::size_t segments = 0;
    std::vector<metadata::SavedSearchPtr> searches{};  // One that changes is made anew.
    friend bool operator==(const Fingerprint&, const Fingerprint&) = default;
  };

  Result<> begin_once() REQUIRES(mutex_);
  Result<> begin() REQUIRES(mutex_);
  Result<> remove_old() REQUIRES(mutex_);

  io::ObjectStore& objects_;
  metadata::MetadataStore& metadata_;
  const std::chrono::milliseconds patience_;
  std::atomic<std::uint64_t> written_bytes_{0};
  base::Mutex mutex_;  // One at a time.
  bool begun_ GUARDED_BY(mutex_) = false;
  std::optional<Error> set_back_ GUARDED_BY(mutex_);
  Fingerprint written_ GUARDED_BY(mutex_);
  std::deque<std::string> keys_ GUARDED_BY(mutex_);  // That may be there, oldest first.
};

}  // namespace lynxdb::storage
