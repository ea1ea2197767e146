// Any bytes as a request with the lines of several files.
#include <cstdint>

#include "ingest/core/bundle_parser.h"
#include "platform/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  const ingest::Body body = ingest::make_body({reinterpret_cast<const char*>(data), size});
  const auto files = ingest::split_bundle(body.view());
  if (!files.has_value()) return 0;
  event::ParserOptions options;
  options.cells_max = 100;
  options.is_for_storage = true;
  for (ingest::BundleParser parser(body, *files, options); parser.has_more();) {
    const auto [chunk, level_10] = parser.next();
    LYNXDB_CHECK(chunk.batch.rows() == chunk.counts.events);
    LYNXDB_CHECK(!level_10.hosts.value_or(nullptr) ||
                 (*level_10.hosts)->size() == chunk.batch.rows());
  }
  return 0;
}
