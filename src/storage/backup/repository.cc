#include "storage/backup/repository.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "consensus/metadata/live_objects.h"
#include "data/event/time/time_format.h"
#include "platform/base/parallel.h"
#include "platform/base/random_id.h"

namespace lynxdb::backup {
namespace {

constexpr const char* kBackupsPrefix = "backups/";
constexpr const char* kDataPrefix = "data/";
constexpr const char* kDamagedPrefix = "damaged/";

using StoredSizes = std::map<std::string, std::uint64_t>;

// By key, without the prefix.
Result<StoredSizes> stored_sizes(io::ObjectStore& store, std::string_view prefix) {
  StoredSizes sizes;
  TRY(for_each_object(store, prefix, [&](const io::ObjectInfo& object) -> Result<> {
    sizes[object.key.substr(prefix.size())] = object.size_bytes;
    return {};
  }));
  return sizes;
}

std::string new_backup_id(std::int64_t created_ns) {
  return event::format_time(created_ns, "%Y%m%dT%H%M%SZ-") + base::random_id().substr(0, 6);
}

BackupInfo summarize(std::string id, const Manifest& manifest) {
  BackupInfo info{.id = std::move(id),
                  .cluster_id = manifest.state.cluster_id,
                  .created_ns = manifest.created_ns,
                  .segments = manifest.state.segments.size()};
  for (const auto& [segment_id, segment] : manifest.state.segments) info.events += segment->rows;
  for (const Object& object : objects_of(manifest.state)) info.size_bytes += object.size_bytes;
  return info;
}

Error no_such_backup(const std::string& id) {
  return Error{ErrorCode::kNotFound, "there is no backup " + id,
               "`lynxdb backup list LOCATION` shows the ids"};
}

}  // namespace

Result<Repository> Repository::open(io::ObjectStore& store, const base::Clock& clock) {
  const auto marker = store.head(kRepositoryMarker);
  if (marker) return Repository(store, clock);
  if (marker.error().code != ErrorCode::kNotFound) return marker.error();
  return Error{ErrorCode::kNotFound, "no backups found",
               "use the location that was given to `lynxdb backup create`"};
}

Result<Repository> Repository::open_or_create(io::ObjectStore& store, const base::Clock& clock) {
  auto existing = open(store, clock);
  if (existing || existing.error().code != ErrorCode::kNotFound) return existing;
  // Our own prefixes, and those of a live object store or data directory.
  for (const char* prefix :
       {kBackupsPrefix, kDataPrefix, kDamagedPrefix, "locks/", "segments/", "manifests/", "wal/"}) {
    const io::ObjectPage page = TRY(store.list(prefix, "", 1));
    if (page.objects.empty()) continue;
    // Another command may have just created the repository.
    existing = open(store, clock);
    if (existing || existing.error().code != ErrorCode::kNotFound) return existing;
    return Error{ErrorCode::kConflict,
                 "the location holds other data, such as " + page.objects.front().key,
                 "use an empty directory or prefix for backups"};
  }
  TRY(store.put(kRepositoryMarker, "LynxDB backups. Run `lynxdb backup list` on this location.\n"));
  return Repository(store, clock);
}

Result<std::vector<std::string>> Repository::backup_ids() const {
  std::vector<std::string> ids;
  for (const auto& [id, size] : TRY(stored_sizes(*store_, kBackupsPrefix))) ids.push_back(id);
  return ids;
}

Result<std::vector<BackupInfo>> Repository::list() const {
  std::vector<BackupInfo> backups;
  for (const std::string& id : TRY(backup_ids())) {
    const auto manifest = read(id);
    if (manifest) {
      backups.push_back(summarize(id, *manifest));
    } else if (const Error& error = manifest.error();
               error.code == ErrorCode::kCorruption || error.code == ErrorCode::kTooNew) {
      backups.push_back({.id = id, .problem = error.message});
    } else if (error.code != ErrorCode::kNotFound) {
      return error;
    }
  }
  std::ranges::sort(backups, {}, &BackupInfo::created_ns);
  return backups;
}

Result<std::string> Repository::latest_id() const {
  const std::vector<BackupInfo> backups = TRY(list());
  if (backups.empty())
    return Error{ErrorCode::kNotFound, "the location has no complete backup",
                 "`lynxdb backup create` resumes an interrupted one"};
  constexpr const char* kChoose = "choose a backup with --id; see `lynxdb backup list LOCATION`";
  for (const BackupInfo& backup : backups) {
    if (!backup.problem.empty()) return Error{ErrorCode::kCorruption, backup.problem, kChoose};
    if (backup.cluster_id != backups.back().cluster_id)
      return Error{ErrorCode::kConflict, "the location has backups of several clusters", kChoose};
  }
  return backups.back().id;
}

Result<Manifest> Repository::read(const std::string& id) const {
  const std::string key = kBackupsPrefix + id;
  const auto info = store_->head(key);
  if (!info) return info.error().code == ErrorCode::kNotFound ? no_such_backup(id) : info.error();
  if (info->size_bytes > kManifestBytesMax)
    return Error{ErrorCode::kCorruption, "backup " + id + ": the manifest is too large"};
  auto manifest = decode_manifest(TRY(store_->get(key, {.offset = 0, .size = info->size_bytes})));
  if (!manifest) return std::move(manifest).error().in("backup " + id);
  return manifest;
}

ReadChunk Repository::chunks(const Object& object) const {
  return chunks_of(*store_, kDataPrefix + object.key);
}

Result<Fault> Repository::check(const Object& object, Progress& progress) const {
  const Fault fault = TRY(check_object(object, *store_, kDataPrefix + object.key, progress));
  if (fault != Fault::kMissing) return fault;
  // A store that denies having anything proves no loss, and must not invite --accept-loss.
  const auto marker = store_->head(kRepositoryMarker);
  if (marker) return fault;
  return Error{ErrorCode::kUnavailable,
               "the backup location can no longer be read: " + marker.error().message,
               "check its service or disk, and run the command again"};
}

Result<std::unique_ptr<RepositoryLock>> Repository::lock_for_reading() const {
  auto lock = RepositoryLock::acquire(*store_, RepositoryLock::Mode::kShared, *clock_);
  if (lock || lock.error().code == ErrorCode::kConflict) return lock;
  return std::unique_ptr<RepositoryLock>();
}

Result<BackupInfo> Repository::add(const Manifest& manifest, const Source& source,
                                   Progress& progress, const MaySkip& may_skip) {
  const auto lock = TRY(RepositoryLock::acquire(*store_, RepositoryLock::Mode::kShared, *clock_));
  const StoredSizes stored = TRY(stored_sizes(*store_, kDataPrefix));
  const StoredSizes damaged = TRY(stored_sizes(*store_, kDamagedPrefix));
  std::vector<Object> objects = objects_of(manifest.state);
  std::erase_if(objects, [&](const Object& object) {
    const auto found = stored.find(object.key);
    return found != stored.end() && found->second == object.size_bytes &&
           !damaged.contains(object.key);
  });
  progress.expect(objects);
  TRY(base::run_in_parallel(objects.size(), kTransferThreads, [&](std::size_t i) -> Result<> {
    const Object& object = objects[i];
    if (auto copied =
            copy_object(object, source(object), *store_, kDataPrefix + object.key, progress);
        !copied) {
      const bool is_outage = copied.error().code == ErrorCode::kUnavailable;
      const ErrorCode code = copied.error().code;
      if (object.is_optional && (code == ErrorCode::kNotFound || code == ErrorCode::kCorruption))
        return {};
      return !is_outage && may_skip && may_skip(object) ? Result<>() : copied;
    }
    if (!damaged.contains(object.key)) return {};
    return store_->remove(std::array{kDamagedPrefix + object.key});
  }));
  BackupInfo info = summarize(new_backup_id(manifest.created_ns), manifest);
  TRY(lock->check());
  TRY(store_->put(kBackupsPrefix + info.id, encode_manifest(manifest)));
  return info;
}

Result<std::vector<BackupFault>> Repository::verify(std::span<const std::string> ids,
                                                    Progress& progress) {
  const auto lock = TRY(lock_for_reading());
  std::map<std::string, Fault> checked;
  std::vector<BackupFault> faults;
  for (const std::string& id : ids) {
    const Manifest manifest = TRY(read(id));
    if (Result<> listed = metadata::record_objects(manifest.state).completeness; !listed)
      return std::move(listed).error().in("backup " + id + " cannot be verified");
    const std::vector<Object> objects = objects_of(manifest.state);
    std::vector<Object> unchecked;
    for (const Object& object : objects)
      if (checked.emplace(object.key, Fault::kNone).second) unchecked.push_back(object);
    progress.expect(unchecked);
    TRY(base::run_in_parallel(unchecked.size(), kTransferThreads, [&](std::size_t i) -> Result<> {
      const Fault fault = TRY(check(unchecked[i], progress));
      checked.at(unchecked[i].key) = fault;
      // The other faults show in a listing.
      if (fault != Fault::kWrongChecksum || lock == nullptr) return {};
      return store_->put(kDamagedPrefix + unchecked[i].key, "");
    }));
    for (const metadata::SegmentPtr& object : metadata::live_objects(manifest.state).objects)
      if (const Fault fault = checked.at(object->object_key); fault != Fault::kNone)
        faults.push_back({id, object, fault});
  }
  return faults;
}

Result<std::uint64_t> Repository::remove(std::span<const std::string> ids, bool dry_run) {
  std::unique_ptr<RepositoryLock> lock;
  if (!dry_run)
    lock = TRY(RepositoryLock::acquire(*store_, RepositoryLock::Mode::kExclusive, *clock_));
  std::vector<std::string> remaining = TRY(backup_ids());
  std::vector<std::string> manifests;
  for (const std::string& id : ids) {
    if (std::erase(remaining, id) == 0) return no_such_backup(id);
    manifests.push_back(kBackupsPrefix + id);
  }
  // Manifests go first, so that an interruption leaves no backup without its objects.
  if (!dry_run) TRY(store_->remove(manifests));
  std::set<std::string> needed;
  for (const std::string& id : remaining) {
    const auto manifest = read(id);
    const metadata::LiveObjects live = manifest ? metadata::live_objects(manifest->state)
                                                : metadata::LiveObjects{{}, manifest.error()};
    if (const Result<>& known = live.completeness; !known)
      return Error{known.error().code, "no space can be freed: " + known.error().message,
                   "if that backup is damaged, remove it with `lynxdb backup delete`"};
    for (const Object& object : objects_of(manifest->state)) needed.insert(object.key);
  }
  std::uint64_t freed_bytes = 0;
  std::vector<std::string> unused;
  for (const char* prefix : {kDataPrefix, kDamagedPrefix}) {
    for (const auto& [key, size_bytes] : TRY(stored_sizes(*store_, prefix))) {
      if (needed.contains(key) || !is_data_key(key)) continue;
      unused.push_back(prefix + key);
      freed_bytes += size_bytes;
    }
  }
  for (std::span<const std::string> rest = unused; !dry_run && !rest.empty();) {
    const std::size_t count = std::min(rest.size(), io::ObjectStore::kListMax);
    TRY(lock->check());
    TRY(store_->remove(rest.first(count)));
    rest = rest.subspan(count);
  }
  return freed_bytes;
}

std::vector<std::string> backups_to_prune(std::span<const BackupInfo> backups,
                                          const BackupInfo& newest, std::size_t keep) {
  std::vector<std::string> ids;
  for (const BackupInfo& backup : backups)
    if (backup.cluster_id == newest.cluster_id && backup.created_ns < newest.created_ns)
      ids.push_back(backup.id);
  ids.resize(ids.size() - std::min(ids.size(), keep - 1));
  return ids;
}

}  // namespace lynxdb::backup
