#include "data/event/json_object.h"

#include <simdjson.h>

#include <algorithm>

#include "data/event/column.h"
#include "data/event/parse/json_containers.h"
#include "data/event/parse/json_reader.h"
#include "platform/base/suggest.h"

namespace lynxdb::event {
namespace {

// Each is compared with all before it.
constexpr std::size_t kObjectMembersMax = 1000;

class ObjectReader {
 public:
  explicit ObjectReader(std::string_view text) : in_(text) {}

  bool read(std::vector<JsonMember>& members) {
    in_.skip_spaces();
    const bool is_object = read_json_members(in_, [&](const JsonString& name) {
      return read_member(name, members) && members.size() <= kObjectMembersMax;
    });
    in_.skip_spaces();
    return is_object && in_.at_end();
  }

  // The last name that came twice; "" = none.
  const std::string& repeated() const { return repeated_; }

 private:
  bool read_member(const JsonString& name, std::vector<JsonMember>& members) {
    JsonMember member{.name = std::string(unescaped(name, arena_)), .value = {}, .json = {}};
    const char* begin = in_.position();
    if (!read_value(member)) return false;
    member.json.assign(begin, in_.position());
    if (std::erase_if(members, [&](const JsonMember& known) { return known.name == member.name; }))
      repeated_ = member.name;
    members.push_back(std::move(member));
    return true;
  }

  bool read_value(JsonMember& member) {
    const char c = in_.peek();
    if (c == '{' || c == '[') return in_.skip_value();
    if (c == '"') {
      JsonString text;
      if (!in_.read_string(text)) return false;
      member.value = Value::string(std::string(unescaped(text, arena_)));
      return true;
    }
    ValueView value;
    if (!in_.read_plain(value)) return false;
    member.value = value.to_value();
    return true;
  }

  JsonReader in_;
  Arena arena_;
  std::string repeated_;
};

}  // namespace

Result<std::vector<JsonMember>> read_json_object(std::string_view text, RepeatedMember repeated) {
  std::vector<JsonMember> members;
  ObjectReader reader(text);
  if (!simdjson::validate_utf8(text.data(), text.size()) || !reader.read(members))
    return Error{ErrorCode::kParse, "the body is not a JSON object"};
  if (repeated == RepeatedMember::kRefused && !reader.repeated().empty())
    return Error{ErrorCode::kInvalidArgument, "'" + reader.repeated() + "' is given twice"};
  return members;
}

Result<> check_known(std::span<const JsonMember> members, std::span<const std::string_view> known) {
  for (const JsonMember& member : members) {
    if (std::ranges::find(known, member.name) != known.end()) continue;
    Error error{ErrorCode::kInvalidArgument, "unknown field '" + member.name + "'"};
    if (const auto nearest = base::suggest(member.name, known))
      error.suggestion = "did you mean " + *nearest + "?";
    return error;
  }
  return {};
}

}  // namespace lynxdb::event
