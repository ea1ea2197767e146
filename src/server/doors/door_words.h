// What doors over HTTP read in the head of a request, and say in a refusal.
#pragma once

#include <string>
#include <string_view>

#include "ingest/core/records.h"
#include "platform/base/text.h"
#include "server/http/errors.h"
#include "server/http/message.h"

namespace lynxdb::server {

// Whether its Content-Type is this, whatever parameters follow.
inline bool has_media_type(const Request& request, std::string_view type) {
  const std::string_view header = request.headers.get("Content-Type");
  return base::equal_ignoring_case(header.substr(0, header.find_first_of("; \t")), type);
}

// For protocols whose errors are one text.
inline std::string one_line(const ApiError& error) {
  return error.suggestion.empty() ? error.message : error.message + "; " + error.suggestion;
}

// From now on the same records with the same labels are a retry, unless the sender names its
// batches itself.
inline void know_by_content(const ingest::Records& records, ingest::Origin& origin) {
  if (!origin.batch_id.empty()) return;
  origin.batch_id =
      ingest::batch_id_of(std::to_string(ingest::content_crc(origin, "")), records.text());
}

}  // namespace lynxdb::server
