// Read-only access to a bucket that somebody else writes, so any key is allowed.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "platform/s3/environment.h"
#include "platform/s3/options.h"

namespace lynxdb::s3 {

inline bool is_bucket_url(std::string_view text) { return text.starts_with("s3://"); }

// Of s3://bucket[/prefix], with the endpoint and region of the environment and AWS's profiles.
// Errors: kInvalidArgument, kIo.
Result<S3Options> options_of_url(std::string_view url, const Environment& environment);

struct BucketObject {
  std::string key;  // Complete, with the prefix.
  std::uint64_t size_bytes = 0;
  std::string etag{};  // Without quotes.
  std::int64_t modified_ns = 0;
};

struct BucketPage {
  std::vector<BucketObject> objects;  // Up to 1,000, in key order. May be empty before the end.
  std::string next{};                 // The token of the next page; empty after the last one.
};

// Thread-safe. Requests are retried for a few seconds, and then fail with kUnavailable or kTimeout.
// Errors name the bucket or object, and the remedy.
class BucketReader {
 public:
  // `url` is s3://bucket[/prefix], taken literally. Endpoint, region and credentials come from the
  // environment and AWS's profiles. Sends no request. A bucket in another region is found later.
  static Result<std::unique_ptr<BucketReader>> open(
      std::string_view url, const Environment& environment = process_environment());
  virtual ~BucketReader() = default;

  virtual const std::string& prefix() const = 0;
  // s3://bucket/key
  virtual std::string url_of(std::string_view key) const = 0;

  // A page of the objects whose keys start with the prefix, without folder markers. `token` is
  // empty for the first page.
  virtual Result<BucketPage> list(const std::string& token) = 0;

  // `size` bytes from `offset`, or fewer where the object ends. Errors: kConflict (overwritten
  // since it was listed), kNotFound (deleted), kInvalidArgument (denied or archived).
  // A read at offset 0 that gives another number of bytes has the whole object, perhaps unpacked by
  // the service, and other ranges of it cannot be read.
  virtual Result<std::string> read(const BucketObject& object, std::uint64_t offset,
                                   std::uint64_t size) = 0;

  // Running and later calls fail with kCancelled.
  virtual void cancel() = 0;
};

}  // namespace lynxdb::s3
