// Quotes names and values for queries that the server writes itself.
#pragma once

#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::queries {

// "a\"b", in quotes.
std::string spl2_string(std::string_view text);
// `a b`, in backticks. Errors: kInvalidArgument for a name that is empty or has a backtick.
Result<std::string> spl2_field(std::string_view name);

}  // namespace lynxdb::queries
