// What a command reads: which files, or standard input, and how their lines become events.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "cli/session.h"
#include "data/event/parse/event_parser.h"
#include "data/input/encoding.h"
#include "platform/base/result.h"
#include "query/engine/engine.h"
#include "query/files/listing.h"
#include "query/spl2/ast.h"

namespace lynxdb::cli {

enum class Mode : std::uint8_t { kFiles, kStandardInput, kServer };

// --file wins; else an explicit --server or --profile; else --lookup-dir or data on standard
// input; else the server.
Mode choose_mode(const Session& session);

// Of times without a zone: --tz, else `ingest.default_timezone`, else UTC.
Result<event::TimeZone> default_zone(const Session& session);

// --encoding. Errors: kInvalidArgument.
Result<input::Encoding> input_encoding(const Arguments& arguments);

struct PipeInput {
  std::vector<std::string> paths;  // The places as given; "-" = standard input.
  std::shared_ptr<const query::Listing> listing;
  std::shared_ptr<std::atomic<std::size_t>> files_read =
      std::make_shared<std::atomic<std::size_t>>();
  event::ParserOptions parser;
  input::Encoding encoding;
  std::shared_ptr<UnreadInput> unread = std::make_shared<UnreadInput>();  // The session's.

  bool reads_standard_input() const;
  // So little that to start threads takes longer than to read it.
  bool is_small() const;
};

// Lists the places and checks that they exist. Not for server mode. Errors:
// kNotFound and kIo (files), kInvalidArgument (--server with --file, a bad setting).
Result<PipeInput> resolve_input(const Session& session, std::int64_t now_ns);

// A hint, unless some of them may hold logs: then the command fails in the end.
void report_skipped(const Session& session, const query::SkippedFiles& skipped);

// For queries with several scans: lets standard input be read more than once. A pipe's bytes go to
// an unnamed temporary file, which takes its place. Errors: kIo (also for a --file that is no
// regular file: its bytes come only once), kOutOfBudget beyond `bytes_max`.
Result<> make_rereadable(const PipeInput& input, const std::string& directory,
                         std::uint64_t bytes_max);

// Pipe mode has one index, `main`: reading another one gives no rows and a hint.
query::OpenSource open_pipe_input(PipeInput input);

}  // namespace lynxdb::cli
