// What is in a JSON value, one after the other: for documents whose form is known.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "data/event/parse/json_reader.h"

namespace lynxdb::input {

inline std::string_view take_value(event::JsonReader& reader) {
  reader.skip_spaces();
  const char* const begin = reader.position();
  if (!reader.skip_value()) return {};
  return {begin, static_cast<std::size_t>(reader.position() - begin)};
}

struct WrittenMember {
  event::JsonString name;
  std::string_view value;
};

// The next member of an object; the reader stands behind it and its comma. Nullopt: there is none,
// or the text is wrong or cut there.
inline std::optional<WrittenMember> next_member(event::JsonReader& reader) {
  WrittenMember member;
  if (!reader.read_name(member.name)) return std::nullopt;
  member.value = take_value(reader);
  if (member.value.empty()) return std::nullopt;
  reader.skip_spaces();
  reader.take(',');
  reader.skip_spaces();
  return member;
}

// Gives `visit` each name, as it stands between its quotes, and value of an object, which is valid
// JSON. Other values have none.
void for_each_member(std::string_view object, const auto& visit) {
  event::JsonReader reader(object);
  if (!reader.take('{')) return;
  event::JsonString name;
  do {
    reader.skip_spaces();
    if (reader.peek() != '"' || !reader.read_name(name)) return;
    visit(name.raw, take_value(reader));
    reader.skip_spaces();
  } while (reader.take(','));
}

// The same for the elements of an array.
void for_each_element(std::string_view array, const auto& visit) {
  event::JsonReader reader(array);
  if (!reader.take('[')) return;
  do {
    const std::string_view value = take_value(reader);
    if (value.empty()) return;
    visit(value);
    reader.skip_spaces();
  } while (reader.take(','));
}

// The JSON of each named member, the last one of that name; empty for a missing one.
template <std::size_t Count>
std::array<std::string_view, Count> pick(std::string_view object,
                                         const std::string_view (&names)[Count]) {
  std::array<std::string_view, Count> values{};
  for_each_member(object, [&](std::string_view name, std::string_view value) {
    for (std::size_t i = 0; i < Count; ++i)
      if (name == names[i]) values[i] = value;
  });
  return values;
}

// Appends `"name":` to the members of an object, with or without its opening brace before them.
inline void begin_member(std::string_view name, std::string& members) {
  if (!members.empty() && members.back() != '{') members += ',';
  event::append_json_string(name, members);
  members += ':';
}

// A member that is a string, unless that is empty.
inline void append_text_member(std::string_view name, std::string_view text, std::string& members) {
  if (text.empty()) return;
  begin_member(name, members);
  event::append_json_string(text, members);
}

// Appends whole members.
inline void append_members(std::string_view more, std::string& members) {
  if (!more.empty() && !members.empty() && members.back() != '{') members += ',';
  members += more;
}

}  // namespace lynxdb::input
