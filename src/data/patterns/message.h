// The part of a message that has a pattern, and whether it has a given one.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::patterns {

// Its first line without the spaces around it, up to the last whole word within 1,024 characters.
std::string_view head_of_message(std::string_view text);

// Whether the message's template is `pattern`, in which <*> stands for any part of one word. So a
// message can also fit a pattern that is more general than its own. If the pattern ends with a root
// exception (exceptions.h), the message must have that one.
bool has_pattern(std::string_view message, std::string_view pattern);

// Words that every message with the pattern contains as they are, the longest first.
std::vector<std::string> required_words(std::string_view pattern);

}  // namespace lynxdb::patterns
