// The JSON documents in which Fluent Bit and Docker wrap a container's line: objects with a string
// `log` beside `stream` or `kubernetes`.
#pragma once

#include <optional>
#include <string_view>

#include "data/event/column.h"

namespace lynxdb::event {

// The line without its final line break, borrowed from `text` or `arena`. Nullopt if `text`, which
// may be any bytes, is not such a document.
std::optional<std::string_view> line_in_envelope(std::string_view text, Arena& arena);

}  // namespace lynxdb::event
