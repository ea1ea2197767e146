#include "data/event/json_object.h"

#include <algorithm>

#include "data/event/parse/json_reader.h"
#include "platform/base/suggest.h"

namespace lynxdb::event {
namespace {

// Each is compared with all before it.
constexpr std::size_t kObjectMembersMax = 1000;

}  // namespace

Value scalar_value(const base::Json& json) {
  if (json.is_string()) return Value::string(json.text());
  ValueView value;
  return JsonReader(json.source()).read_plain(value) ? value.to_value() : Value();
}

Result<std::vector<JsonMember>> read_json_object(std::string_view text, RepeatedMember repeated) {
  const auto object = base::Json::parse(text, {.children_max = kObjectMembersMax});
  if (!object || !object->is_object())
    return Error{ErrorCode::kParse, "the body is not a JSON object"};
  std::vector<JsonMember> members;
  for (const base::Json& json : object->members()) {
    std::string name(json.name());
    if (std::erase_if(members, [&](const JsonMember& known) { return known.name == name; }) > 0 &&
        repeated == RepeatedMember::kRefused)
      return Error{ErrorCode::kInvalidArgument, "'" + name + "' is given twice"};
    members.push_back({std::move(name), scalar_value(json), std::string(json.source())});
  }
  return members;
}

Error JsonMember::must_be(std::string_view what) const {
  return {ErrorCode::kInvalidArgument, name + " must be " + std::string(what)};
}

Result<std::string> JsonMember::string(std::string_view what) const {
  if (value.type() != Type::kString) return must_be(what);
  return value.as_string();
}

Result<std::vector<JsonMember>> read_known_members(std::string_view json,
                                                   std::span<const std::string_view> known) {
  std::vector<JsonMember> members = TRY(read_json_object(json, RepeatedMember::kRefused));
  for (const JsonMember& member : members) {
    if (std::ranges::find(known, member.name) != known.end()) continue;
    Error error{ErrorCode::kInvalidArgument, "unknown field '" + member.name + "'"};
    if (const auto nearest = base::suggest(member.name, known))
      error.suggestion = "did you mean " + *nearest + "?";
    return error;
  }
  return members;
}

}  // namespace lynxdb::event
