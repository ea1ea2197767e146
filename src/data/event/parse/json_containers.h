// Reads the punctuation of a JSON object or array, and leaves each value to the caller.
//
// `read_value` finds the reader at the first byte of a value. It must move past the value, or
// return false to stop. On success the reader ends just after the closing bracket.
#pragma once

#include "data/event/parse/json_reader.h"

namespace lynxdb::event {

template <typename ReadItem>
bool read_json_items(JsonReader& in, char open, char close, ReadItem read_item) {
  if (!in.take(open)) return false;
  in.skip_spaces();
  if (in.take(close)) return true;
  do {
    in.skip_spaces();
    if (!read_item()) return false;
    in.skip_spaces();
  } while (in.take(','));
  return in.take(close);
}

// Calls `read_value()` for each element. False unless the reader is at a valid array.
template <typename ReadValue>
bool read_json_elements(JsonReader& in, ReadValue read_value) {
  return read_json_items(in, '[', ']', read_value);
}

// Calls `read_value(name)` for each member. False unless the reader is at a valid object.
template <typename ReadValue>
bool read_json_members(JsonReader& in, ReadValue read_value) {
  return read_json_items(in, '{', '}', [&] {
    JsonString name;
    return in.read_name(name) && read_value(name);
  });
}

// Whether `read(reader)` succeeds and reads all of `text` but the spaces around it.
template <typename Read>
bool read_whole_json(std::string_view text, Read read) {
  JsonReader in(text);
  in.skip_spaces();
  if (!read(in)) return false;
  in.skip_spaces();
  return in.at_end();
}

// One JSON value and nothing behind it.
inline bool is_one_value(std::string_view text) {
  return read_whole_json(text, [](JsonReader& in) { return in.skip_value(); });
}

}  // namespace lynxdb::event
