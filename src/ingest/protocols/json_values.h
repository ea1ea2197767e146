// JSON as shippers send it: values one behind the other, whose labels and times may be of any type.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "data/event/parse/json_reader.h"
#include "data/event/time/timestamp.h"
#include "data/input/json_members.h"
#include "platform/base/numbers.h"

namespace lynxdb::protocols {

// The values of a text, with or without spaces and commas between them. An array stands for its
// elements. Borrows the text.
class JsonValues {
 public:
  explicit JsonValues(std::string_view text) : text_(text), reader_(text) {}

  // Valid JSON; "" at the end, and from where the text is broken.
  std::string_view next() {
    while (!is_broken_) {
      reader_.skip_spaces();
      if (reader_.at_end() && !is_in_array_) break;
      if (reader_.take(',')) continue;
      if (reader_.take(is_in_array_ ? ']' : '[')) {
        is_in_array_ = !is_in_array_;
        continue;
      }
      const std::string_view value = input::take_value(reader_);
      if (!value.empty()) return value;
      is_broken_ = true;
    }
    return {};
  }

  bool is_broken() const { return is_broken_; }
  // Of a text that is broken: how, and where.
  std::string fault() const {
    if (reader_.at_end()) return "the body ends in the middle of its JSON";
    return "invalid JSON at byte " + std::to_string(reader_.position() - text_.data());
  }

 private:
  std::string_view text_;
  event::JsonReader reader_;
  bool is_in_array_ = false;
  bool is_broken_ = false;
};

// Of a valid value: the text of a string, "" for null, the JSON of all else.
inline std::string_view json_text(std::string_view value, event::Arena& arena) {
  if (value == "null") return {};
  event::JsonReader reader(value);
  event::JsonString string;
  return reader.read_string(string) ? event::unescaped(string, arena) : value;
}

// `name` as it stands between its quotes, `value` as JSON.
inline void append_member(std::string_view name, std::string_view value, std::string& members) {
  members.append(members.empty() ? "\"" : ",\"").append(name).append("\":").append(value);
}

// An epoch number in any unit, or a date with its time.
inline std::optional<std::int64_t> time_in(std::string_view text) {
  if (const std::optional<std::int64_t> exact = event::parse_timestamp(text, {})) return exact;
  const std::optional<double> number = base::to_number<double>(text);
  return number ? event::timestamp_of_epoch(*number) : std::nullopt;
}

}  // namespace lynxdb::protocols
