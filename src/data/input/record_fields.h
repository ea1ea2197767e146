// The fields of one record, as a line of JSON.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace lynxdb::input {

// In the order of their first values. A name that comes again makes a list.
class RecordFields {
 public:
  // Where the value is to be appended, as JSON.
  std::string& add(std::string_view name);
  std::size_t size() const { return fields_.size(); }
  // How many came before this one; size() when there is none of the name.
  std::size_t place_of(std::string_view name) const;
  // Appends the line, and is empty then.
  void give(std::string& out);

 private:
  struct Field {
    std::string name;
    std::string values;  // With commas between them.
    bool is_list = false;
  };

  std::vector<Field> fields_;
  std::unordered_map<std::string, std::size_t> places_;
};

}  // namespace lynxdb::input
