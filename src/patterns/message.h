// The part of a message that has a pattern, and whether it has a given one.
#pragma once

#include <string_view>

namespace lynxdb::patterns {

// Its first line without the spaces around it, up to the last whole word within 1,024 characters.
std::string_view head_of_message(std::string_view text);

// Whether the message's template is `pattern`, in which <*> stands for any part of one word. So a
// message can also fit a pattern that is more general than its own.
bool has_pattern(std::string_view message, std::string_view pattern);

}  // namespace lynxdb::patterns
