// Changing some rows of a batch without copying its text or touching its other columns.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "data/event/event_batch.h"
#include "query/engine/transforms/row_mask.h"

namespace lynxdb::pipelines {

// `_time`, `_raw`, `_id`, `_index`, `_source`, `_sourcetype`, `host` and the attached names.
bool is_built_in(std::string_view field);

// Gives rows[i] (ascending) the value values[i].
void set_rows(event::EventBatch& batch, std::string_view field, std::span<const std::uint32_t> rows,
              const event::ColumnPtr& values);
// The same, but rows keep their value where the new one is null.
void set_present_rows(event::EventBatch& batch, std::string_view field,
                      std::span<const std::uint32_t> rows, const event::ColumnPtr& values);

// Removes what would be encoded although no live row has it: field names and dictionary entries
// left behind by dropped rows and replaced values.
void remove_leftovers(event::EventBatch& batch, const query::RowMask& live);

}  // namespace lynxdb::pipelines
