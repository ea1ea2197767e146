// The body of POST /query/batch.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "server/query/query_request.h"
#include "services/dashboards/filters.h"

namespace lynxdb::server {

struct BatchRequest {
  struct Query {
    std::string id;
    QueryRequest request;                        // Its text and limits.
    std::optional<dashboards::Filters> filters;  // Instead of the batch's.
  };

  QueryRequest shared;  // The range, zone, variables and flags.
  dashboards::Filters filters;
  std::vector<Query> queries;
};

// Errors: kParse (no JSON object), kInvalidArgument.
Result<BatchRequest> read_batch_request(std::string_view body);

}  // namespace lynxdb::server
