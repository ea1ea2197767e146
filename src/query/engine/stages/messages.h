// The messages of events and their templates, for patterns and spotlight. Each entry of a
// dictionary is looked at once.
#pragma once

#include "data/event/column.h"

namespace lynxdb::query {

// The first line of each value.
event::ColumnPtr messages_of(const event::ColumnPtr& texts);
// Their templates. `with_exceptions` adds the root exception where a text has one.
event::ColumnPtr message_templates(const event::ColumnPtr& texts, bool with_exceptions);

}  // namespace lynxdb::query
