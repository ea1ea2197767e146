// Sources of pipe mode: the members of places, parsed on the workers that pull.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "data/event/parse/event_parser.h"
#include "data/input/encoding.h"
#include "platform/base/result.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/execution/scan_request.h"
#include "query/files/listing.h"

namespace lynxdb::query {

// What to read: places in order ("-" = standard input), each in any form (files/shaped_stream.h).
struct LineInput {
  std::vector<std::string> paths;
  event::ParserOptions
      parser;  // Labels, formats, limits; projection and raw_contains are set from the request.
  std::shared_ptr<const Listing> listing{};  // Of `paths`, if the caller has listed them.
  // If set, it receives the number of members that were opened.
  std::shared_ptr<std::atomic<std::size_t>> files_read{};
  input::Encoding encoding{};  // The one that the user named.
  // Hears, on any thread, what could not be read: the answer lacks it. Unset, that is a hint.
  std::function<void(std::string)> tell_unread{};
};

// Opens the input. Files are cut into chunks at line ends, and every worker reads and parses chunks
// of its own; what cannot be cut (stdin, compressed files) is read by one worker at a time. Reading
// stops when the source is destroyed or the pipeline wants no more. Memory: a few chunks a worker.
Result<SourcePtr> open_lines(LineInput input, const ScanRequest& request, Execution& execution);

}  // namespace lynxdb::query
