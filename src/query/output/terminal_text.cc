#include "query/output/terminal_text.h"

#include <fmt/format.h>

#include "data/event/value.h"
#include "query/output/utf8.h"

namespace lynxdb::output {
namespace {

bool is_control(unsigned char c) { return c < 0x20 || c == 0x7f; }

// U+0080 to U+009F: some terminals take them for escape sequences.
bool is_late_control(std::string_view text, std::size_t at) {
  return text[at] == '\xc2' && at + 1 < text.size() &&
         static_cast<unsigned char>(text[at + 1]) < 0xa0;
}

void append_escape(char c, std::string& out) {
  if (const auto code = static_cast<unsigned char>(c); code >= 0x7f) {
    out += fmt::format("\\u{:04x}", code);
    return;
  }
  std::string quoted;
  event::append_json_string(std::string_view(&c, 1), quoted);
  out.append(quoted, 1, quoted.size() - 2);
}

}  // namespace

void append_visible_text(std::string_view text, std::string_view kept, std::string& out) {
  std::string repaired;
  text = as_valid_utf8(text, repaired);
  std::size_t done = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_late = is_late_control(text, i);
    if (!is_late && (!is_control(static_cast<unsigned char>(text[i])) || kept.contains(text[i])))
      continue;
    out += text.substr(done, i - done);
    append_escape(text[is_late ? ++i : i], out);
    done = i + 1;
  }
  out += text.substr(done);
}

}  // namespace lynxdb::output
