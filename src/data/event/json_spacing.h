// The white space between the tokens of a JSON object, which `_raw` does not keep.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "data/event/column.h"

namespace lynxdb::event {

inline constexpr std::size_t kSpacingBytesMax = 4096;

// A code for the spacing of `json`: one letter for the usual styles, else digits and white space.
// Empty if there is none, or if the code would be longer than kSpacingBytesMax.
std::string spacing_of(std::string_view json);

// The text that spacing_of() was given. Takes any bytes: all it ever does is insert white space
// next to one of `{}[],:`, and nothing if the code does not fit `compact`.
std::string_view with_spacing(std::string_view compact, std::string_view spacing, Arena& arena);

inline bool is_json_punctuation(char c) {
  return c == ',' || c == ':' || c == '{' || c == '}' || c == '[' || c == ']';
}
inline bool is_token_space(char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; }

}  // namespace lynxdb::event
