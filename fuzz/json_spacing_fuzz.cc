// Any bytes as a spacing, up to the first `{`, and a line: nothing but white space is ever added,
// and an object gets its own back.
#include <cstdint>
#include <string>
#include <string_view>

#include "data/event/json_spacing.h"
#include "data/event/parse/json_reader.h"
#include "platform/base/check.h"

namespace event = lynxdb::event;

static std::string without_spaces(std::string_view text) {
  std::string rest(text);
  std::erase_if(rest, event::is_token_space);
  return rest;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const std::string_view code = bytes.substr(0, bytes.find('{'));
  const std::string_view line = bytes.substr(code.size());
  event::Arena arena;
  LYNXDB_CHECK(without_spaces(event::with_spacing(line, code, arena)) == without_spaces(line));
  const std::string spacing = event::spacing_of(line);
  event::JsonReader reader(line);
  if (!spacing.empty() && reader.skip_value() && reader.at_end())
    LYNXDB_CHECK(event::with_spacing(event::compacted(line, arena), spacing, arena) == line);
  return 0;
}
