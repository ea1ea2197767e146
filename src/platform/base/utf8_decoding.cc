#include "platform/base/utf8_decoding.h"

#include <utf8proc.h>

namespace lynxdb::base {

Utf8Character first_character(std::string_view text) {
  std::int32_t code = 0;
  const utf8proc_ssize_t bytes =
      utf8proc_iterate(reinterpret_cast<const std::uint8_t*>(text.data()), std::ssize(text), &code);
  return bytes > 0 ? Utf8Character{code, static_cast<std::size_t>(bytes)} : Utf8Character{};
}

}  // namespace lynxdb::base
