// lynxdb import: structured files to a server, as events of JSON.
#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <string_view>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/import/document_lines.h"
#include "cli/import/import_flags.h"
#include "cli/import/import_history.h"
#include "cli/import/import_plan.h"
#include "cli/import/transformed_lines.h"
#include "cli/ingest/line_batches.h"
#include "cli/ingest/send_files.h"
#include "cli/query/pipe_input.h"
#include "cli/remote/server_failure.h"
#include "cli/terminal/result_output.h"
#include "data/input/exact_format.h"
#include "platform/base/clock.h"
#include "platform/base/suggest.h"
#include "platform/base/text.h"
#include "platform/config/values.h"
#include "query/files/members.h"
#include "query/files/shaped_stream.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {
namespace {

using Stream = std::unique_ptr<query::ByteStream>;

constexpr std::array<std::string_view, 4> kFormats = {"auto", "ndjson", "csv", "esbulk"};

void declare_import_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<ImportFlags>();
  declare_send_flags(flags, arguments);
  flags.value("--delimiter", "CHAR", own.delimiter, "CSV delimiter (default: detected)");
  flags.value("--transform", "SPL2", own.transform,
              "apply these commands to each event before sending: 'eval x=1 | fields - y'");
  flags.value("--tz", "ZONE", arguments.zone,
              "with --transform: zone for zoneless timestamps (default: ingest.default_timezone)");
  flags.toggle("--exact", own.exact,
               "require the output of export or query --exact, which is otherwise detected");
  flags.toggle("--dry-run", arguments.dry_run, "preview and count the events without sending them");
  declare_history_flags(flags, arguments);
}

bool has_extension(std::string_view name, std::initializer_list<std::string_view> extensions) {
  std::string path = base::lower_case(name);
  for (const std::string_view packed : {".gz", ".zst"})
    if (path.ends_with(packed)) path.resize(path.size() - packed.size());
  return std::ranges::any_of(extensions,
                             [&](std::string_view extension) { return path.ends_with(extension); });
}

bool is_json(std::string_view start) {
  start = base::trim_start(start, base::kBlanksAndNewlines);
  return start.starts_with('{') || start.starts_with('[');
}

// Of a file whose format nobody named: by its name, else by how it begins.
std::string_view format_of(const Session& session, const std::string& path,
                           std::string_view start) {
  if (has_extension(path, {".csv", ".tsv"})) return "csv";
  start = base::trim_start(start, base::kBlanksAndNewlines);
  if (DocumentLines::are_in(start.substr(0, start.find('\n')))) return "esbulk";
  return session.arguments.own<ImportFlags>().delimiter && !is_json(start) ? "csv" : "auto";
}

Result<std::optional<char>> delimiter(const Session& session) {
  const auto& own = session.arguments.own<ImportFlags>();
  if (!own.delimiter) return std::optional<char>();
  const std::string& text = *own.delimiter;
  if (text == "\\t" || text == "tab") return std::optional('\t');
  if (text.size() == 1 && text != "\"" && text != "\n") return std::optional(text.front());
  return Error{ErrorCode::kInvalidArgument,
               "--delimiter must be one character, not '" + text + "'"};
}

Result<std::string_view> wanted_format(const Session& session) {
  const std::string name = session.arguments.format.value_or("auto");
  const auto known = std::ranges::find(kFormats, name);
  if (known != kFormats.end()) return *known;
  Error error{ErrorCode::kInvalidArgument, "unsupported import format '" + name + "'",
              "use auto, ndjson, csv or esbulk"};
  if (const auto nearest = base::suggest(name, kFormats))
    error.suggestion = "did you mean " + *nearest + "?";
  return error;
}

// Before anything is read.
Result<> check_flags(const Session& session) {
  TRY(wanted_format(session));
  TRY(delimiter(session));
  TRY(input_encoding(session.arguments));
  const auto& own = session.arguments.own<ImportFlags>();
  if (own.transform) {
    const ImportTransform transform = TRY(read_transform(*own.transform, 0, false));
    for (const std::string& hint : transform.hints) session.console.hint(hint);
    TRY(default_zone(session));
  } else if (session.arguments.zone) {
    return Error{ErrorCode::kInvalidArgument, "--tz needs --transform",
                 "without it the server reads the times, in its ingest.default_timezone"};
  }
  return {};
}

Result<event::ParserOptions> transform_options(const Session& session, std::int64_t now_ns,
                                               bool is_text) {
  event::ParserOptions options;
  options.zone = TRY(default_zone(session));
  options.format = is_text ? event::Format::kAuto : event::Format::kJson;
  options.receipt_ns = now_ns;
  options.line_bytes_max = kRecordBytesMax;
  options.joins_lines = !session.arguments.lines;
  for (const std::string& names : session.arguments.time_fields)
    std::ranges::move(config::split_list(names), std::back_inserter(options.time_fields));
  return options;
}

