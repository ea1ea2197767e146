// The `_id` of events.
#pragma once

#include <cstdint>

#include "ingest/core/event_sink.h"

namespace lynxdb::ingest {

// Gives rows their `_id`: the client's, or a new one.
void give_ids(IngestBatch& batch, std::int64_t wall_ns);
// The same for answers that tell the ids: those of a batch with an id are the same in its retry.
void give_repeatable_ids(IngestBatch& batch, std::int64_t wall_ns);

}  // namespace lynxdb::ingest
