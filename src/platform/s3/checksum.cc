#include "platform/s3/checksum.h"

#include "platform/base/hex.h"

namespace lynxdb::s3 {

std::string multipart_etag(std::span<const Md5> parts) {
  std::string digests;
  for (const Md5& part : parts) digests += as_text(part);
  return base::to_hex(as_text(md5(digests))) + "-" + std::to_string(parts.size());
}

bool is_encrypted_with_keys(const HttpResponse& response) {
  return response.header("x-amz-server-side-encryption").starts_with("aws:kms") ||
         !response.header("x-amz-server-side-encryption-customer-algorithm").empty();
}

}  // namespace lynxdb::s3
