// A large file in parts, one after the other: begin, part by part, put together; given up on
// failure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "platform/io/file.h"
#include "platform/s3/checksum.h"
#include "platform/s3/client.h"
#include "platform/s3/digest.h"

namespace lynxdb::s3 {

// S3 takes at most so many.
inline constexpr std::uint64_t kPartsMax = 10'000;

// So large that the file has at most kPartsMax parts.
std::uint64_t part_size_for(std::uint64_t file_bytes, std::uint64_t wished_bytes);

// What became of an upload that did not fail.
struct Uploaded {
  enum class Kind {
    kSame,     // The ETag tells that what is stored is what was sent.
    kUnknown,  // The ETag is no checksum that we know: what is stored must be looked at.
    // The service does not know the upload any more. Perhaps it completed it and the answer was
    // lost.
    kLost,
  };

  Kind kind;
  std::string etag;  // Of what was sent, where it is a checksum.
};

using ReadRange = std::function<Result<std::string>(io::ByteRange)>;

// Holds one part in memory, and asks up to `attempts_max` times to have the parts put together. On
// failure the parts are deleted, as far as the service can be reached; what stays is invisible and
// costs storage until a lifecycle rule of the bucket removes it (docs/guide/object-store.md).
// Errors: those of ObjectStore.
Result<Uploaded> upload_in_parts(S3Client& client, const std::string& key, const ReadRange& read,
                                 std::uint64_t file_bytes, std::uint64_t part_bytes,
                                 int attempts_max);

}  // namespace lynxdb::s3
