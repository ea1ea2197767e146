// A backup location: manifests, and the objects that they share (docs/formats/backup.md).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/backup/manifest.h"
#include "storage/backup/repository_lock.h"
#include "storage/backup/transfer.h"

namespace lynxdb::backup {

inline constexpr std::string_view kRepositoryMarker = "lynxdb-backups";

struct BackupInfo {
  std::string id;
  std::string cluster_id{};
  std::int64_t created_ns = 0;
  std::uint64_t events = 0;
  std::uint64_t segments = 0;
  std::uint64_t size_bytes = 0;
  std::string problem{};  // Why its manifest is unreadable; then only the id is known.
};

struct BackupFault {
  std::string backup_id;
  metadata::SegmentPtr segment;  // One of metadata::live_objects().
  Fault fault = Fault::kNone;
};

// Holds one manifest at a time, and a list of object keys. `store` and `clock` must outlive it.
class Repository {
 public:
  // Called from several threads.
  using Source = std::function<ReadChunk(const Object&)>;
  // Likewise, for an object that could not be copied: whether to go on without it.
  using MaySkip = std::function<bool(const Object&)>;

  // Errors: kNotFound if the store is not a backup location.
  static Result<Repository> open(io::ObjectStore& store, const base::Clock& clock);
  // Errors: kConflict if the store has other data that pruning could delete.
  static Result<Repository> open_or_create(io::ObjectStore& store, const base::Clock& clock);

  // Oldest first.
  Result<std::vector<BackupInfo>> list() const;
  // The newest backup, unless the location has backups of several clusters.
  Result<std::string> latest_id() const;
  Result<Manifest> read(const std::string& id) const;
  ReadChunk chunks(const Object& object) const;
  Result<Fault> check(const Object& object, Progress& progress) const;

  // Null if the location is read-only.
  Result<std::unique_ptr<RepositoryLock>> lock_for_reading() const;

  // Copies the objects that are missing here, then writes the manifest. That still lists skipped
  // objects, so verify() and restores report them until a later backup supplies them.
  Result<BackupInfo> add(const Manifest& manifest, const Source& source, Progress& progress,
                         const MaySkip& may_skip = {});
  // Reads each object of these backups once, and marks damaged ones for the next add() to replace.
  Result<std::vector<BackupFault>> verify(std::span<const std::string> ids, Progress& progress);
  // Deletes these backups and all objects that no other backup needs. Returns the bytes freed.
  Result<std::uint64_t> remove(std::span<const std::string> ids, bool dry_run);

 private:
  Repository(io::ObjectStore& store, const base::Clock& clock) : store_(&store), clock_(&clock) {}

  Result<std::vector<std::string>> backup_ids() const;

  io::ObjectStore* store_;
  const base::Clock* clock_;
};

// The backups to delete so that `newest` and `keep - 1` others of its cluster remain. Other
// clusters' backups stay, or an empty replacement cluster would rotate the good ones out.
std::vector<std::string> backups_to_prune(std::span<const BackupInfo> backups,
                                          const BackupInfo& newest, std::size_t keep);

}  // namespace lynxdb::backup
