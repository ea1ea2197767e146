// Lucene's query syntax, as people type it into Grafana (docs/guide/protocols/elasticsearch.md).
#pragma once

#include <string_view>
#include <vector>

#include "query/elastic/query/clauses.h"

namespace lynxdb::elastic {

struct QueryStringOptions {
  std::vector<Field> fields{};  // For words without one; none: the text of the event.
  bool joins_with_and = false;  // Where no operator stands.
};

// Takes any bytes. Errors: kInvalidArgument, with the position.
Result<Condition> read_query_string(std::string_view text, const QueryStringOptions& options,
                                    Clauses& clauses);

}  // namespace lynxdb::elastic
