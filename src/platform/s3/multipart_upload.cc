#include "platform/s3/multipart_upload.h"

#include <algorithm>
#include <utility>

#include "platform/s3/service_errors.h"

namespace lynxdb::s3 {

namespace {

using enum Uploaded::Kind;

// Returns the part's ETag. It may be no MD5; that of the whole tells.
Result<std::string> send_part(S3Client& client, const std::string& key, Query query,
                              std::string_view bytes, const Md5& digest) {
  const S3Response response =
      TRY(client.send({.method = "PUT",
                       .key = key,
                       .query = std::move(query),
                       .headers = {{"Content-MD5", to_base64(as_text(digest))},
                                   {"Content-Type", "application/octet-stream"}},
                       .body = bytes}));
  if (response.http.status == 200) return std::string(unquoted_etag(response.http.header("etag")));
  Error error = client.error_of(response);
  // The object is not what is missing: somebody gave up our upload.
  if (error.code == ErrorCode::kNotFound) error.code = ErrorCode::kUnavailable;
  return error;
}

Result<Uploaded> complete_upload(S3Client& client, const S3Request& request,
                                 const std::string& sent_etag, int attempts_max) {
  for (int attempt = 1;; ++attempt) {
    const S3Response response = TRY(client.send(request));
    if (response.http.status == 404) return Uploaded{kLost, sent_etag};
    if (response.http.status != 200) return client.error_of(response);
    const auto etag = parse_completed_upload(response.http.body);
    if (etag && *etag) return Uploaded{**etag == sent_etag ? kSame : kUnknown, sent_etag};
    // S3 answers 200 before it is done, and then perhaps with an error, or not to the end. The
    // parts are still there.
    const std::string code = parse_service_error(response.http.body).code;
    if (code == "NoSuchUpload") return Uploaded{kLost, sent_etag};
    const bool may_pass = code.empty() || advice_for(400, code) == Advice::kRepeat;
    if (!may_pass || attempt >= attempts_max) {
      return Error{ErrorCode::kUnavailable,
                   "the service could not put the parts together: " +
                       (code.empty() ? std::string("its response was cut off") : code)};
    }
    if (!client.pause(attempt)) return Error{ErrorCode::kCancelled, "stopped"};
  }
}

}  // namespace

std::uint64_t part_size_for(std::uint64_t file_bytes, std::uint64_t wished_bytes) {
  return std::max(wished_bytes, file_bytes / kPartsMax + 1);
}

Result<Uploaded> upload_in_parts(S3Client& client, const std::string& key, const ReadRange& read,
                                 std::uint64_t file_bytes, std::uint64_t part_bytes,
                                 int attempts_max) {
  const S3Response begun =
      TRY(client.send({.method = "POST",
                       .key = key,
                       .query = {{"uploads", ""}},
                       .headers = {{"Content-Type", "application/octet-stream"}}}));
  if (begun.http.status != 200) return client.error_of(begun);
  const std::string id = TRY(parse_upload_id(begun.http.body));
  const auto send_all = [&]() -> Result<Uploaded> {
    std::vector<std::string> etags;
    std::vector<Md5> digests;
    for (std::uint64_t offset = 0; offset < file_bytes; offset += part_bytes) {
      const std::string part = TRY(read({offset, std::min(part_bytes, file_bytes - offset)}));
      digests.push_back(md5(part));
      const Query query = {{"partNumber", std::to_string(digests.size())}, {"uploadId", id}};
      etags.push_back(TRY(send_part(client, key, query, part, digests.back())));
    }
    const std::string body = complete_request(etags);
    const S3Request request{.method = "POST",
                            .key = key,
                            .query = {{"uploadId", id}},
                            .headers = {{"Content-Type", "application/xml"}},
                            .body = body,
                            .slow = true};
    return complete_upload(client, request, multipart_etag(digests), attempts_max);
  };
  Result<Uploaded> uploaded = send_all();
  if (!uploaded) (void)client.send({.method = "DELETE", .key = key, .query = {{"uploadId", id}}});
  return uploaded;
}

}  // namespace lynxdb::s3
