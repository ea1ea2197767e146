// Any bytes as the body of _bulk: every item gets exactly one result, and there are as many rows as
// items without an error. As an exact export: whatever is read can be written and read again.
#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "data/event/json_object.h"
#include "data/input/exact_format.h"
#include "ingest/core/document_parser.h"
#include "ingest/core/elasticsearch/bulk_answer.h"
#include "ingest/core/elasticsearch/bulk_request.h"
#include "platform/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb::ingest;
  namespace event = lynxdb::event;
  using lynxdb::input::read_exact_lines;
  using lynxdb::input::write_exact_lines;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  (void)event::read_json_object(text, event::RepeatedMember::kRefused);
  const event::ParsedChunk exact = read_exact_lines(text, {});
  std::string exported;
  LYNXDB_CHECK(write_exact_lines(exact.batch, exported).has_value());
  LYNXDB_CHECK(read_exact_lines(exported, {}).batch.rows() == exact.batch.rows());
  if (const auto line = lynxdb::input::to_export_line(text))
    LYNXDB_CHECK(lynxdb::input::to_export_line(line->text)->text == line->text);
  const auto items = read_bulk(text, "default");
  if (!items.has_value()) return 0;
  event::ParserOptions options;
  options.line_bytes_max = 4096;
  options.keeps_long_lines = false;
  options.index = "main";
  ParsedDocuments parsed = parse_documents(documents_of(*items), options);
  LYNXDB_CHECK(parsed.batch.rows() == parsed.rows.size());
  LYNXDB_CHECK(std::ranges::is_sorted(parsed.rows));
  const std::vector<BulkResult> results =
      results_of(*items, {.documents = std::move(parsed.outcomes)});
  LYNXDB_CHECK(results.size() == items->size());
  const auto stored = std::ranges::count_if(
      results, [](const BulkResult& result) { return result.error_type.empty(); });
  LYNXDB_CHECK(static_cast<std::size_t>(stored) == parsed.rows.size());
  const auto answer =
      event::read_json_object(bulk_json(*items, results, 1), event::RepeatedMember::kRefused);
  LYNXDB_CHECK(answer.has_value());
  return 0;
}
