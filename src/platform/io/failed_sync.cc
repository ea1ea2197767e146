#include "platform/io/failed_sync.h"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "platform/base/rare_path.h"
#include "platform/io/whole_file.h"

namespace lynxdb::io {
namespace {

constexpr std::string_view kFailedSyncNote = "sync-failed";
constexpr std::string_view kFailedSyncCopy = "sync-failed.tmp";

std::string path_beside(const std::string& path, std::string_view name) {
  return path.substr(0, path.rfind('/') + 1).append(name);
}

class SyncNotingFile final : public File {
 public:
  SyncNotingFile(FileSystem& files, std::string note, std::unique_ptr<File> file)
      : files_(files), note_(std::move(note)), file_(std::move(file)) {}

  Result<std::size_t> read_at(std::uint64_t offset, std::span<std::byte> out) override {
    return file_->read_at(offset, out);
  }
  Result<> append(std::string_view bytes) override { return file_->append(bytes); }
  Result<> truncate(std::uint64_t size_bytes) override { return file_->truncate(size_bytes); }
  Result<> sync() override {
    Result<> synced = file_->sync();
    // The caller reports the first error, which says more than a second one would.
    if (!synced) (void)files_.open(note_, OpenMode::kCreate).has_value();
    return synced;
  }
  Result<std::uint64_t> size() override { return file_->size(); }
  void uncache(std::uint64_t size_bytes) override { file_->uncache(size_bytes); }

 private:
  FileSystem& files_;
  const std::string note_;
  const std::unique_ptr<File> file_;
};

}  // namespace

Result<std::unique_ptr<File>> open_noting_failed_sync(FileSystem& files, const std::string& path,
                                                      OpenMode mode) {
  return std::unique_ptr<File>(std::make_unique<SyncNotingFile>(
      files, path_beside(path, kFailedSyncNote), TRY(files.open(path, mode))));
}

Result<> rewrite_after_failed_sync(FileSystem& files, const std::string& path) {
  const std::string note = path_beside(path, kFailedSyncNote);
  if (const auto found = files.status(note); !found)
    return found.error().code == ErrorCode::kNotFound ? Result<>() : Result<>(found.error());
  base::reached<"log: rewritten after a failed sync">();
  const std::string copy = path_beside(path, kFailedSyncCopy);
  (void)files.remove(copy).has_value();  // If it stays, creating it fails.
  Result<> done = copy_file(files, path, copy);
  if (done) done = files.rename(copy, path);
  if (done) return files.remove(note);
  (void)files.remove(copy).has_value();
  Error error = std::move(done).error().in("rewriting " + path + " after a failed sync");
  error.suggestion = "check the disk, and make room on it for a copy of that file";
  return error;
}

}  // namespace lynxdb::io
