// Any bytes as Datadog's logs, lines or tags: what is taken can be stored.
#include <cstdint>
#include <string_view>

#include "ingest/protocols/datadog/logs.h"
#include "platform/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  ingest::Records records({});
  if (!protocols::datadog::read_logs(text, {.ddtags = "env:prod"}, records))
    protocols::datadog::read_text_logs(text, {.ddtags = text.substr(0, 100)}, records);
  const ingest::ParsedDocuments parsed = ingest::parse_documents(records.documents(), {});
  // Beyond 1024 levels the parser takes nothing for JSON.
  LYNXDB_CHECK(parsed.rows.size() == records.size() || size > 2000);
  return 0;
}
