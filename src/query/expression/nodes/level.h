// The virtual field `_level`: how serious an event is, on one scale, whatever its program wrote
// (docs/guide/ingest.md, "Levels").
#pragma once

#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "query/spl2/expressions/level_scale.h"

namespace lynxdb::query {

using spl2::kLevelField;

// trace, debug, info, warn, error or fatal for each event, null where no field says one.
event::ColumnPtr derive_level(const event::EventBatch& batch);

// The stored fields that derive_level() may read.
const std::vector<std::string>& level_fields();

}  // namespace lynxdb::query
