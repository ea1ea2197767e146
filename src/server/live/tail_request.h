// Reads what a client asks of GET /tail.
#pragma once

#include <variant>

#include "server/http/errors.h"
#include "services/queries/query_service.h"
#include "services/tails/tail_query.h"

namespace lynxdb::server {

std::variant<tails::TailQuery, ApiError> read_tail_query(const Request& request,
                                                         const queries::QueryService& service);

}  // namespace lynxdb::server
