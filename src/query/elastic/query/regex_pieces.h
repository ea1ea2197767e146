// What the makers of text_patterns.h share.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "query/elastic/query/text_patterns.h"

namespace lynxdb::elastic {

inline constexpr std::string_view kWordCharacter = R"([0-9A-Za-z_\x{c0}-\x{7ff}])";
inline constexpr std::string_view kNoWordCharacter = R"([^0-9A-Za-z_\x{c0}-\x{7ff}])";
inline constexpr std::string_view kBetweenWords = R"((?:[^0-9A-Za-z_\x{c0}-\x{7ff}]|\\[nrt])+)";

std::vector<std::string_view> characters_of(std::string_view text);
bool is_word_character(std::string_view character);
// That character and nothing else, also between brackets.
std::string literal_regex(std::string_view character);
// `inner` as group 1, from the beginning of a word or value to the end of one.
std::string anchored(std::string_view inner, Extent extent, bool ignores_case = true);

}  // namespace lynxdb::elastic
