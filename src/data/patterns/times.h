// Dates and times of day within a message.
#pragma once

#include <string>
#include <string_view>

namespace lynxdb::patterns {

// `text`, which has single spaces, with <time> for each. It is in `buffer` if there was one.
std::string_view mask_times(std::string_view text, std::string& buffer);

}  // namespace lynxdb::patterns
