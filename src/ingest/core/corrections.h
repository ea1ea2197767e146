// Changes to a batch that must not affect how its retry is recognised (rules.h).
#pragma once

#include <string_view>

#include "data/event/parse/field_corrections.h"
#include "ingest/core/event_sink.h"

namespace lynxdb::ingest {

// Call it once the batch has its ids, and before pipelines. A `tenant` that is not empty becomes
// that of all events. Keeps the uncorrected rows in IngestBatch::received.
void correct_fields(IngestBatch& batch, event::FieldCorrections corrections,
                    std::string_view tenant);

}  // namespace lynxdb::ingest
