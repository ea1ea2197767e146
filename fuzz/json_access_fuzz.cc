// Any bytes through base::Json. It must accept what ingest's reader accepts, and agree with it on
// where each value stands and what each string says.
#include <cstdint>
#include <string_view>

#include "data/event/parse/json_reader.h"
#include "platform/base/json.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace {

using namespace lynxdb;

bool is_one_value(std::string_view text) {
  event::JsonReader reader(text);
  return base::is_utf8(text) && reader.skip_value() && reader.at_end();
}

void check(const base::Json& value) {
  LYNXDB_CHECK(is_one_value(value.source()));
  event::Arena arena;
  LYNXDB_CHECK(value.compact() == event::compacted(value.source(), arena));
  if (event::JsonString string; event::JsonReader(value.source()).read_string(string))
    LYNXDB_CHECK(value.text() == event::unescaped(string, arena));
  for (const base::Json& member : value.members()) check(member);
  for (const base::Json& item : value.items()) check(item);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto json = base::Json::parse(text);
  LYNXDB_CHECK(json.has_value() == is_one_value(base::trim(text, base::kBlanksAndNewlines)));
  if (json) check(*json);
  const auto shallow = base::Json::parse(text, {.children_max = size});
  LYNXDB_CHECK(shallow.has_value() == json.has_value());
  return 0;
}
