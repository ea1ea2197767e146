// The second step: finds the words of templates that are values, such as the names of users.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::patterns {

struct Template {
  std::uint64_t count = 0;
  std::string pattern{};
};

using Templates = std::map<std::string, Template, std::less<>>;

// Sets each pattern, from nothing but the texts and counts. `similar`: how many different words
// make a value; with 0 each template is its own pattern. Errors: those of `check`, which is asked
// now and then.
Result<> merge(Templates& templates, std::size_t similar, const std::function<Result<>()>& check);

// About the memory that a template takes while merge() runs.
std::size_t merge_bytes(std::string_view text);

}  // namespace lynxdb::patterns
