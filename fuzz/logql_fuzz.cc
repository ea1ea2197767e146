// Parsing LogQL never crashes, errors lie in the text, and what parses prints to UTF-8 that parses
// to the same.
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "platform/base/check.h"
#include "platform/base/utf8.h"
#include "query/logql/syntax/parser.h"
#include "query/logql/syntax/printer.h"
#include "query/logql/syntax/quantities.h"

namespace {

namespace logql = lynxdb::logql;

template <typename Parse, typename Print>
void check_round_trip(std::string_view text, Parse parse, Print print) {
  const auto parsed = parse(text);
  if (!parsed) {
    const auto span = parsed.error().span;
    LYNXDB_CHECK(span && span->offset + std::size_t{span->length} <= text.size());
    return;
  }
  const std::string printed = print(*parsed);
  LYNXDB_CHECK(lynxdb::base::is_utf8(printed));
  if (printed.size() > logql::kQueryBytesMax) return;
  const auto again = parse(printed);
  LYNXDB_CHECK(again && print(*again) == printed);
}

void check_quantities(std::string_view text) {
  if (const auto number = logql::read_number(text)) {
    const std::string printed = logql::number_text(*number);
    LYNXDB_CHECK(printed == "NaN" || logql::read_number(printed) == number);
  }
  const auto duration_ns = logql::read_duration_ns(text);
  LYNXDB_CHECK(logql::read_query_duration_ns(text) == duration_ns || !duration_ns);
  logql::read_bytes(text);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto print_list = [](const auto& list) { return logql::to_text(std::span(list)); };
  check_round_trip(text, logql::parse, [](const auto& expr) { return logql::to_text(*expr); });
  check_round_trip(text, logql::parse_stages, print_list);
  check_round_trip(
      text, [](std::string_view one) { return logql::parse_selector(one, true); }, print_list);
  check_quantities(text);
  return 0;
}
