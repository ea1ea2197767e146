#include "node/object_access.h"

#include <utility>

#include "node/storage_options.h"
#include "platform/config/memory_shares.h"
#include "storage/store/object_source.h"

namespace lynxdb::node {

ObjectAccess::ObjectAccess(const config::ServerConfig& config, io::ObjectStore& objects)
    : objects_(objects),
      local_directory_(objects_directory(config.storage, config.data_dir)),
      mapped_spans_(config.storage.mapped_max_bytes) {}

Result<std::unique_ptr<ObjectAccess>> ObjectAccess::open(const config::ServerConfig& config,
                                                         io::FileSystem& files,
                                                         io::ObjectStore& objects,
                                                         const MeasureDisk& measure) {
  std::unique_ptr<ObjectAccess> access(new ObjectAccess(config, objects));
  if (config.storage.s3_bucket.empty()) return access;
  const std::string directory = config.data_dir + "/cache";
  const std::size_t files_max =
      config::memory_shares(config).buffer_bytes / io::RangeCache::kIndexBytesPerFile;
  access->cache_ = TRY(io::RangeCache::open(files, directory, objects,
                                            {.memory_bytes = config.storage.cache_max_bytes,
                                             .disk_bytes = config.storage.segment_cache_bytes,
                                             .disk_files = files_max}));
  const storage::DiskOptions disk = storage_options(config).disk;
  if (measure && !config.data_dir.empty())
    access->cache_->set_disk_ceiling({[measure, directory] { return measure(directory); },
                                      disk.high_percent, disk.resume_percent});
  access->remote_ = std::make_unique<scan::RemoteSegments>(*access->cache_);
  return access;
}

void ObjectAccess::set_check(const ObjectStoreCheck& check) {
  if (cache_ != nullptr) cache_->set_refusal([&check] { return check.refusal(); });
}

Result<std::shared_ptr<segment::ByteSource>> ObjectAccess::open_bytes(
    const metadata::SegmentEntry& entry) {
  if (cache_ == nullptr && local_directory_.empty()) return storage::object_source(objects_, entry);
  if (!local_directory_.empty()) return mapped_bytes(entry);
  return remote_->bytes_of(entry);
}

bool ObjectAccess::forget(std::string_view object_key) {
  if (cache_ != nullptr) cache_->forget(object_key);
  return cache_ != nullptr;
}

Result<std::shared_ptr<segment::ByteSource>> ObjectAccess::mapped_bytes(
    const metadata::SegmentEntry& entry) {
  auto bytes =
      segment::MappedByteSource::open(local_directory_ + "/" + entry.object_key, mapped_spans_);
  if (!bytes.has_value()) {
    // One that is gone is damage, for nobody asked for it by name, unless all of them are away.
    const auto there = objects_.head(entry.object_key);
    const bool is_away = !there && there.error().code == ErrorCode::kUnavailable;
    return storage::object_read_error(is_away ? there.error() : std::move(bytes).error(),
                                      entry.object_key);
  }
  return std::shared_ptr<segment::ByteSource>(*std::move(bytes));
}

}  // namespace lynxdb::node
