// The fields of one record, as a line of JSON.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace lynxdb::event {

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

// More are an id, which a float would change.
inline constexpr std::ptrdiff_t kNumberDigitsMax = 18;

// Appends a number, true or false. A space keeps the zero of 1.0: see with_marked_zero().
void append_bare(std::string_view text, std::string& out);

// A number, true or false where it looks so, else a string.
void append_plain_value(std::string_view text, std::string& out);

}  // namespace lynxdb::event
