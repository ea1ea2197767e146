// The stored texts that a query can call by name: macros, event types, tags and saved searches.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "query/spl2/dialect.h"

namespace lynxdb::spl2 {

struct Macro {
  std::vector<std::string> parameters{};
  std::string text{};  // `$parameter$` stands for an argument.
};

// Events in which `field` has this value carry the tag. The field may be `eventtype`.
struct TaggedValue {
  std::string field{};
  std::string value{};
};

struct Definitions {
  template <typename T>
  using ByName = std::map<std::string, T, std::less<>>;

  ByName<std::vector<Macro>> macros{};  // Macros of one name differ in their number of parameters.
  ByName<std::string> event_types{};    // Each is a search, in Splunk's dialect.
  ByName<std::vector<TaggedValue>> tags{};
};

struct SavedText {
  std::string text{};
  Dialect dialect = Dialect::kLynx;
};

// Letters, digits and `_-.:`.
bool is_macro_name(std::string_view name);

}  // namespace lynxdb::spl2
