#include "platform/io/memory_file.h"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <shared_mutex>
#include <utility>

namespace lynxdb::io {

struct MemoryFileSystem::Content {
  std::shared_mutex mutex;  // Readers of one file do not wait for each other.
  std::string bytes;
  std::int64_t modified_ns = 0;
};

namespace {

class MemoryFile final : public File {
 public:
  MemoryFile(std::string path, std::shared_ptr<MemoryFileSystem::Content> content, bool writable,
             const base::Clock& clock)
      : path_(std::move(path)), content_(std::move(content)), writable_(writable), clock_(clock) {}

  Result<std::size_t> read_at(std::uint64_t offset, std::span<std::byte> out) override {
    const std::shared_lock lock(content_->mutex);
    const std::string& bytes = content_->bytes;
    if (offset >= bytes.size() || out.empty()) return std::size_t{0};
    const std::size_t size = std::min<std::size_t>(out.size(), bytes.size() - offset);
    std::memcpy(out.data(), bytes.data() + offset, size);
    return size;
  }

  Result<> append(std::string_view bytes) override {
    if (!writable_) return read_only();
    const std::unique_lock lock(content_->mutex);
    content_->bytes.append(bytes);
    content_->modified_ns = clock_.wall_ns();
    return {};
  }

  Result<> truncate(std::uint64_t size_bytes) override {
    if (!writable_) return read_only();
    const std::unique_lock lock(content_->mutex);
    content_->bytes.resize(static_cast<std::size_t>(size_bytes));
    content_->modified_ns = clock_.wall_ns();
    return {};
  }

  Result<> sync() override { return {}; }

  Result<std::uint64_t> size() override {
    const std::shared_lock lock(content_->mutex);
    return std::uint64_t{content_->bytes.size()};
  }

 private:
  Error read_only() const { return Error{ErrorCode::kIo, "write " + path_ + ": opened to read"}; }

  const std::string path_;
  const std::shared_ptr<MemoryFileSystem::Content> content_;
  const bool writable_;
  const base::Clock& clock_;
};

}  // namespace

Result<std::unique_ptr<File>> MemoryFileSystem::open(const std::string& path, OpenMode mode) {
  const base::MutexLock lock(mutex_);
  if (mode == OpenMode::kCreate) {
    TRY(tree_.check_creatable(path));
    tree_.files[path] = std::make_shared<Content>();
    tree_.files[path]->modified_ns = clock_.wall_ns();
  }
  std::shared_ptr<Content> content = TRY(tree_.find("open", path));
  return std::unique_ptr<File>(
      new MemoryFile(path, std::move(content), mode != OpenMode::kRead, clock_));
}

Result<> MemoryFileSystem::rename(const std::string& from, const std::string& to) {
  const base::MutexLock lock(mutex_);
  std::shared_ptr<Content> content = TRY(tree_.find("rename", from));
  tree_.files.erase(from);
  tree_.files[to] = std::move(content);
  return {};
}

Result<> MemoryFileSystem::remove(const std::string& path) {
  const base::MutexLock lock(mutex_);
  TRY(tree_.find("remove", path));
  tree_.files.erase(path);
  return {};
}

Result<> MemoryFileSystem::create_directories(const std::string& path) {
  const base::MutexLock lock(mutex_);
  return tree_.create_directories(path);
}

Result<std::vector<std::string>> MemoryFileSystem::list(const std::string& directory) {
  const base::MutexLock lock(mutex_);
  return tree_.list(directory);
}

Result<FileStatus> MemoryFileSystem::status(const std::string& path) {
  const base::MutexLock lock(mutex_);
  if (tree_.is_directory(path)) return FileStatus{.is_directory = true};
  const std::shared_ptr<Content> content = TRY(tree_.find("stat", path));
  const std::shared_lock content_lock(content->mutex);
  return FileStatus{false, content->bytes.size(), content->modified_ns};
}

}  // namespace lynxdb::io
