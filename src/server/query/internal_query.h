// Pieces of queries that the server writes itself.
#pragma once

#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "server/http/message.h"
#include "services/queries/query_text.h"

namespace lynxdb::server {

// "FROM idx | search source=..." by the parameters `index` (default: all indexes) and `source`.
// Errors: kInvalidArgument.
Result<std::string> from_clause(const Request& request, std::string_view source_parameter);

// A whole number from `min` to `max` from a parameter, `otherwise` when absent. Errors:
// kInvalidArgument.
Result<std::uint64_t> count_parameter(const Request& request, std::string_view name,
                                      std::uint64_t otherwise, std::uint64_t max,
                                      std::uint64_t min = 1);

// true or false from a parameter, false when absent. Errors: kInvalidArgument.
Result<bool> flag_parameter(const Request& request, std::string_view name);

}  // namespace lynxdb::server
