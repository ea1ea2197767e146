#include "query/scan/remote_segments.h"

#include <algorithm>
#include <string>
#include <utility>

#include "query/scan/fetch_account.h"
#include "storage/segment/footer.h"
#include "storage/store/object_source.h"

namespace lynxdb::scan {
namespace {

class CachedBytes final : public segment::ByteSource {
 public:
  CachedBytes(io::RangeCache& cache, std::string key, std::uint64_t size_bytes)
      : cache_(cache), key_(std::move(key)), size_bytes_(size_bytes) {}

  std::uint64_t size() const override { return size_bytes_; }
  Result<segment::SharedBytes> read(std::uint64_t offset, std::uint64_t size) override {
    const segment::ByteRange range{offset, size};
    return TRY(read_many({&range, 1})).front();
  }
  Result<std::vector<segment::SharedBytes>> read_many(
      std::span<const segment::ByteRange> ranges) override {
    std::vector<io::ByteRange> wanted;
    wanted.reserve(ranges.size());
    for (const segment::ByteRange& range : ranges) wanted.push_back({range.offset, range.size});
    FetchScope* const scope = FetchScope::current();
    if (scope != nullptr && scope->missed() != nullptr &&
        cache_.missing_bytes({key_, size_bytes_}, wanted) > 0) {
      scope->missed()->insert(scope->missed()->end(), wanted.begin(), wanted.end());
      return Error{ErrorCode::kUnavailable, "not fetched yet"}.caused_by(
          base::ErrorCause::kNotFetched);
    }
    auto bytes = cache_.read_many({key_, size_bytes_}, wanted, scope);
    if (!bytes) return storage::object_read_error(std::move(bytes).error(), key_);
    std::vector<segment::SharedBytes> parts;
    parts.reserve(ranges.size());
    for (std::string& part : *bytes) parts.push_back(segment::SharedBytes::of(std::move(part)));
    return parts;
  }
  // Whole pages are fetched anyway.
  std::uint64_t gap_bytes() const override { return io::RangeCache::kPageBytes; }

 private:
  io::RangeCache& cache_;
  const std::string key_;
  const std::uint64_t size_bytes_;
};

}  // namespace

std::shared_ptr<segment::ByteSource> RemoteSegments::bytes_of(const metadata::SegmentEntry& entry) {
  return std::make_shared<CachedBytes>(cache_, entry.object_key, entry.size_bytes);
}

std::uint64_t RemoteSegments::ahead_bytes_max() const {
  constexpr std::uint64_t kScans = 16;
  constexpr std::uint64_t kEnoughBytes = std::uint64_t{256} << 20U;
  return std::min(kEnoughBytes, cache_.buffer_bytes() / kScans);
}

std::uint64_t RemoteSegments::ahead_bytes_share() const {
  // Long scans get half of the cache, and each may hold twice its share and one batch.
  constexpr std::uint64_t kParts = 8;
  const std::uint64_t scans = std::max<std::uint64_t>(1, scans_);
  return std::min(ahead_bytes_max(), cache_.buffer_bytes() / (kParts * scans) + 1);
}

}  // namespace lynxdb::scan
