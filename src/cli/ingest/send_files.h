// Lines of places (query/files/listing.h) to a server: what `ingest` and `import` share.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/session.h"
#include "platform/base/result.h"
#include "platform/client/http_client.h"
#include "query/files/byte_stream.h"

namespace lynxdb::cli {

struct SendFlags {
  std::optional<std::string> host;
  std::optional<std::string> batch_size;
};

// A line of a file, counted from 1, that becomes no event.
using RefuseLine = std::function<void(std::uint64_t line, const std::string& why)>;

struct Conversion {
  std::string path;
  std::int64_t now_ns = 0;  // When the run began that is gone on with.
  RefuseLine refuse;
  std::optional<std::int64_t> written_ns;  // The last change of the file.
};

struct ConvertedInput {
  std::unique_ptr<query::ByteStream> lines;
  bool has_sources = false;  // They name their own `_source`: the file's path does not replace it.
  bool is_text = false;      // No JSON.
  bool is_exact = false;     // The lines of an exact export.
};

// Makes lines of JSON of what a file holds: the same ones each time it is given the same `now_ns`.
using ConvertInput = std::function<Result<ConvertedInput>(
    const Conversion& conversion, std::unique_ptr<query::ByteStream> input)>;

// --source, --index, --host, --batch-size, --timeout.
void declare_send_flags(FlagSet& flags, Arguments& arguments);

// The `_source` of what comes from `path`, unless the events say more: --source, default_source of
// the configuration, or the path itself ("stdin" for "-").
std::string source_label(const Session& session, const std::string& path);

// The headers that the flags give to lines from `path`. Errors: kInvalidArgument.
Result<client::Headers> send_labels(const Session& session, const std::string& path);
// --batch-size and --timeout. Errors: kInvalidArgument.
Result<std::size_t> send_batch_lines(const Session& session);
Result<std::chrono::milliseconds> send_time_limit(const Session& session);

// The paths to read: those given, or standard input ("-") when it holds data. Errors:
// kInvalidArgument.
Result<std::vector<std::string>> paths_to_send(const Session& session);

// Sends all lines of `paths`, each once, and reports what became of them. `convert` may be empty.
// Gives the exit code.
int send_files(const Session& session, const std::vector<std::string>& paths,
               const ConvertInput& convert);

}  // namespace lynxdb::cli
