// How a server reads exports (export_names.h) without changing its frozen first stage: a chunk that
// has any is parsed again as a file would be, and the differences become corrections.
#pragma once

#include <cstddef>

#include "data/event/event_batch.h"
#include "data/event/parse/field_corrections.h"
#include "data/event/time/timestamp.h"

namespace lynxdb::event {

// Whether a field of kOtherMessages begins with a level in some row.
bool has_level_in_other_message(const EventBatch& batch, const TimestampDefaults& defaults);

// `read` has the rows of `frozen` from `first_row` on. Their text, index and source stay.
void add_differences(const EventBatch& frozen, std::size_t first_row, const EventBatch& read,
                     FieldCorrections& corrections);

}  // namespace lynxdb::event
