// lynxdb pipelines: what the steps of ingest pipelines have done, and what they would do to a file.
#include <fmt/format.h>

#include <limits>
#include <utility>

#include "cli/command.h"
#include "cli/definitions/definition_files.h"
#include "cli/exit_code.h"
#include "cli/query/pipe_input.h"
#include "cli/query/query_setup.h"
#include "cli/remote/server_call.h"
#include "data/event/value.h"
#include "ingest/pipelines/lookup_scope.h"
#include "ingest/pipelines/preview.h"
#include "platform/base/json.h"
#include "query/engine/engine.h"
#include "services/catalog/kinds/pipeline.h"

namespace lynxdb::cli {
namespace {

struct PipelinesFlags {
  std::optional<std::string> host;
  std::optional<std::string> shown_rows;
  bool all = false;
};

int list_pipelines(const Session& session) {
  const ServerReply answer = TRY(get_from_server(session, "/api/v1/pipelines"));
  const auto steps = json_items(answer.data, "steps");
  const int code = print_rows(session, steps);
  if (steps.empty())
    session.console.hint("no pipelines are defined; add one with lynxdb apply FILE");
  for (const std::string& problem : json_items(answer.data, "problems"))
    session.console.print("warning: " + base::Json(problem).text());
  if (const auto nodes = json_member(answer.meta, "silent_nodes").value_or("[]"); nodes != "[]")
    session.console.print("warning: the counts are incomplete; no report from the nodes " + nodes);
  return code;
}

// Line breaks and terminal escapes in an event stay visible text.
std::string preview_line_text(const event::EventBatch& batch, std::size_t row) {
  return visible_text(pipelines::field_value(batch, event::kRaw, row).as_string(), "\t");
}

std::string preview_text(const pipelines::EventPreview& event, std::uint64_t number) {
  std::string text = fmt::format("event {}: {}\n", number, event.outcome());
  const std::vector<std::string_view> changed =
      event.is_dropped ? std::vector<std::string_view>() : event.changed_fields();
  const bool has_new_text = std::ranges::count(changed, event::kRaw) > 0;
  text += (has_new_text || event.is_dropped ? "- " : "  ") +
          preview_line_text(event.before, event.row) + "\n";
  if (has_new_text) text += "+ " + preview_line_text(event.after, event.row) + "\n";
  for (const std::string_view name : changed) {
    if (name == event::kRaw) continue;
    const std::string quoted = event::json_form(event::ValueView::string(name));
    for (const auto& [sign, batch] : {std::pair('-', &event.before), std::pair('+', &event.after)})
      if (const event::ValueView value = pipelines::field_value(*batch, name, event.row);
          !value.is_null())
        text += fmt::format("{}   {} = {}\n", sign, quoted.substr(1, quoted.size() - 2),
                            event::json_form(value));
  }
  return text + "\n";
}

// Prints events as the pipelines are done with them.
class PreviewPrinter {
 public:
  PreviewPrinter(const Session& session, bool is_json, std::uint64_t limit)
      : session_(session), is_json_(is_json), limit_(limit) {}

  void add(const pipelines::EventPreview& event) {
    ++events_;
    if (shown_ >= limit_ || (!is_json_ && !session_.arguments.own<PipelinesFlags>().all &&
                             event.outcome() == "unchanged"))
      return;
    ++shown_;
    if (!is_json_) {
      text_ += preview_text(event, events_);
      return;
    }
    event::JsonWriter out(text_);
    event.write(out);
    text_ += '\n';
  }
  bool flush() { return print_data(session_.console, std::exchange(text_, {})); }

  int finish(const pipelines::Program& program, const pipelines::Counts& counts) const {
    if (is_json_) return kExitOk;
    std::string steps;
    event::JsonWriter out(steps);
    pipelines::write_counts(program.specs(), counts, out);
    Session table = session_;
    table.arguments.format = "table";
    const int code = print_rows(table, json_elements(steps));
    if (shown_ == 0)
      session_.console.hint(events_ == 0
                                ? "the input has no events"
                                : "no event was changed; if `match` names a source or an index, "
                                  "set it with --source or --index");
    else if (shown_ == limit_)
      session_.console.hint("the counts are of all events; --limit 0 also shows them all");
    return code;
  }

