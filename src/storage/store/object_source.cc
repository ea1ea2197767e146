#include "storage/store/object_source.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "platform/base/parallel.h"
#include "platform/io/byte_ranges.h"
#include "storage/segment/footer.h"

namespace lynxdb::storage {
namespace {

// What a request to a remote store costs, in bytes that it could have sent meanwhile.
constexpr std::uint64_t kGapBytes = std::uint64_t{256} << 10U;

// `range`, out of the `replies` to ascending `requests` that cover it.
segment::SharedBytes cut_from_replies(io::ByteRange range,
                                      const std::vector<io::ByteRange>& requests,
                                      const std::vector<segment::SharedBytes>& replies) {
  const auto first = std::ranges::upper_bound(requests, range.offset, {}, io::end_of);
  std::string joined;
  for (auto i = static_cast<std::size_t>(first - requests.begin()); joined.size() < range.size;
       ++i) {
    const io::ByteRange part = io::overlap(range, requests[i]);
    const auto bytes = replies[i].view.substr(part.offset - requests[i].offset, part.size);
    if (part.size == range.size) return {bytes, replies[i].owner};
    joined.reserve(range.size);
    joined += bytes;
  }
  return segment::SharedBytes::of(std::move(joined));
}

class ObjectSource final : public segment::ByteSource {
 public:
  ObjectSource(io::ObjectStore& objects, std::string key, std::uint64_t size_bytes)
      : objects_(objects), key_(std::move(key)), size_bytes_(size_bytes) {}

  std::uint64_t size() const override { return size_bytes_; }
  Result<segment::SharedBytes> read(std::uint64_t offset, std::uint64_t size) override {
    auto bytes = objects_.get(key_, {offset, size});
    if (!bytes) return object_read_error(std::move(bytes).error(), key_);
    return segment::SharedBytes::of(*std::move(bytes));
  }
  Result<std::vector<segment::SharedBytes>> read_many(
      std::span<const segment::ByteRange> ranges) override {
    constexpr std::size_t kRequestsMax = 8;
    std::vector<io::ByteRange> wanted;
    for (const segment::ByteRange& range : ranges) wanted.push_back({range.offset, range.size});
    const std::vector<io::ByteRange> requests = io::join_into_requests(wanted);
    std::vector<segment::SharedBytes> replies(requests.size());
    const auto send = [&](std::size_t i) -> Result<> {
      replies[i] = TRY(read(requests[i].offset, requests[i].size));
      return {};
    };
    TRY(base::run_in_parallel(requests.size(), kRequestsMax, send));
    std::vector<segment::SharedBytes> parts;
    for (const io::ByteRange range : wanted)
      parts.push_back(cut_from_replies(range, requests, replies));
    return parts;
  }
  std::uint64_t gap_bytes() const override { return kGapBytes; }

 private:
  io::ObjectStore& objects_;
  const std::string key_;
  const std::uint64_t size_bytes_;
};

}  // namespace

Error object_read_error(Error error, const std::string& object_key) {
  const ErrorCode code = error.code;
  if (code == ErrorCode::kTimeout || code == ErrorCode::kInvalidArgument) {
    error.code = ErrorCode::kUnavailable;
  } else if (code == ErrorCode::kNotFound) {
    error.code = ErrorCode::kCorruption;
    error.cause = ErrorCause::kMissingObject;
    error.message = "the segment is missing";
    error.suggestion.clear();
  } else if (code == ErrorCode::kCorruption && !is_missing_object(error)) {
    error.cause = ErrorCause::kDamagedSegment;
  }
  return std::move(error).in("object store: " + object_key);
}

bool is_missing_object(const Error& error) { return error.cause == ErrorCause::kMissingObject; }

Error segment_error(Error error, std::string_view object_key) {
  if (error.code != ErrorCode::kCorruption) return error;
  // Both of these causes come with the key.
  if (error.cause != ErrorCause::kDamagedSegment && !is_missing_object(error))
    error = std::move(error)
                .in("segment " + std::string(object_key))
                .caused_by(ErrorCause::kDamagedSegment);
  if (error.suggestion.empty())
    error.suggestion =
        "run `lynxdb verify` to see what is affected, then repair it with --repair BACKUP_LOCATION "
        "or give it up with --accept-loss; in a cluster, first check that all nodes have the same "
        "object store";
  return error;
}

std::shared_ptr<segment::ByteSource> object_source(io::ObjectStore& objects,
                                                   const metadata::SegmentEntry& segment) {
  return std::make_shared<ObjectSource>(objects, segment.object_key, segment.size_bytes);
}

}  // namespace lynxdb::storage
