#include "platform/io/local_object_store.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "platform/base/hash.h"
#include "platform/base/random_id.h"
#include "platform/io/object_walk.h"
#include "platform/io/whole_file.h"

namespace lynxdb::io {
namespace {

constexpr std::size_t kPieceBytes = 1U << 20U;
constexpr std::string_view kUploads = "/.uploads";

std::string random_name() { return base::random_id().substr(0, 16); }

Error corrupt(std::string message) { return Error{ErrorCode::kCorruption, std::move(message)}; }

}  // namespace

// A file in the making: written, then checked and renamed by commit(); else removed.
class LocalObjectStore::Upload {
 public:
  static Result<Upload> begin(FileSystem& file_system, std::string path) {
    auto file = TRY(file_system.open(path, OpenMode::kCreate));
    return Upload(file_system, std::move(path), std::move(file));
  }
  // Of a complete file that has just been given the name `path`.
  static Result<Upload> of_link(FileSystem& file_system, std::string path) {
    auto file = TRY(file_system.open(path, OpenMode::kReadWrite));
    Upload upload(file_system, std::move(path), std::move(file));
    upload.is_copy_ = false;
    return upload;
  }
  Upload(Upload&&) = default;
  Upload& operator=(Upload&&) = delete;
  ~Upload() {
    if (!file_) return;
    file_.reset();
    (void)file_system_->remove(path_);
  }

  Result<> append(std::string_view bytes) {
    crc_ = base::crc32c(bytes, crc_);
    size_bytes_ += bytes.size();
    return file_->append(bytes);
  }

  Result<> commit(const std::string& path) {
    TRY(file_->sync());
    if (is_copy_) TRY(verify());
    TRY(file_system_->create_directories(path.substr(0, path.rfind('/'))));
    Result<> renamed = file_system_->rename(path_, path);
    if (!renamed && renamed.error().code == ErrorCode::kNotFound)
      return Error{ErrorCode::kUnavailable, "the upload was removed before it was complete",
                   "try again"};
    TRY(std::move(renamed));
    file_.reset();
    return {};
  }

 private:
  Upload(FileSystem& file_system, std::string path, std::unique_ptr<File> file)
      : file_system_(&file_system), path_(std::move(path)), file_(std::move(file)) {}

  Result<> verify() {
    if (TRY(file_->size()) != size_bytes_)
      return corrupt("the file has a different size than written");
    std::string piece(static_cast<std::size_t>(std::min<std::uint64_t>(size_bytes_, kPieceBytes)),
                      '\0');
    std::uint32_t crc = 0;
    for (std::uint64_t offset = 0; offset < size_bytes_;) {
      const auto got = TRY(file_->read_at(offset, std::as_writable_bytes(std::span(piece))));
      if (got == 0) break;
      crc = base::crc32c(std::string_view(piece).substr(0, got), crc);
      offset += got;
    }
    if (crc != crc_) return corrupt("the file has a different checksum than what was written");
    return {};
  }

