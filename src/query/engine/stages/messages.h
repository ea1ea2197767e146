// The messages of events and their templates, for patterns and spotlight.
#pragma once

#include <span>

#include "data/event/event_batch.h"

namespace lynxdb::query {

// For each row, the first line of the first value that it has in `columns` (at least one).
event::ColumnPtr messages_of(std::span<const event::ColumnPtr> columns);
// Of what messages_of() gave.
event::ColumnPtr templates_of(const event::ColumnPtr& messages);
// `templates`, each with the root exception of the message in `columns`, if it has one.
event::ColumnPtr with_root_exceptions(const event::ColumnPtr& templates,
                                      std::span<const event::ColumnPtr> columns);

}  // namespace lynxdb::query
