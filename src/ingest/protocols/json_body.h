// JSON that a protocol sends as a whole, for readers that know its form
// (data/input/json_members.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "data/event/column.h"
#include "platform/base/result.h"

namespace lynxdb::protocols {

// Any bytes that are one JSON object: checked, and with U+FFFD for what is no UTF-8. Borrowed from
// `body` or `arena`. Errors: kParse, with the place.
Result<std::string_view> json_object(std::string_view body, event::Arena& arena);
// The same without spaces.
Result<std::string_view> compact_json_object(std::string_view body, event::Arena& arena);

// Of `5`, `"5"` or `5e3`: JSON has integers of 64 bits in quotes, and some write them as floats.
std::optional<std::uint64_t> whole_number(std::string_view json);

}  // namespace lynxdb::protocols
