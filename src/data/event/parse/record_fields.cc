#include "data/event/parse/record_fields.h"

#include <algorithm>

#include "data/event/value.h"
#include "platform/base/ascii.h"
#include "platform/base/json.h"

namespace lynxdb::event {

std::string& RecordFields::add(std::string_view name) {
  const auto [place, is_new] = places_.try_emplace(std::string(name), fields_.size());
  if (is_new) return fields_.emplace_back(Field{.name = std::string(name), .values = {}}).values;
  Field& field = fields_[place->second];
  field.is_list = true;
  return field.values += ',';
}

std::size_t RecordFields::place_of(std::string_view name) const {
  const auto known = places_.find(std::string(name));
  return known == places_.end() ? fields_.size() : known->second;
}

void RecordFields::give(std::string& out) {
  out += '{';
  for (const Field& field : fields_) {
    if (&field != &fields_.front()) out += ',';
    append_json_string(field.name, out);
    out += field.is_list ? ":[" : ":";
    out += field.values;
    if (field.is_list) out += ']';
  }
  out += "}\n";
  fields_.clear();
  places_.clear();
}

void append_bare(std::string_view text, std::string& out) {
  out += text;
  if (text.ends_with(".0")) out += ' ';
}

void append_plain_value(std::string_view text, std::string& out) {
  const bool is_word = text == "true" || text == "false";
  // "1234e56" is a commit; numbers have a point or a sign as well.
  const bool is_name = text.find_first_of("eE") != std::string_view::npos &&
                       text.find_first_of(".+-") == std::string_view::npos;
  const bool is_number = !is_name && base::is_json_number(text) &&
                         std::ranges::count_if(text, base::is_digit) <= kNumberDigitsMax;
  if (is_word || is_number)
    append_bare(text, out);
  else
    append_json_string(text, out);
}

}  // namespace lynxdb::event
