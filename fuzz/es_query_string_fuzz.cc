// Any bytes as a query string: an error, or a query that LynxDB understands.
#include <cstdint>
#include <string_view>

#include "es_queries.h"
#include "query/elastic/query/query_string.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb::elastic;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  Clauses clauses(1'768'000'000'000'000'000);
  const auto condition = read_query_string(text, {.joins_with_and = size % 2 == 1}, clauses);
  if (!condition.has_value()) return 0;
  CheckedQueries queries;
  LYNXDB_CHECK(Selection("FROM *", *condition).run(queries, "| head 1", nullptr).has_value());
  return 0;
}
