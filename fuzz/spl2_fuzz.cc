// Parsing never crashes, errors lie in the text, and what parses prints to text of the same
// meaning.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "platform/base/check.h"
#include "query/spl2/parser.h"
#include "query/spl2/printer.h"

namespace {

using namespace lynxdb::spl2;

ParseOptions splunk_options() {
  const Definitions definitions{.macros = {{"m", {{{}, "a=1 OR b"}, {{"x"}, "| eval $x$=1 | `m`"}}},
                                           {"loop", {{{}, "`loop`"}}}},
                                .event_types = {{"e", "`m` tag=t"}, {"f", "eventtype=e*"}},
                                .tags = {{"t", {{"host", "web*"}}}}};
  return {.dialect = Dialect::kSplunk,
          .definitions = std::make_shared<const Definitions>(definitions),
          .saved_search = [](std::string_view) { return SavedText{"a=$k$ | head 1"}; }};
}

void check_parsing(std::string_view text, const ParseOptions& options) {
  // The printer adds quotes, parentheses and default values, so its text may be longer.
  const ParseOptions generous{.query_bytes_max = std::size_t{64} << 20U};
  const auto result = parse(text, options);
  if (const auto* errors = std::get_if<1>(&result)) {
    LYNXDB_CHECK(!errors->empty() && errors->size() <= 5);
    for (const ParseError& error : *errors) {
      LYNXDB_CHECK(error.span.offset + std::size_t{error.span.length} <= text.size());
      render_error(text, error);
    }
    return;
  }
  const std::string printed = to_text(std::get<Query>(result));
  const auto again = parse(printed, generous);
  const auto* query = std::get_if<Query>(&again);
  LYNXDB_CHECK(query != nullptr);
  LYNXDB_CHECK(to_text(*query) == printed);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const ParseOptions splunk = splunk_options();
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  check_parsing(text, {});
  check_parsing(text, splunk);
  return 0;
}
