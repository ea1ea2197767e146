// What LogQL needs to know of a pushed line and cannot tell from its `_raw`.
#pragma once

#include <string>
#include <string_view>

namespace lynxdb::protocols::loki {

// Appends the marks (event/stream_marks.h) for its spacing, its end and its level. Returns
// Record::overrides that keep the line as `_raw` if marks cannot restore it, else nothing.
std::string append_line_marks(std::string_view line, std::string& marks);

}  // namespace lynxdb::protocols::loki