 private:
  const Session& session_;
  const bool is_json_;
  const std::uint64_t limit_;
  std::uint64_t events_ = 0;
  std::uint64_t shown_ = 0;
  std::string text_;
};

Result<PreviewPrinter> preview_printer(const Session& session) {
  const std::string format = session.arguments.format.value_or("auto");
  const bool is_json = format == "json" || format == "ndjson";
  if (!is_json && format != "auto" && format != "table")
    return Error{ErrorCode::kInvalidArgument, "pipelines test cannot print " + format,
                 "use --format json"};
  const std::uint64_t limit = TRY(number_flag(session.arguments.own<PipelinesFlags>().shown_rows,
                                              "--limit", is_json ? 0 : 10, 0, UINT32_MAX));
  return PreviewPrinter(session, is_json,
                        limit == 0 ? std::numeric_limits<std::uint64_t>::max() : limit);
}

Result<int> test_pipelines_on_files(const Session& session, const DefinitionFiles& loaded) {
  std::vector<pipelines::Spec> specs;
  for (const catalog::Definition& definition : loaded.definitions)
    if (definition.kind->name == catalog::kPipelineKind.name)
      specs.push_back(TRY(catalog::read_pipeline(definition.text)));
  if (specs.empty())
    return Error{ErrorCode::kInvalidArgument, "the definitions have no pipeline",
                 "begin one with `pipeline: NAME`"};
  PreviewPrinter printer = TRY(preview_printer(session));
  const query::QueryOptions options = TRY(query_options(session));
  PipeInput input = TRY(resolve_input(session, options.now_ns));
  input.parser.index = session.arguments.index;
  input.parser.host = session.arguments.own<PipelinesFlags>().host;
  const config::Settings::Value* const zone = session.settings.find("ingest.default_timezone");
  const pipelines::ProgramPtr program = TRY(pipelines::Program::compile(
      std::move(specs), {.now_ns = options.now_ns,
                         .zone = input.parser.zone,
                         .zone_name = zone == nullptr ? "" : zone->text,
                         .fields_max = input.parser.fields_max,
                         .lookups = std::make_shared<pipelines::LookupScope>(options.tables)}));
  for (const std::string& problem : program->problems())
    session.console.print("warning: " + problem);
  const auto everything =
      std::make_shared<const spl2::Query>(std::get<spl2::Query>(spl2::parse("FROM main")));
  const auto running = TRY(query::start(everything, options, open_pipe_input(input)));
  pipelines::Counts counts;
  while (std::optional<event::EventBatch> batch = TRY(running->next())) {
    pipelines::preview(*program, *batch, counts, [&](const auto& event) { printer.add(event); });
    if (!printer.flush()) return kExitFailure;
  }
  return printer.finish(*program, counts);
}

int test_pipelines_command(Session session) {
  const std::vector<std::string> words = std::exchange(session.arguments.positionals, {});
  if (words.size() < 2)
    return wrong_arguments(session, kPipelinesCommand, "name the file that defines the pipelines");
  session.arguments.files.insert(session.arguments.files.end(), words.begin() + 2, words.end());
  if (session.arguments.files.empty() && session.streams.input != InputKind::kData)
    return wrong_arguments(session, kPipelinesCommand,
                           "name a log file to test on, or pipe one in");
  const std::optional<DefinitionFiles> loaded =
      load_definitions(session.console, std::span(words).subspan(1, 1));
  if (!loaded) return kExitUsage;
  const Result<int> code = test_pipelines_on_files(session, *loaded);
  return code ? *code : report_query_error(session.console, code.error(), "");
}

int run_pipelines(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  if (words.empty() || (words.size() == 1 && words.front() == "list"))
    return list_pipelines(session);
  if (words.front() == "test") return test_pipelines_command(session);
  return wrong_arguments(session, kPipelinesCommand, "unknown action '" + words.front() + "'");
}

void declare_pipelines_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<PipelinesFlags>();
  flags.value("--index", "NAME", arguments.index, "test: the index that the events are sent to");
  flags.value("--source", "NAME", arguments.source,
              "test: their source (default: the file's path)");
  flags.value("--sourcetype", "NAME", arguments.sourcetype, "test: their source type");
  flags.value("--encoding", "NAME", arguments.encoding, "test: encoding of the log files");
  flags.value("--host", "NAME", own.host, "test: their host");
  flags.value("--limit", "N", own.shown_rows,
              "test: events to show; 0 for all (default 10, or all as JSON)");
  flags.value("--lookup-dir", "DIR", arguments.lookup_directory,
              "test: where lookup tables are (default: here)");
  flags.value("--geoip", "FILE", arguments.geoip_file, "test: the database for iplocation");
  flags.toggle("--all", own.all, "test: also show unchanged events");
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
}

}  // namespace

const Command kPipelinesCommand = {
    .name = "pipelines",
    .arguments = "[test FILE [LOG...]]",
    .summary = "show what ingest pipelines have done, or test them on a log file",
    .declare_flags = declare_pipelines_flags,
    .run = run_pipelines};

}  // namespace lynxdb::cli
