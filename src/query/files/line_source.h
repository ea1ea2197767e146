// Sources of pipe mode: files, globs and standard input, parsed on the workers that pull.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "data/event/parse/event_parser.h"
#include "platform/base/result.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/execution/scan_request.h"

namespace lynxdb::query {

// What to read: paths in order ("-" = standard input), each in any form (files/shaped_stream.h).
struct LineInput {
  std::vector<std::string> paths;
  event::ParserOptions
      parser;  // Labels, formats, limits; projection and raw_contains are set from the request.
};

// Expands globs and checks that every input can be read, before any output. Sorted within a glob;
// "-" stays. Errors: kNotFound (a glob or path without a match), kIo (directory, not readable).
Result<std::vector<std::string>> expand_inputs(const std::vector<std::string>& patterns);

// Opens the input. Files are cut into chunks at line ends, and every worker reads and parses chunks
// of its own; what cannot be cut (stdin, compressed files) is read by one worker at a time. Reading
// stops when the source is destroyed or the pipeline wants no more. Memory: a few chunks a worker.
Result<SourcePtr> open_lines(LineInput input, const ScanRequest& request, Execution& execution);

}  // namespace lynxdb::query
