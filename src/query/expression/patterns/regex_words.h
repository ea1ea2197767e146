// Spells \w and \W for RE2 with the letters of all languages. Each function fails if the thread's
// query must stop.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::query {

// What \w stands for inside brackets. The underscore is in front as it could begin a range:
// `[\w-.]` has a minus.
inline constexpr std::string_view kWordCharacters = "_\\pL\\pM\\pN";

// A `[...]` class with `words` for \w and `others` for \W. An empty `others` stands for all that
// is not in `words`, and may be filled in for the next call.
Result<std::string> with_word_members(std::string_view brackets, std::string_view words,
                                      std::string& others);

// Letters that a pattern cannot tell apart are replaced by one of them in the text, so that \w
// needs only those few. A stand-in is as long as its letter, which keeps all positions.
// Returns the members of \w, and leaves the stand-in of each code in `kinds`: 0 for no letter.
// Error: kInvalidArgument if the pattern tells too many letters apart.
Result<std::string> choose_stand_ins(std::string_view pattern, std::size_t word_classes,
                                     std::vector<std::uint32_t>& kinds);
std::string with_stand_ins(std::string_view text, const std::vector<std::uint32_t>& kinds);

}  // namespace lynxdb::query
