// A saved search as the API takes and shows it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "consensus/metadata/saved_search.h"
#include "platform/base/result.h"
#include "services/auth/access.h"

namespace lynxdb::server {

// `search` with the query, range and view of `body`, and with its name if it has one. The query is
// not parsed. Errors: kParse (no JSON object), kInvalidArgument.
Result<metadata::SavedSearch> read_search_request(std::string_view body,
                                                  metadata::SavedSearch search,
                                                  std::int64_t now_ns);

std::string search_json(const metadata::SavedSearch& search, const auth::Access& viewer);

}  // namespace lynxdb::server
