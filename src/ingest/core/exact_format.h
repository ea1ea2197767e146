// Events as JSON lines that lose nothing, for `--exact` (docs/formats/exact-export.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "data/event/parse/event_parser.h"
#include "ingest/core/limits.h"
#include "platform/base/result.h"

namespace lynxdb::ingest {

// Appends a line for each row. Errors: kInvalidArgument for a row that could not be imported.
Result<> write_exact_lines(const event::EventBatch& batch, std::string& out);

// Takes any bytes. Invalid lines are left out and reported in the chunk, which owns its text. It
// ends early, leaving `rest`, if the events have too many different fields for one batch.
event::ParsedChunk read_exact_lines(std::string_view lines, const IngestLimits& limits);

}  // namespace lynxdb::ingest
