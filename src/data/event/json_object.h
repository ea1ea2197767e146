// A request body that is one JSON object: its members, checked against what the route knows.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/value.h"
#include "platform/base/json.h"
#include "platform/base/result.h"

namespace lynxdb::event {

// Numbers read as they do in events. Null for objects and arrays.
Value scalar_value(const base::Json& json);

struct JsonMember {
  std::string name;
  Value value;       // Of scalars; null for objects and arrays.
  std::string json;  // The value as written.

  Error must_be(std::string_view what) const;  // kInvalidArgument: "NAME must be WHAT".
  Result<std::string> string(std::string_view what = "a string") const;  // Or must_be(what).
};

enum class RepeatedMember : std::uint8_t {
  kRefused,   // kInvalidArgument
  kLastWins,  // The others are left out.
};

// Members in order. Errors: kParse when `text` is no JSON object in UTF-8; of a repeated member.
Result<std::vector<JsonMember>> read_json_object(std::string_view text, RepeatedMember repeated);

// The same for an object whose members may occur once. kInvalidArgument names the first member that
// is not in `known`, with the nearest known name.
Result<std::vector<JsonMember>> read_known_members(std::string_view json,
                                                   std::span<const std::string_view> known);

}  // namespace lynxdb::event