Result<ConvertedInput> convert(const Session& session, const Conversion& conversion, Stream input) {
  const auto& [path, now_ns, refuse, written_ns] = conversion;
  std::string_view format = TRY(wanted_format(session));
  query::ShapeOptions options{
      .kinds = format == "ndjson" ? input::Kinds::kJson : input::Kinds::kAll,
      .name = path,
      // Who imports a file has records, unless it is called a log.
      .expects_table = !has_extension(path, {".log"}),
      .tell = [&console = session.console](const std::string& what) { console.hint(what); },
      .encoding = TRY(input_encoding(session.arguments))};
  query::Beginning beginning = TRY(query::read_beginning(*input, options));
  const auto& own = session.arguments.own<ImportFlags>();
  if (own.exact || input::is_exact_export(beginning.text)) {
    const Arguments& arguments = session.arguments;
    if (own.transform || own.delimiter || !arguments.time_fields.empty() ||
        (format != "auto" && format != "ndjson"))
      return Error{
          ErrorCode::kInvalidArgument,
          "--transform, --time-field, --delimiter and --format do not apply to an exact export",
          "change the events in the query that exports them"};
    beginning.shape.kind = input::Kind::kLines;
    return ConvertedInput{
        .lines = query::convert_lines(std::move(beginning), std::move(input), std::move(options)),
        .has_sources = true,
        .is_exact = true};
  }
  if (format == "auto") format = format_of(session, path, beginning.text);
  if (format == "csv") {
    beginning.shape = input::table_shape(beginning.text, TRY(delimiter(session)), options.encoding);
    options.is_strict = true;
  } else if (format == "esbulk") {
    beginning.shape.kind = input::Kind::kLines;
  }
  // Docker's lines are JSON, but hold text, whose events may have several lines. Lines that
  // begin with `[` and are no array are a log: `[2026-01-15 10:00:00] ...`.
  const bool is_text =
      format == "auto" && beginning.shape.kind == input::Kind::kLines &&
      (beginning.shape.has_pieces ||
       (!base::trim_start(beginning.text, base::kBlanksAndNewlines).starts_with('{') &&
        !has_extension(path, {".json", ".ndjson", ".jsonl"})));
  input = query::convert_lines(std::move(beginning), std::move(input), std::move(options));
  if (format == "esbulk")
    input = std::make_unique<DocumentLines>(std::move(input), source_label(session, path), refuse);
  if (own.transform) {
    auto transform = TRY(read_transform(*own.transform, now_ns, is_text));
    input = std::make_unique<TransformedLines>(
        std::move(input), std::move(transform), TRY(transform_options(session, now_ns, is_text)),
        written_ns, [&session](const std::string& hint) { session.console.hint(hint); });
  }
  return ConvertedInput{
      .lines = std::move(input), .has_sources = format == "esbulk", .is_text = is_text};
}

Result<> show(const Session& session, query::Member& file) {
  constexpr std::uint64_t kShownMax = 5;
  const std::string& path = file.name;
  const auto refuse = [&](std::uint64_t line, const std::string& why) {
    session.console.error(path + ":" + std::to_string(line) + ": " + why);
    session.unread->add(path + " has lines that cannot be imported");
  };
  const ConvertedInput input = TRY(convert(
      session, {path, base::real_clock().wall_ns(), refuse, file.written_ns}, file.take_bytes()));
  const bool is_log = input.is_text && !session.arguments.own<ImportFlags>().transform;
  LineBatches batches(*input.lines, -1,
                      {.reads_arrays = !is_log, .joins_lines = !session.arguments.lines});
  std::uint64_t events = 0;
  std::uint64_t lines_shown = 0;
  std::string shown;
  while (const std::optional<LineBatch> batch = TRY(batches.next())) {
    std::string_view lines = batch->body;
    for (; lines_shown < kShownMax && !lines.empty(); ++lines_shown) {
      const std::size_t end = lines.find('\n') + 1;
      shown += lines.substr(0, end);
      lines.remove_prefix(end);
    }
    events += batch->events.empty() ? batch->lines() : batch->events.size();
  }
  (void)print_data(session.console, shown);
  session.console.note(path + ": " + output::counted(events, "event") + ", nothing was sent");
  return {};
}

Result<> show_all(const Session& session, const std::vector<std::string>& places) {
  const query::Cancellation never;
  const auto members =
      query::Members::of(std::make_shared<query::Listing>(TRY(query::list_places(places))), never);
  while (std::optional<query::Member> member = TRY(members->next())) TRY(show(session, *member));
  report_skipped(session, members->skipped());
  return {};
}

int run_import_command(const Session& given) {
  if (asks_for_history(given.arguments)) return import_history(given);
  const auto paths = paths_to_send(given);
  if (!paths.has_value()) return wrong_arguments(given, kImportCommand, paths.error().message);
  Session session = given;
  session.arguments.sourcetype = "json";
  TRY(or_usage_error(session, check_flags(session)));
  if (!session.arguments.dry_run)
    return send_files(session, *paths, [&session](const Conversion& conversion, Stream input) {
      return convert(session, conversion, std::move(input));
    });
  TRY(or_failure(session, show_all(session, *paths)));
  return kExitOk;
}

}  // namespace

const Command kImportCommand = {
    .name = "import",
    .arguments = "[FILE... | URL]",
    .summary = "import CSV, NDJSON, or history from Loki or Elasticsearch",
    .declare_flags = declare_import_flags,
    .run = run_import_command};

}  // namespace lynxdb::cli
