// Keeps an event whose key really is kOverflowKey apart from a view's overflow group. The view
// stores that text, followed by any number of the byte 1, with one more of them. Feature level 10.
#pragma once

#include <string_view>

#include "data/event/column.h"

namespace lynxdb::query {

// Takes the place of kViewTimeKey in a shard text whose keys are to be escaped.
inline constexpr std::string_view kEscapingViewTimeKey = "_view_time_escaping";

// Both also look into lists, and return `keys` itself if nothing changes.
event::ColumnPtr escape_overflow_keys(const event::ColumnPtr& keys);
event::ColumnPtr unescape_overflow_keys(const event::ColumnPtr& keys);

bool is_escaped_overflow_key(event::ValueView key);

}  // namespace lynxdb::query
