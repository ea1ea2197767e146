// Events as JSON lines that lose nothing (docs/formats/exact-export.md). Version 1 is that of
// `--exact`. `lynxdb export` rewrites it to version 2, which has the same members in every line.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "data/event/parse/event_parser.h"
#include "platform/base/result.h"

namespace lynxdb::input {

// The file that marks the folder of an export.
inline constexpr std::string_view kExportManifest = "_export.zst";

// Whether an input that begins with `start` has lines of any version.
bool is_exact_export(std::string_view start);
// The same, unless the user has named a format.
inline bool holds_export(std::string_view start, const event::ParserOptions& options) {
  return options.format == event::Format::kAuto && is_exact_export(start);
}

struct ExactLimits {
  std::size_t line_bytes_max = 1U << 20U;  // Of `_raw`.
  std::size_t fields_max = 10'000;
  std::size_t cells_max = 2U << 20U;  // Rows times columns of a batch.
};

// Appends a line of version 1 for each row. Errors: kInvalidArgument for a row that could not be
// imported.
Result<> write_exact_lines(const event::EventBatch& batch, std::string& out);

struct ExportLine {
  std::string text{};  // In version 2, with its line feed.
  std::int64_t time_ns = 0;
  // Three hashes: of `_time`, `_id` and `_index`; of `_source`; and of `host`. The last two are 0
  // if the field is missing or empty.
  std::array<std::uint64_t, 3> identity{};
};
// Takes any bytes as a line of any version. Errors: kParse.
Result<ExportLine> to_export_line(std::string_view line);

// Takes any bytes. Invalid lines are left out and reported in the chunk, which owns its text. It
// ends early, leaving `rest`, if the events have too many different fields for one batch.
event::ParsedChunk read_exact_lines(std::string_view lines, const ExactLimits& limits);
// The same in place of an EventParser with these options. It gives all fields.
event::ParsedChunk parse_exact_lines(std::string_view lines, const event::ParserOptions& options);

}  // namespace lynxdb::input