  FileSystem* file_system_;
  std::string path_;
  std::unique_ptr<File> file_;
  std::uint64_t size_bytes_ = 0;
  std::uint32_t crc_ = 0;
  bool is_copy_ = true;
};

LocalObjectStore::LocalObjectStore(FileSystem& file_system, std::string directory)
    : file_system_(file_system),
      directory_(std::move(directory)),
      upload_prefix_(directory_ + std::string(kUploads) + "/" + random_name() + "-") {}

Result<std::unique_ptr<LocalObjectStore>> LocalObjectStore::open(FileSystem& file_system,
                                                                 std::string directory,
                                                                 const base::Clock& clock,
                                                                 Use use) {
  while (directory.size() > 1 && directory.ends_with('/')) directory.pop_back();
  std::unique_ptr<LocalObjectStore> store(new LocalObjectStore(file_system, std::move(directory)));
  const auto files = file_system.list(store->directory_);
  if (use == Use::kAgain && (!files || files->empty())) return store;
  TRY(file_system.create_directories(store->directory_ + std::string(kUploads)));
  TRY(store->remove_old_uploads(clock));
  return store;
}

// Others may be writing there now: only what is old is nobody's.
Result<> LocalObjectStore::remove_old_uploads(const base::Clock& clock) {
  const std::chrono::nanoseconds kept = std::chrono::hours(24);
  for (const ObjectInfo& upload : TRY(unfinished_uploads()))
    if (upload.modified_ns < clock.wall_ns() - kept.count()) (void)abort_upload(upload.key);
  return {};
}

Result<std::vector<ObjectInfo>> LocalObjectStore::unfinished_uploads() {
  const std::string directory = directory_ + std::string(kUploads);
  std::vector<ObjectInfo> uploads;
  for (const std::string& name : TRY(finish(kUploads.substr(1), file_system_.list(directory)))) {
    const auto status = file_system_.status(directory + "/" + name);
    if (status && !status->is_directory)
      uploads.push_back({name, status->size_bytes, status->modified_ns});
  }
  return uploads;
}

Result<> LocalObjectStore::abort_upload(std::string_view name) {
  const std::string directory = directory_ + std::string(kUploads);
  TRY(remove_if_present(file_system_, directory + "/" + std::string(name)));
  return file_system_.sync_directory(directory);
}

Result<> LocalObjectStore::begin(std::string_view key) {
  if (cancelled_.load()) return Error{ErrorCode::kCancelled, "the object store was stopped"};
  requests_.fetch_add(1, std::memory_order_relaxed);
  return check_object_key(key);
}

template <typename T>
Result<T> LocalObjectStore::finish(std::string_view key, Result<T> result) {
  if (result) return result;
  Error error = std::move(result).error();
  if (error.code == ErrorCode::kNotFound && is_away())
    error = Error{ErrorCode::kUnavailable, directory_ + " no longer has any of its files",
                  "see whether its disk is mounted; if its files are lost, make the directory " +
                      directory_ + std::string(kUploads) + " to continue without them"};
  if (error.code != ErrorCode::kNotFound) errors_.fetch_add(1, std::memory_order_relaxed);
  return std::move(error).in("object " + std::string(key));
}

// Where a disk was mounted there is an empty directory now, or none.
bool LocalObjectStore::is_away() const {
  const auto uploads = file_system_.status(directory_ + std::string(kUploads));
  return !uploads && uploads.error().code == ErrorCode::kNotFound;
}

std::string LocalObjectStore::path_of(std::string_view key) const {
  return directory_ + "/" + std::string(key);
}

Result<> LocalObjectStore::put(std::string_view key, std::string_view bytes) {
  TRY(begin(key));
  return finish(key, [&]() -> Result<> {
    Upload upload =
        TRY(Upload::begin(file_system_, upload_prefix_ + std::to_string(uploads_.fetch_add(1))));
    TRY(upload.append(bytes));
    TRY(upload.commit(path_of(key)));
    bytes_sent_.fetch_add(bytes.size(), std::memory_order_relaxed);
    return {};
  }());
}

Result<> LocalObjectStore::put_file(std::string_view key, File& file) {
  TRY(begin(key));
  return finish(key, [&]() -> Result<> {
    const std::string path = upload_prefix_ + std::to_string(uploads_.fetch_add(1));
    if (links_files_ && file_system_.link(file, path)) {
      TRY(TRY(Upload::of_link(file_system_, path)).commit(path_of(key)));
      // Renaming does nothing if the object is this file already.
      (void)file_system_.remove(path);
      bytes_sent_.fetch_add(TRY(file.size()), std::memory_order_relaxed);
      return {};
    }
    Upload upload = TRY(Upload::begin(file_system_, path));
    TRY(copy(file, upload));
    return upload.commit(path_of(key));
  }());
}

Result<> LocalObjectStore::copy(File& file, Upload& upload) {
  const std::uint64_t size = TRY(file.size());
  std::string piece(static_cast<std::size_t>(std::min<std::uint64_t>(size, kPieceBytes)), '\0');
  for (std::uint64_t offset = 0; offset < size;) {
    if (cancelled_.load()) return Error{ErrorCode::kCancelled, "the object store was stopped"};
    const auto got = TRY(file.read_at(offset, std::as_writable_bytes(std::span(piece))));
    if (got == 0) return corrupt("the file became shorter while it was read");
    TRY(upload.append(std::string_view(piece).substr(0, got)));
    offset += got;
  }
  bytes_sent_.fetch_add(size, std::memory_order_relaxed);
  return {};
}

Result<std::string> LocalObjectStore::get(std::string_view key, ByteRange range) {
  TRY(begin(key));
  return finish(key, read(path_of(key), range));
}

Result<std::string> LocalObjectStore::read(const std::string& path, ByteRange range) {
  const FileStatus status = TRY(file_system_.status(path));
  if (status.is_directory) return Error{ErrorCode::kNotFound, "there is only a directory"};
  // Before memory is asked for.
  if (range.offset > status.size_bytes || range.size > status.size_bytes - range.offset) {
    return corrupt("it has " + std::to_string(status.size_bytes) + " bytes, wanted are " +
                   std::to_string(range.size) + " from " + std::to_string(range.offset));
  }
  const auto file = TRY(file_system_.open(path, OpenMode::kRead));
  std::string bytes = TRY(read_bytes(*file, range.offset, range.size));
  if (bytes.size() != range.size) return corrupt("it became shorter while it was read");
  bytes_received_.fetch_add(bytes.size(), std::memory_order_relaxed);
  return bytes;
}

Result<ObjectInfo> LocalObjectStore::head(std::string_view key) {
  TRY(begin(key));
  return finish(key, [&]() -> Result<ObjectInfo> {
    const FileStatus status = TRY(file_system_.status(path_of(key)));
    if (status.is_directory) return Error{ErrorCode::kNotFound, "there is only a directory"};
    return ObjectInfo{std::string(key), status.size_bytes, status.modified_ns};
  }());
}

Result<ObjectPage> LocalObjectStore::list(std::string_view prefix, std::string_view after,
                                          std::size_t limit) {
  if (cancelled_.load()) return Error{ErrorCode::kCancelled, "the object store was stopped"};
  if (limit == 0 || limit > kListMax) {
    return Error{ErrorCode::kInvalidArgument, "list: the limit is 1 to 1000"};
  }
  requests_.fetch_add(1, std::memory_order_relaxed);
  auto page = walk_objects(file_system_, directory_, prefix, after, limit);
  if (!page) errors_.fetch_add(1, std::memory_order_relaxed);
  return page;
}

Result<> LocalObjectStore::remove(std::span<const std::string> keys) {
  std::set<std::string> directories;
  Result<> removed = unlink(keys, directories);
  // As in S3, what is removed stays removed: it may hold erased events.
  for (const std::string& directory : directories) TRY(file_system_.sync_directory(directory));
  return removed;
}

Result<> LocalObjectStore::unlink(std::span<const std::string> keys,
                                  std::set<std::string>& directories) {
  for (const std::string& key : keys) {
    TRY(begin(key));
    auto removed = file_system_.remove(path_of(key));
    if (!removed && removed.error().code == ErrorCode::kNotFound) continue;
    // A file where the key has a directory: the object cannot exist.
    const auto status = file_system_.status(path_of(key));
    if (!removed && !status && status.error().code == ErrorCode::kNotFound) continue;
    if (!removed && status && status->is_directory) continue;
    TRY(finish(key, std::move(removed)));
    const std::string path = path_of(key);
    directories.insert(path.substr(0, path.rfind('/')));
  }
  return {};
}

ObjectStoreStats LocalObjectStore::stats() const {
  return {.requests = requests_,
          .errors = errors_,
          .bytes_sent = bytes_sent_,
          .bytes_received = bytes_received_};
}

}  // namespace lynxdb::io
