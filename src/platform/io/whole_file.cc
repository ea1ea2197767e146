#include "platform/io/whole_file.h"

#include <span>

namespace lynxdb::io {

Result<std::string> read_bytes(File& file, std::uint64_t offset, std::size_t size) {
  std::string bytes(size, '\0');
  bytes.resize(TRY(file.read_at(offset, std::as_writable_bytes(std::span(bytes)))));
  return bytes;
}

Result<std::string> read_file(FileSystem& files, const std::string& path, std::uint64_t bytes_max) {
  const auto file = TRY(files.open(path, OpenMode::kRead));
  const std::uint64_t size = TRY(file->size());
  if (size > bytes_max) {
    return Error{ErrorCode::kOutOfBudget, path + ": has " + std::to_string(size) +
                                              " bytes, more than the limit of " +
                                              std::to_string(bytes_max)};
  }
  return read_bytes(*file, 0, size);
}

Result<> replace_file(FileSystem& files, const std::string& path, std::string_view bytes) {
  const std::string unfinished = path + ".tmp";
  TRY(remove_if_present(files, unfinished));  // Of a writer that died.
  {
    const auto file = TRY(files.open(unfinished, OpenMode::kCreate));
    TRY(file->append(bytes));
    TRY(file->sync());
  }
  return files.rename(unfinished, path);
}

Result<> copy_file(FileSystem& files, const std::string& from, const std::string& to) {
  constexpr std::size_t kBlockBytes = std::size_t{256} << 10U;
  const auto source = TRY(files.open(from, OpenMode::kRead));
  const auto target = TRY(files.open(to, OpenMode::kCreate));
  std::string block(kBlockBytes, '\0');
  for (std::uint64_t offset = 0;;) {
    const std::size_t size = TRY(source->read_at(offset, std::as_writable_bytes(std::span(block))));
    if (size == 0) return target->sync();
    TRY(target->append(std::string_view(block).substr(0, size)));
    offset += size;
  }
}

Result<> remove_if_present(FileSystem& files, const std::string& path) {
  Result<> removed = files.remove(path);
  return !removed && removed.error().code == ErrorCode::kNotFound ? Result<>() : removed;
}

}  // namespace lynxdb::io
