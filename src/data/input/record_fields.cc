#include "data/input/record_fields.h"

#include "data/event/value.h"

namespace lynxdb::input {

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
    event::append_json_string(field.name, out);
    out += field.is_list ? ":[" : ":";
    out += field.values;
    if (field.is_list) out += ']';
  }
  out += "}\n";
  fields_.clear();
  places_.clear();
}

}  // namespace lynxdb::input
