// Users' text for people's eyes: a terminal obeys control characters, so they become escapes.
#pragma once

#include <string>
#include <string_view>

namespace lynxdb::output {

// Appends `text` with U+FFFD for what is not UTF-8, and with control characters, but for those in
// `kept`, as JSON escapes them: "\u001b".
void append_visible_text(std::string_view text, std::string_view kept, std::string& out);

}  // namespace lynxdb::output
