#include "storage/store/wal/wal_span.h"

#include <string_view>

#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "platform/io/whole_file.h"

namespace lynxdb::storage {
namespace {

constexpr std::string_view kSpanHeader = "LXWS\x01";

std::string span_path(const std::string& directory) { return directory + ".files"; }

std::string encode_span(WalSpan span) {
  std::string bytes(kSpanHeader);
  base::put_fixed(span.oldest, bytes);
  base::put_fixed(span.newest, bytes);
  base::put_fixed(base::crc32c(bytes), bytes);
  return bytes;
}

}  // namespace

std::optional<WalSpan> read_wal_span(io::FileSystem& files, const std::string& directory) {
  const auto bytes = io::read_file(files, span_path(directory), encode_span({}).size());
  if (!bytes) return std::nullopt;
  base::ByteReader in(*bytes);
  in.take(kSpanHeader.size());
  const WalSpan span{.oldest = in.fixed<std::uint64_t>(), .newest = in.fixed<std::uint64_t>()};
  return encode_span(span) == *bytes ? std::optional(span) : std::nullopt;
}

Result<> write_wal_span(io::FileSystem& files, const std::string& directory, WalSpan span) {
  return io::replace_file(files, span_path(directory), encode_span(span));
}

Result<> remove_wal_span(io::FileSystem& files, const std::string& directory) {
  TRY(io::remove_if_present(files, span_path(directory)));
  const std::size_t slash = directory.rfind('/');
  return slash == std::string::npos ? Result<>() : files.sync_directory(directory.substr(0, slash));
}

std::optional<std::uint64_t> first_missing_file(WalSpan span, std::span<const WalRecords> found) {
  std::uint64_t next = span.oldest;
  for (const WalRecords& file : found) {
    if (span.oldest == 0 || file.begin < span.oldest) continue;
    if (file.begin > next) return next;
    next = file.end;
  }
  if (!found.empty() && found.back().begin >= span.newest) return std::nullopt;
  return span.oldest != 0 && next < span.newest ? next : span.newest;
}

}  // namespace lynxdb::storage
