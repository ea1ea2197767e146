#include <array>

#include <algorithm>
#include "platform/base/suggest.h"
#include "query/output/writer.h"

namespace lynxdb::output {
namespace {

// By OutputFormat.
constexpr auto kFormats = std::to_array<std::string_view>(
    {"auto", "json", "ndjson", "table", "csv", "tsv", "raw", "value"});

}  // namespace

std::vector<std::string_view> output_format_names() { return {kFormats.begin(), kFormats.end()}; }

Result<OutputFormat> output_format_named(std::string_view name) {
  if (const auto found = std::ranges::find(kFormats, name); found != kFormats.end())
    return static_cast<OutputFormat>(found - kFormats.begin());
  Error error{ErrorCode::kInvalidArgument, "unknown format '" + std::string(name) + "'"};
  if (const auto nearest = base::suggest(name, kFormats))
    error.suggestion = "did you mean " + *nearest + "?";
  else
    error.suggestion = "formats: auto, json, ndjson, table, csv, tsv, raw, value";
  return error;
}

std::unique_ptr<Writer> make_writer(const WriterOptions& options, OutputBuffer& out,
                                    query::SpillSpace& spill) {
  switch (options.format) {
    case OutputFormat::kAuto:
      if (!options.terminal) return make_ndjson_writer(out);
      if (options.aggregate_result) return make_table_writer(options, true, out, spill);
      return make_terminal_json_writer(true, options.color, out);
    case OutputFormat::kJson:
      if (!options.terminal) return make_ndjson_writer(out);
      return make_terminal_json_writer(false, options.color, out);
    case OutputFormat::kTable:
      return make_table_writer(options, false, out, spill);
    case OutputFormat::kCsv:
    case OutputFormat::kTsv:
      return make_delimited_writer(options, out, spill);
    case OutputFormat::kRaw:
      return make_raw_writer(out);
    case OutputFormat::kValue:
      return make_value_writer(options, out);
    case OutputFormat::kNdjson:
      break;
  }
  return make_ndjson_writer(out);
}

}  // namespace lynxdb::output
