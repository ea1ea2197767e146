// Where the rows of a query go, and in which format: what files, standard input and servers share.
#pragma once

#include <functional>
#include <memory>

#include "cli/session.h"
#include "cli/terminal/progress_line.h"
#include "platform/base/result.h"
#include "query/execution/spill.h"
#include "query/output/writer.h"

namespace lynxdb::cli {

// Of `query`.
struct ExportFlags {
  bool exact = false;
};

using MakeWriter = std::function<std::unique_ptr<output::Writer>(
    const output::WriterOptions&, output::OutputBuffer&, query::SpillSpace&)>;

// Prints nothing: each batch goes to `take`.
MakeWriter into(std::function<void(const event::EventBatch&)> take);

bool writes_to_standard_output(const Session& session);

// Errors: kInvalidArgument (no such format, or one that does not go with another flag).
Result<output::WriterOptions> writer_options(const Session& session);

// Standard output, or the file of --output, for rows in the format of writer_options(). Applies
// --escape-formulas, and escapes control characters for a terminal. Errors: kIo.
Result<std::unique_ptr<output::ByteSink>> open_output(const Session& session);
// Also ends `progress` before the first row, unless that goes to a file: through a pipe too, rows
// may reach the same terminal.
Result<std::unique_ptr<output::ByteSink>> open_output(const Session& session,
                                                      ProgressLine& progress);
// The same for what is CSV whatever the format.
Result<std::unique_ptr<output::ByteSink>> open_csv_output(const Session& session);

// Memory and disk of formats that need all rows before the first.
std::string temporary_directory(const Session& session);

}  // namespace lynxdb::cli
