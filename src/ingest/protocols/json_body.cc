#include "ingest/protocols/json_body.h"

#include <simdjson.h>

#include <cmath>
#include <string>

#include "data/event/parse/json_reader.h"
#include "platform/base/numbers.h"
#include "platform/base/utf8.h"

namespace lynxdb::protocols {

Result<std::string_view> json_object(std::string_view body, event::Arena& arena) {
  if (body.starts_with(base::kByteOrderMark)) body.remove_prefix(base::kByteOrderMark.size());
  if (!simdjson::validate_utf8(body.data(), body.size()))
    body = arena.copy(event::with_valid_utf8(body));
  event::JsonReader reader(body);
  const auto at = [&] { return static_cast<std::size_t>(reader.position() - body.data()); };
  reader.skip_spaces();
  if (reader.peek() != '{') return Error{ErrorCode::kParse, "the request is not a JSON object"};
  const std::size_t begin = at();
  if (!reader.skip_value())
    return Error{ErrorCode::kParse, reader.at_end()
                                        ? "the JSON is truncated at byte " + std::to_string(at())
                                        : "invalid JSON at byte " + std::to_string(at())};
  const std::string_view object = body.substr(begin, at() - begin);
  reader.skip_spaces();
  if (!reader.at_end())
    return Error{ErrorCode::kParse, "text after the JSON object, at byte " + std::to_string(at())};
  return object;
}

Result<std::string_view> compact_json_object(std::string_view body, event::Arena& arena) {
  return event::compacted(TRY(json_object(body, arena)), arena);
}

std::optional<std::uint64_t> whole_number(std::string_view json) {
  if (json.size() >= 2 && json.starts_with('"')) json = json.substr(1, json.size() - 2);
  if (std::uint64_t whole = 0; base::read_number(json, whole)) return whole;
  double number = 0;
  if (!base::read_number(json, number) || !(number >= 0 && number < 0x1p64) ||
      number != std::floor(number))
    return std::nullopt;
  return static_cast<std::uint64_t>(number);
}

}  // namespace lynxdb::protocols
