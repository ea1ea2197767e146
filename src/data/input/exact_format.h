// Events as JSON lines that lose nothing, for `--exact` (docs/formats/exact-export.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "data/event/parse/event_parser.h"
#include "platform/base/result.h"

namespace lynxdb::input {

struct ExactLimits {
  std::size_t line_bytes_max = 1U << 20U;  // Of `_raw`.
  std::size_t fields_max = 10'000;
  std::size_t cells_max = 2U << 20U;  // Rows times columns of a batch.
};

// Appends a line for each row. Errors: kInvalidArgument for a row that could not be imported.
Result<> write_exact_lines(const event::EventBatch& batch, std::string& out);

// Takes any bytes. Invalid lines are left out and reported in the chunk, which owns its text. It
// ends early, leaving `rest`, if the events have too many different fields for one batch.
event::ParsedChunk read_exact_lines(std::string_view lines, const ExactLimits& limits);

}  // namespace lynxdb::input
