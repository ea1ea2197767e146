// The `query` of a request, and the indexes that it names. Errors: kInvalidArgument.
#pragma once

#include <string>
#include <string_view>

#include "query/elastic/json.h"
#include "query/elastic/query/clauses.h"

namespace lynxdb::elastic {

Result<Condition> read_query(const Json& query, Clauses& clauses);

// "logs-*,web,-logs-old": indexes and `_source` labels alike.
struct IndexPattern {
  std::string text;
  std::string from_clause;
  Condition condition;
  bool has_wildcard = false;

  // Empty: all.
  static Result<IndexPattern> read(std::string_view text);
};

}  // namespace lynxdb::elastic
