// A large file in parts, one after the other: begin, part by part, put together; given up on
// failure.
#pragma once

#include <cstdint>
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
enum class Uploaded {
  kSame,     // The ETag tells that what is stored is what was sent.
  kUnknown,  // The ETag is no checksum that we know: what is stored must be looked at.
  // The service does not know the upload any more. Perhaps it completed it and the answer was lost.
  kLost,
};

// One file's; used once, by one thread. Holds one part in memory.
class MultipartUpload {
 public:
  // `attempts_max`: to have the parts put together.
  MultipartUpload(S3Client& client, std::string key, int attempts_max)
      : client_(client), key_(std::move(key)), attempts_max_(attempts_max) {}

  // Sends the file. On failure the parts are deleted, as far as the service can be reached; what
  // stays is invisible and costs storage until a lifecycle rule of the bucket removes it
  // (docs/guide/object-store.md). Errors: those of ObjectStore.
  Result<Uploaded> run(io::File& file, std::uint64_t file_bytes, std::uint64_t part_bytes);
  // Of what was sent, where it is a checksum.
  std::string etag() const { return multipart_etag(digests_); }

 private:
  Result<> begin();
  Result<> send_parts(io::File& file, std::uint64_t file_bytes, std::uint64_t part_bytes);
  Result<> send_part(std::string_view bytes);
  Result<Uploaded> complete();
  Result<S3Response> ask_to_complete();
  void abort();

  S3Client& client_;
  const std::string key_;
  const int attempts_max_;
  std::string upload_id_;
  std::vector<std::string> etags_;
  std::vector<Md5> digests_;
};

}  // namespace lynxdb::s3
