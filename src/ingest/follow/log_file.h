// An open log file, plain or compressed, that others may rename, truncate or delete at any time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "ingest/follow/state.h"
#include "platform/base/result.h"
#include "query/execution/execution.h"
#include "query/files/byte_stream.h"

namespace lynxdb::follow {

// Some file systems and compressors round times down to seconds.
inline constexpr std::int64_t kFileTimeSlackNs = 1'000'000'000;

struct FileInfo {
  FileId id{};
  std::uint64_t size_bytes = 0;
  std::int64_t modified_ns = 0;
  bool is_deleted = false;

  bool operator==(const FileInfo&) const = default;
};

// Nullopt unless `path` leads to a regular file.
std::optional<FileInfo> regular_file_at(const std::string& path);
// When the file was created; 0 if its file system does not say.
std::int64_t birth_time_ns(const std::string& path);
// When it was last written, renamed or given other attributes; 0 if it is not there.
std::int64_t change_time_ns(const std::string& path);

// Belongs to one thread. Offsets count decompressed bytes. Errors: kIo, and kCorruption for
// compressed data that is damaged or incomplete.
class LogFile {
 public:
  // kNotFound if `path` no longer leads to the file `id`.
  static Result<std::unique_ptr<LogFile>> open(const std::string& path, FileId id);
  ~LogFile();
  LogFile(const LogFile&) = delete;
  LogFile& operator=(const LogFile&) = delete;

  Result<FileInfo> info() const;
  // Where the file has been moved, if it still has a name.
  std::string current_path() const;
  bool is_compressed() const { return is_compressed_; }

  // Shorter only at the end of the file. A compressed file should be read front to back.
  Result<std::string> read(std::uint64_t offset, std::size_t bytes);
  Result<std::string> head();
  // The kTailBytes before `offset`; nullopt if the file ends earlier.
  Result<std::optional<std::string>> tail(std::uint64_t offset);
  // The size after decompression.
  Result<std::uint64_t> length();
  // Whether it has the content that `position` was taken from.
  Result<bool> continues(const Position& position);

 private:
  explicit LogFile(int descriptor) : descriptor_(descriptor) {}
  std::string descriptor_path() const { return "/proc/self/fd/" + std::to_string(descriptor_); }
  Result<std::string> read_plain(std::uint64_t offset, std::size_t bytes) const;
  Result<std::string> read_compressed(std::uint64_t offset, std::size_t bytes);

  const int descriptor_;
  bool is_compressed_ = false;
  query::Cancellation never_;
  std::unique_ptr<query::ByteStream> stream_;
  std::string unpacked_;  // The last bytes of `stream_`.
  std::uint64_t unpacked_offset_ = 0;
  std::string unpacked_head_;
};

}  // namespace lynxdb::follow
