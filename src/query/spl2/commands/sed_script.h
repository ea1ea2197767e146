// The scripts of `rex mode=sed` and sed(): `s/regex/new/flags` and `y/abc/xyz/`, separated by
// spaces or semicolons.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::spl2 {

struct SedStep {
  std::string regex{};        // Empty for `y`. It includes the flag i.
  std::string replacement{};  // As replace() reads it.
  std::size_t first = 1;      // The number of the first match that is replaced.
  bool is_global = false;     // All later matches are replaced too.
  std::vector<std::pair<std::string, std::string>> characters{};  // Of `y`: old and new.
};

// Regexes are not compiled. Error: kInvalidArgument.
Result<std::vector<SedStep>> parse_sed_script(std::string_view script);

}  // namespace lynxdb::spl2
