// One character of UTF-8, decoded by utf8proc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace lynxdb::base {

struct Utf8Character {
  std::int32_t code = 0;
  std::size_t bytes = 0;  // 0 if the text is empty or does not begin with valid UTF-8 (RFC 3629).
};

Utf8Character first_character(std::string_view text);

}  // namespace lynxdb::base
