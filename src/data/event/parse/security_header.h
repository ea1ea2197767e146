// The header of CEF and LEEF, the event formats of firewalls and other security products:
//
//   CEF:0|vendor|product|version|id|name|severity|pairs
//   LEEF:1.0|vendor|product|version|id|pairs
//   LEEF:2.0|vendor|product|version|id|separator|pairs
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace lynxdb::event {

struct SecurityHeader {
  std::size_t begin = 0;
  std::size_t end = 0;    // Where the pairs begin.
  char separator = '\0';  // Between pairs. Without one, a value ends at the next key.
};

// The header at the start of `text`, or after a log's own prefix.
std::optional<SecurityHeader> find_security_header(std::string_view text);

}  // namespace lynxdb::event
