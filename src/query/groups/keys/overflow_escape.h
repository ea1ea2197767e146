// Keeps an event whose key really is kOverflowKey apart from a view's overflow group. The view
// stores that text, followed by any number of the byte 1, with one more of them.
#pragma once

#include "data/event/column.h"

namespace lynxdb::query {

// Both also look into lists, and return `keys` itself if nothing changes.
event::ColumnPtr escape_overflow_keys(const event::ColumnPtr& keys);
event::ColumnPtr unescape_overflow_keys(const event::ColumnPtr& keys);

bool is_escaped_overflow_key(event::ValueView key);

}  // namespace lynxdb::query
