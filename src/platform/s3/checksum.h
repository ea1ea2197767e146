// What a service says it stored, against what we sent.
#pragma once

#include <span>
#include <string>

#include "platform/s3/digest.h"
#include "platform/s3/http.h"

namespace lynxdb::s3 {

// The ETag of an object in parts: "<md5 of the parts' md5s>-<parts>".
std::string multipart_etag(std::span<const Md5> parts);

// ETags of such objects are no MD5 of what was sent, though many look like one.
bool is_encrypted_with_keys(const HttpResponse& response);

}  // namespace lynxdb::s3
