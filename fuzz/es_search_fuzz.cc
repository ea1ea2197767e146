// Any bytes as the body of _msearch: errors, or queries that LynxDB understands and answers in
// JSON.
#include <cstdint>
#include <string_view>

#include "data/event/json_object.h"
#include "es_queries.h"
#include "query/elastic/search.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb::elastic;
  namespace event = lynxdb::event;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto searches =
      split_searches({.index = "", .body = text, .now_ns = 1'768'000'000'000'000'000});
  if (!searches.has_value()) return 0;
  CheckedQueries queries;
  for (const auto& search : *searches) {
    if (!search.has_value()) continue;
    (void)answer_count(*search, queries);
    if (const auto members = answer_search(*search, queries))
      LYNXDB_CHECK(event::read_json_object("{" + *members + "}", event::RepeatedMember::kRefused)
                       .has_value());
  }
  return 0;
}
