// Case folding for words of the language, which are ASCII; other bytes are left alone.
#pragma once

#include <string>
#include <string_view>

#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::spl2 {

using base::equal_ignoring_case;
using base::to_lower;

inline std::string to_lower(std::string_view text) { return base::lower_case(text); }

}  // namespace lynxdb::spl2
