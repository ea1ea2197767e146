#include "query/output/utf8.h"

#include <simdjson.h>
#include <utf8proc.h>

#include <algorithm>

#include "platform/base/utf8_decoding.h"

namespace lynxdb::output {
namespace {

// Removes the first character of `text` and returns its width. An invalid byte takes one column.
std::size_t take_character_width(std::string_view& text) {
  const auto [code, bytes] = base::first_character(text);
  text.remove_prefix(std::max<std::size_t>(bytes, 1));
  // utf8proc gives no column to spacing marks, as in Devanagari, but terminals do.
  if (code < 0x300 || utf8proc_category(code) == UTF8PROC_CATEGORY_MC) return 1;
  return static_cast<std::size_t>(utf8proc_charwidth(code));
}

}  // namespace

std::string_view as_valid_utf8(std::string_view text, std::string& repaired) {
  if (simdjson::validate_utf8(text.data(), text.size())) return text;
  repaired.clear();
  while (!text.empty()) {
    const std::size_t bytes = base::first_character(text).bytes;
    repaired += bytes == 0 ? kReplacementCharacter : text.substr(0, bytes);
    text.remove_prefix(std::max<std::size_t>(bytes, 1));
  }
  return repaired;
}

std::size_t display_width(std::string_view text) {
  std::size_t width = 0;
  while (!text.empty()) width += take_character_width(text);
  return width;
}

std::string_view prefix_of_width(std::string_view text, std::size_t columns) {
  std::size_t width = 0;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t bytes = text.size() - rest.size();
    width += take_character_width(rest);
    if (width > columns) return text.substr(0, bytes);
  }
  return text;
}

}  // namespace lynxdb::output
