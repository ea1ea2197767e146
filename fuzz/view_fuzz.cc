// Any bytes as a view's record, as packed percentile values, and as the queries of a view and of
// one on top of it, separated by a newline.
#include <cstdint>
#include <string>
#include <vector>

#include "consensus/metadata/views.h"
#include "platform/base/check.h"
#include "query/groups/aggregates/packed_values.h"
#include "query/views/matching.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  if (const auto view = metadata::decode_view({.body = bytes}))
    LYNXDB_CHECK(metadata::decode_view(put_view(*view).record).value() == *view);

  std::string_view rest = bytes;
  if (const auto values = query::unpack_values(rest))
    LYNXDB_CHECK(values->size() <= query::kGroupValuesMax);

  std::vector<std::string> queries{bytes.substr(0, bytes.find('\n'))};
  if (queries[0].size() < size) queries.push_back(bytes.substr(queries[0].size() + 1));
  if (const auto layout = views::make_layout(queries))
    for (const auto& measure : (*layout)->measures)
      LYNXDB_CHECK(views::find_state(**layout, measure.of_events) == measure.state);
  return 0;
}
