// Retention periods as people write them: any duration, plus months and years.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::retention {

// "30d", "6mon", "1y6mon", or "0" for forever. A month has 31 days, so that it is never shorter
// than a calendar month, and a year has 365. Errors: kInvalidArgument.
Result<std::chrono::seconds> parse_period(std::string_view text);

// In days, hours or seconds. Nodes compare this text, including those of older versions.
std::string period_text(std::chrono::seconds period);

// A warning for "6m", which is easily meant as months. Empty for anything else.
std::string period_warning(std::string_view text);

}  // namespace lynxdb::retention
