// Rows to text. One writer per format; writer_factory.cc chooses.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "query/execution/spill.h"
#include "query/output/output_buffer.h"

namespace lynxdb::output {

enum class OutputFormat : std::uint8_t { kAuto, kJson, kNdjson, kTable, kCsv, kTsv, kRaw, kValue };

// "auto", "json", ...; kInvalidArgument with the nearest name otherwise.
Result<OutputFormat> output_format_named(std::string_view name);
std::vector<std::string_view> output_format_names();

struct WriterOptions {
  OutputFormat format = OutputFormat::kAuto;
  bool terminal = false;          // The output is a terminal...
  bool color = false;             // ...and colours are wanted.
  std::size_t width = 80;         // Of the terminal, in columns.
  bool aggregate_result = false;  // Rows are stats-like results, or asked for as a table.
  // All columns of the result, when the pipeline names them all: lets csv start with the first row.
  std::optional<std::vector<std::string>> columns;
  // Formats that need all rows before the first keep this much of them in memory, the rest on disk.
  std::size_t buffer_bytes_max = 64U << 20U;
};

struct Cell {
  std::string_view name;
  event::ValueView value;
};

// Belongs to one thread. Without any row nothing is written, whatever the format.
// Errors: those of the sink; kIo, kOutOfBudget of the spill space; those of a format.
class Writer {
 public:
  virtual ~Writer() = default;
  virtual Result<> write(const event::EventBatch& batch) = 0;
  // Whether write_row() may be called. It spends nothing on the columns that a row lacks.
  virtual bool takes_rows() const { return false; }
  // `is_event`: the names are in the order in which an event prints them.
  virtual Result<> write_row(std::span<const Cell> /*cells*/, bool /*is_event*/) { return {}; }
  // Writes what needed all rows. Does not flush the buffer.
  virtual Result<> finish() { return {}; }
  // After finish(): how many rows were written, when it is not one for each row given.
  virtual std::optional<std::uint64_t> rows_written() const { return std::nullopt; }
};

// `out` and `spill` must outlive the writer.
std::unique_ptr<Writer> make_writer(const WriterOptions& options, OutputBuffer& out,
                                    query::SpillSpace& spill);

// --- One maker per format, for make_writer and tests ---------------------------------------------
std::unique_ptr<Writer> make_ndjson_writer(OutputBuffer& out);
std::unique_ptr<Writer> make_raw_writer(OutputBuffer& out);
// Its write gives kInvalidArgument when the rows have several columns.
std::unique_ptr<Writer> make_value_writer(const WriterOptions& options, OutputBuffer& out);
std::unique_ptr<Writer> make_table_writer(const WriterOptions& options, bool bare_single_value,
                                          OutputBuffer& out, query::SpillSpace& spill);
std::unique_ptr<Writer> make_delimited_writer(const WriterOptions& options, OutputBuffer& out,
                                              query::SpillSpace& spill);
// Indented objects, or with `numbered` one line each after `#1`, `#2`...
std::unique_ptr<Writer> make_terminal_json_writer(bool numbered, bool color, OutputBuffer& out);

}  // namespace lynxdb::output
