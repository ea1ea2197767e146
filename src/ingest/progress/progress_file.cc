#include "ingest/progress/progress_file.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <cstdlib>
#include <utility>

#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "platform/io/whole_file.h"

namespace lynxdb::progress {
namespace {

constexpr std::string_view kMagic = "LXPROGR";
constexpr char kVersion = 1;

// Frames fill whole multiples of 8 bytes, so that a failing `ingest` of 0.11.0 writes after them.
std::size_t padding_after(std::size_t message_bytes) { return (12 - message_bytes % 8) % 8; }

std::string with_frame(std::string out, const Progress& progress) {
  const std::size_t begin = out.size();
  const std::size_t size = progress.ByteSizeLong();
  base::put_fixed(static_cast<std::uint32_t>(size), out);
  base::put_fixed(base::crc32c(std::string_view(out).substr(begin)), out);
  progress.AppendToString(&out);
  out.append(padding_after(size), '\0');
  base::put_fixed(base::crc32c(std::string_view(out).substr(begin + 8)), out);
  LYNXDB_CHECK((out.size() - begin) % 8 == 0);
  return out;
}

bool begins_with_frame(std::string_view bytes) {
  base::ByteReader in(bytes);
  const std::uint32_t crc = base::crc32c(in.take(4));
  return in.fixed<std::uint32_t>() == crc && !in.failed();
}

bool read_frames(std::string_view rest, Progress& progress) {
  for (bool is_first = true; is_first || !rest.empty(); is_first = false) {
    base::ByteReader in(rest);
    const std::size_t size = in.fixed<std::uint32_t>();
    in.take(4);
    const std::string_view body = in.take(size + padding_after(size));
    const bool has_header = begins_with_frame(rest);
    if (!has_header || in.fixed<std::uint32_t>() != base::crc32c(body) || in.failed()) {
      // A crash can tear only the last append, so nothing may follow it.
      if (has_header) return !is_first && in.remaining() == 0;
      for (std::size_t at = 8; at < rest.size(); at += 8)
        if (begins_with_frame(rest.substr(at))) return false;
      return !is_first;
    }
    if (!progress.MergeFromString(std::string(body.substr(0, size)))) return false;
    rest.remove_prefix(rest.size() - in.remaining());
  }
  return true;
}

}  // namespace

Result<std::optional<Progress>> load(io::FileSystem& files, const std::string& path,
                                     OldReader read_old, std::string_view remedy) {
  const Result<std::string> file = io::read_file(files, path, std::uint64_t{1} << 30U);
  if (!file && file.error().code != ErrorCode::kNotFound) return file.error();
  std::optional<Progress> progress;
  if (!file) return progress;
  base::ByteReader in(*file);
  const bool is_old = in.take(kMagic.size()) != kMagic;
  const auto version = in.fixed<std::uint8_t>();
  if (!is_old && version > kVersion) return base::too_new(path);
  if (is_old ? read_old(*file, progress.emplace())
             : version == kVersion && read_frames(in.take(in.remaining()), progress.emplace()))
    return progress;
  return Error{ErrorCode::kCorruption, path + " is damaged", std::string(remedy)};
}

Result<> replace(io::FileSystem& files, const std::string& path, const Progress& progress) {
  return io::replace_file(files, path, with_frame(std::string(kMagic) + kVersion, progress));
}

Result<> append(io::FileSystem& files, const std::string& path, const Progress& more) {
  const auto file = TRY(files.open(path, io::OpenMode::kReadWrite));
  TRY(file->append(with_frame("", more)));
  return file->sync();
}

Result<std::string> default_directory(std::string_view kind) {
  for (const auto& [name, below] : {std::pair("XDG_STATE_HOME", ""), {"HOME", "/.local/state"}})
    if (const char* value = std::getenv(name); value != nullptr && *value != '\0')
      return fmt::format("{}{}/lynxdb/{}", value, below, kind);
  return Error{ErrorCode::kInvalidArgument, "there is no home directory to save progress in",
               "pass --state-dir"};
}

Result<io::DirectoryLock> lock_directory(const std::string& path, std::string_view remedy) {
  ::umask(S_IRWXG | S_IRWXO);
  TRY(io::posix().create_directories(path));
  Result<io::DirectoryLock> lock = io::DirectoryLock::acquire(path);
  if (!lock && lock.error().code == ErrorCode::kConflict) lock.error().suggestion = remedy;
  return lock;
}

}  // namespace lynxdb::progress
