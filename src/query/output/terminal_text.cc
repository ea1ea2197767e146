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
  if (c == '\x7f') {
    out += "\\u007f";
    return;
  }
  std::string quoted;
  event::append_json_string(std::string_view(&c, 1), quoted);
  out.append(quoted, 1, quoted.size() - 2);
}

}  // namespace

void append_visible_text(std::string_view text, std::string_view kept, std::string& out) {
  const std::size_t begin = out.size();
  append_valid_utf8(text, out);
  std::size_t at = begin;
  while (at < out.size() && !is_control(static_cast<unsigned char>(out[at])) &&
         !is_late_control(out, at))
    ++at;
  if (at == out.size()) return;
  const std::string rest = out.substr(at);
  out.resize(at);
  for (std::size_t i = 0; i < rest.size(); ++i) {
    if (is_late_control(rest, i)) {
      out += fmt::format("\\u{:04x}", static_cast<unsigned char>(rest[++i]));
    } else if (is_control(static_cast<unsigned char>(rest[i])) &&
               kept.find(rest[i]) == std::string_view::npos) {
      append_escape(rest[i], out);
    } else {
      out += rest[i];
    }
  }
}

}  // namespace lynxdb::output
