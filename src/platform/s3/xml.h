// What S3 says in XML. Any bytes are survived: no entities beyond XML's five, no recursion, one
// pass over an answer whose size the HTTP client has bounded.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "platform/io/object_store.h"
#include "platform/s3/credentials.h"

namespace lynxdb::s3 {

struct ServiceError {
  std::string code;  // "NoSuchKey"; empty when the answer is no <Error>.
  std::string message;
  std::string region;      // Where the bucket is, of errors about regions.
  std::string request_id;  // For the service's operators.
};

// An error's texts are cut to a length and cleaned of control bytes: they go into messages.
ServiceError parse_service_error(std::string_view xml);

// One response of a listing. It can have `more` and yet few objects or none, because services
// limit how many entries they scan, and delete markers count.
struct ObjectList {
  std::vector<io::ObjectInfo> objects;
  bool more = false;
  std::string next_token;            // Opaque; empty if the service sent none.
  std::vector<std::string> etags{};  // One for each object, without quotes.
};

// Of ListObjectsV2 with encoding-type=url. Keys are as sent: with the bucket's prefix, unchecked.
// kParse when it is none.
Result<ObjectList> parse_object_list(std::string_view xml);

// Of CreateMultipartUpload. kParse.
Result<std::string> parse_upload_id(std::string_view xml);

// Of CompleteMultipartUpload: the object's ETag without quotes. S3 may answer 200 and <Error> after
// all: then nothing. kParse.
Result<std::optional<std::string>> parse_completed_upload(std::string_view xml);

struct KeyError {
  std::string key;
  std::string code;
  std::string message;
};

// Of DeleteObjects: the keys that it could not delete. kParse.
Result<std::vector<KeyError>> parse_delete_result(std::string_view xml);

// Of STS AssumeRole or AssumeRoleWithWebIdentity. kParse.
Result<Credentials> parse_assumed_role(std::string_view xml);

// STS puts <Error> into <ErrorResponse>.
ServiceError parse_sts_error(std::string_view xml);

// Of GetBucketVersioning: whether the bucket can hold old versions. Suspending versioning keeps
// those that exist. kParse.
Result<bool> parse_versioning(std::string_view xml);

struct LifecycleRules {
  bool expires_old_versions = false;
  bool ends_lost_uploads = false;
  // Rules that take away any current segments or manifests: "rule 'a' deletes live objects ...".
  std::vector<std::string> harmful{};
};

// Of GetBucketLifecycleConfiguration: what its enabled rules do for all keys that begin with
// `prefix`. kParse.
Result<LifecycleRules> parse_lifecycle(std::string_view xml, std::string_view prefix);

// --- What we say. ---

std::string delete_request(std::span<const std::string> keys);
// ETags of parts 1, 2, ..., without quotes.
std::string complete_request(std::span<const std::string> etags);

// Without the quotes around it.
std::string_view unquoted_etag(std::string_view etag);

}  // namespace lynxdb::s3
