#include "cli/query/pipe_input.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <iterator>
#include <memory>
#include <utility>

#include "platform/base/suggest.h"
#include "platform/config/setting_keys.h"
#include "platform/config/values.h"
#include "platform/s3/bucket_reader.h"
#include "query/engine/rows/batch_store.h"
#include "query/files/line_source.h"
#include "query/output/byte_sink.h"

namespace lynxdb::cli {
namespace {

constexpr std::string_view kMainIndex = "main";
constexpr std::uint64_t kSmallBytes = 256 << 10;

bool names_main(const spl2::SourceName& source) {
  if (!source.glob) return source.name == kMainIndex;
  return ::fnmatch(source.name.c_str(), std::string(kMainIndex).c_str(), 0) == 0;
}

std::string no_such_index(const std::string& name) {
  constexpr std::array<std::string_view, 1> kKnown = {kMainIndex};
  if (const auto nearest = base::suggest(name, kKnown))
    return "no index '" + name + "'; did you mean '" + *nearest + "'?";
  return "no index '" + name +
         "': files and standard input are the index main (to filter by label: source=" + name +
         "; in an export: _index=" + name + ")";
}

// True when the input is read. Other names are reported: they give no rows.
bool wants_input(const std::vector<spl2::SourceName>& names, query::Hints& hints) {
  if (names.empty()) return true;
  bool wanted = false;
  for (const spl2::SourceName& source : names) {
    if (names_main(source))
      wanted = true;
    else
      hints.add(no_such_index(source.name));
  }
  return wanted;
}

Result<event::ParserOptions> parser_options(const Session& session, std::int64_t now_ns) {
  const config::Settings& settings = session.settings;
  event::ParserOptions options;
  options.receipt_ns = now_ns;
  options.line_bytes_max =
      static_cast<std::size_t>(settings.bytes("ingest.max_line_bytes", options.line_bytes_max));
  options.fields_max =
      static_cast<std::size_t>(settings.bytes("ingest.max_fields_per_event", options.fields_max));
  const config::Settings::Value* multiline = settings.find("ingest.multiline");
  options.joins_lines =
      !session.arguments.lines &&
      (multiline == nullptr || config::parse_bool(multiline->text).value_or(true));
  options.zone = TRY(default_zone(session));
  for (const std::string& names : session.arguments.time_fields)
    std::ranges::move(config::split_list(names), std::back_inserter(options.time_fields));
  if (const config::Settings::Value* names = settings.find("ingest.time_fields"))
    std::ranges::move(config::split_list(names->text), std::back_inserter(options.time_fields));
  options.source = session.arguments.source;
  if (!options.source)
    if (const config::Settings::Value* source = settings.find("default_source"))
      options.source = source->text;
  options.sourcetype = session.arguments.sourcetype;
  if (options.sourcetype)
    options.format = event::format_named(*options.sourcetype).value_or(event::Format::kAuto);
  // `auto` is a way to read, no label.
  if (options.sourcetype == "auto") options.sourcetype.reset();
  return options;
}

// A regular file at its start that can be opened once more: each scan gets a position of its own.
bool standard_input_is_rereadable() {
  struct stat status{};
  const bool at_start = ::fstat(STDIN_FILENO, &status) == 0 && S_ISREG(status.st_mode) &&
                        ::lseek(STDIN_FILENO, 0, SEEK_CUR) == 0;
  if (!at_start) return false;
  const int again = ::open("/proc/self/fd/0", O_RDONLY | O_CLOEXEC);
  if (again >= 0) ::close(again);
  return again >= 0;
}

Error io_error(const std::string& what) {
  return Error{ErrorCode::kIo, what + ": " + std::strerror(errno)};
}

Result<> copy_standard_input(output::ByteSink& out, std::uint64_t bytes_max) {
  std::vector<char> buffer(std::size_t{256} << 10U);
  std::uint64_t total = 0;
  while (true) {
    const ssize_t n = ::read(STDIN_FILENO, buffer.data(), buffer.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return io_error("cannot read standard input");
    if (n == 0) return {};
    total += static_cast<std::uint64_t>(n);
    if (total > bytes_max)
      return Error{ErrorCode::kOutOfBudget,
                   "standard input is larger than query.max_temp_dir_size_bytes (" +
                       std::to_string(bytes_max) + " bytes)",
                   "the query reads it more than once: put it into a file and use --file"};
    TRY(out.write({buffer.data(), static_cast<std::size_t>(n)}));
  }
}

bool is_regular_file(const std::string& path) {
  struct stat status{};
  return ::stat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode);
}

// Puts an unnamed file with all of standard input in its place.
Result<> spool_standard_input(const std::string& directory, std::uint64_t bytes_max) {
  std::string path = directory + "/lynxdb-stdin-XXXXXX";
  const int file = ::mkostemp(path.data(), O_CLOEXEC);
  if (file < 0) return io_error("cannot write to " + directory);
  ::unlink(path.c_str());
  const Result<> copied = copy_standard_input(*output::descriptor_sink(file, path), bytes_max);
  const bool moved = copied.has_value() && ::lseek(file, 0, SEEK_SET) == 0 &&
                     ::dup2(file, STDIN_FILENO) == STDIN_FILENO;
  ::close(file);
  if (!copied.has_value()) return copied.error();
  if (!moved) return io_error("cannot read " + path);
  return {};
}

}  // namespace

Result<event::TimeZone> default_zone(const Session& session) {
  if (session.arguments.zone) return event::TimeZone::named(*session.arguments.zone);
  const config::Settings::Value* value = session.settings.find("ingest.default_timezone");
  if (value == nullptr) return event::TimeZone();
  Result<event::TimeZone> zone = event::TimeZone::named(value->text);
  if (!zone.has_value()) zone.error().message = value->origin + ": " + zone.error().message;
  return zone;
}

Result<input::Encoding> input_encoding(const Arguments& arguments) {
  Result<input::Encoding> encoding = input::Encoding::named(arguments.encoding.value_or("UTF-8"));
  if (!encoding) return std::move(encoding).error().in("--encoding");
  return encoding;
}

Mode choose_mode(const Session& session) {
  const Arguments& arguments = session.arguments;
  if (!arguments.files.empty()) return Mode::kFiles;
  if (arguments.server || arguments.profile) return Mode::kServer;
  if (arguments.lookup_directory) return Mode::kStandardInput;  // inputlookup needs no input.
  return session.streams.input == InputKind::kData ? Mode::kStandardInput : Mode::kServer;
}

bool PipeInput::reads_standard_input() const {
  return std::find(paths.begin(), paths.end(), "-") != paths.end();
}

bool PipeInput::is_small() const {
  return listing->size_bytes && *listing->size_bytes <= kSmallBytes;
}

Result<PipeInput> resolve_input(const Session& session, std::int64_t now_ns) {
  const Arguments& arguments = session.arguments;
  if (!arguments.files.empty() && (arguments.server || arguments.profile))
    return Error{ErrorCode::kInvalidArgument,
                 "--file cannot be combined with --server or --profile"};
  PipeInput input;
  input.unread = session.unread;
  switch (choose_mode(session)) {
    case Mode::kServer:
      break;
    case Mode::kStandardInput:
      input.paths = {"-"};
      break;
    case Mode::kFiles:
      input.paths = arguments.files;
      break;
  }
  if (std::count(input.paths.begin(), input.paths.end(), "-") > 1)
    return Error{ErrorCode::kInvalidArgument, "standard input can be read only once"};
  input.listing = std::make_shared<query::Listing>(TRY(query::list_places(input.paths)));
  input.encoding = TRY(input_encoding(arguments));
  input.parser = TRY(parser_options(session, now_ns));
  return input;
}

void report_skipped(const Session& session, const query::SkippedFiles& skipped) {
  if (skipped.unreadable() > 0)
    session.unread->add(skipped.text());
  else if (skipped.count() > 0)
    session.console.hint(skipped.text());
}

Result<> make_rereadable(const PipeInput& input, const std::string& directory,
                         std::uint64_t bytes_max) {
  for (const auto& [path, is_named] : input.listing->files) {
    if (path == "-") {
      if (!standard_input_is_rereadable()) TRY(spool_standard_input(directory, bytes_max));
    } else if (!s3::is_bucket_url(path) && !is_regular_file(path)) {
      return Error{ErrorCode::kIo, path + " can be read only once, but the query reads it again",
                   "pipe it into lynxdb, or put it into a file"};
    }
  }
  return {};
}

query::OpenSource open_pipe_input(PipeInput input) {
  return [input = std::move(input)](const std::vector<spl2::SourceName>& names,
                                    const query::ScanRequest& request,
                                    query::Execution& execution) -> Result<query::SourcePtr> {
    if (!wants_input(names, execution.hints)) return query::empty_source();
    std::function<void(std::string)> tell_unread;
    if (input.unread != nullptr) tell_unread = std::bind_front(&UnreadInput::add, input.unread);
    return query::open_lines({.paths = input.paths,
                              .parser = input.parser,
                              .listing = input.listing,
                              .files_read = input.files_read,
                              .encoding = input.encoding,
                              .tell_unread = std::move(tell_unread)},
                             request, execution);
  };
}

}  // namespace lynxdb::cli
