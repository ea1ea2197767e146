// From a field name to a column: exact name, then alias, then a path into JSON text, per event.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"

namespace lynxdb::query {

// The column that `name` means in this batch; a null column when no event has it.
//
// Per event the first that is not null: a field of exactly that name; the alias's target (`source`
// -> `_source`); a path into JSON text (`a.b.c`: the longest prefix that is a field holding JSON
// text, the rest is the path; over an array it gives a list). Shared with the batch where possible.
// `_level` is derived from other fields where an event has none of its own (level.h).
event::ColumnPtr resolve_field(const event::EventBatch& batch, std::string_view name);

// The stored fields that resolve_field(name) may read: what a source must deliver.
std::vector<std::string> stored_fields_of(std::string_view name);

}  // namespace lynxdb::query
