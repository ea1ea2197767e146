// lynxdb dashboards: lists dashboards, or prints one in the terminal.
#include <algorithm>

#include "cli/command.h"
#include "cli/dashboards/panel_runs.h"
#include "cli/dashboards/panel_text.h"
#include "cli/definitions/definition_files.h"
#include "cli/exit_code.h"
#include "cli/query/query_setup.h"
#include "cli/query/remote_range.h"
#include "cli/remote/server_call.h"
#include "data/event/json_writer.h"
#include "platform/base/percent_encoding.h"
#include "services/catalog/kinds/dashboard.h"
#include "services/dashboards/builtins.h"

namespace lynxdb::cli {
namespace {

int list_dashboards(const Session& session) {
  const ServerReply list = TRY(get_from_server(session, "/api/v1/dashboards"));
  std::vector<std::string> rows;
  for (const std::string& item : json_items(list.data, "dashboards")) {
    event::JsonWriter out(rows.emplace_back());
    out.begin_object().member("name", json_string_member(item, "name"));
    out.member("title", json_string_member(item, "title"));
    out.name("panels").raw(json_member(item, "panels").value_or("0"));
    const char* const origin = json_member(item, "from_apply") == "true" ? "apply" : "saved";
    out.member("origin", json_member(item, "builtin") == "true" ? "built-in" : origin);
    for (const char* name : {"team", "author"})
      if (const auto value = json_member(item, name)) out.name(name).raw(*value);
    out.member("description", json_string_member(item, "description")).end_object();
  }
  return print_list(session, rows,
                    "no dashboards yet; built-in ones appear once the server has events");
}

bool is_dashboard_file(const std::string& word) {
  return word.ends_with(".yaml") || word.ends_with(".yml") || word.ends_with(".json") ||
         word.find('/') != std::string::npos;
}

OrExit<std::string> dashboard_from_file(const Session& session, const std::string& path) {
  std::optional<DefinitionFiles> loaded = load_definitions(session.console, {&path, 1});
  if (!loaded) return std::unexpected(kExitUsage);
  std::erase_if(loaded->definitions,
                [](const auto& each) { return each.kind->name != catalog::kDashboardKind.name; });
  if (loaded->definitions.size() == 1) return loaded->definitions.front().text;
  session.console.error(path + (loaded->definitions.empty() ? " defines no dashboard"
                                                            : " defines several dashboards"),
                        "name a file with one `dashboard: NAME` document");
  return std::unexpected(kExitUsage);
}

// `input`: null when the events are on a server.
OrExit<std::string> find_dashboard(const Session& session, const std::string& name,
                                   const PipeInput* input) {
  if (is_dashboard_file(name)) return dashboard_from_file(session, name);
  if (const auto* builtin = dashboards::find_builtin(name);
      builtin != nullptr && input != nullptr) {
    const auto text = builtin->fitting_text([&](const std::string& probe) {
      return files_have_rows(session, *input, probe).value_or(false);
    });
    if (!text) session.console.hint("no event has the fields that this dashboard shows");
    return text.value_or(builtin->default_text());
  }
  const OrExit<ServerReply> found = get_from_server(
      session, for_team(session, "/api/v1/dashboards/" + base::percent_encode(name)));
  if (found) return json_string_member(found->data, "text");
  if (input != nullptr)
    session.console.hint(
        "without a server, name a YAML file, or errors, access-logs, kubernetes or ingest-volume");
  return std::unexpected(found.error());
}

// Every panel reads the input again.
Result<PipeInput> dashboard_input(const Session& session) {
  const query::QueryOptions options = TRY(query_options(session));
  PipeInput input = TRY(resolve_input(session, options.now_ns));
  TRY(make_rereadable(input, options.spill_directory, options.spill_bytes_max));
  return input;
}

std::string panel_json_line(const dashboards::Panel& panel, const std::string& result) {
  event::JsonObject out;
  out.member("title", panel.title);
  out.member("type", panel.type.empty() ? json_string_member(result, "panel_type") : panel.type);
  if (panel.is_text()) out.member("text", panel.text);
  for (const char* name : {"data", "error"})
    if (const auto member = json_member(result, name)) out.name(name).raw(*member);
  return out.finish() + "\n";
}

int print_dashboard(const Session& session, const dashboards::Dashboard& dashboard,
                    const PanelResults& results, bool as_json) {
  std::string text;
  if (!as_json)
    text = heading_text(session, dashboard.title) +
           (results.range.empty() ? "\n" : ", " + results.range + "\n");
  for (std::size_t i = 0; i < dashboard.panels.size(); ++i)
    text += as_json ? panel_json_line(dashboard.panels[i], results.lines[i])
                    : "\n" + panel_text(session, dashboard.panels[i], results.lines[i]);
  const auto has_failed = [](const auto& line) { return json_member(line, "error").has_value(); };
  return print_colored_data(session.console, text) &&
                 std::ranges::none_of(results.lines, has_failed)
             ? kExitOk
             : kExitFailure;
}

int show_dashboard(Session session) {
  Arguments& arguments = session.arguments;
  const std::string format = arguments.format.value_or("auto");
  if (format != "auto" && format != "table" && format != "json" && format != "ndjson")
    return usage_error(session, "a dashboard cannot be printed as " + format, "use --format json");
  arguments.files.insert(arguments.files.end(), arguments.positionals.begin() + 2,
                         arguments.positionals.end());
  std::optional<PipeInput> input;
  if (choose_mode(session) != Mode::kServer) {
    input = TRY(or_input_error(session, dashboard_input(session)));
    if (!files_have_rows(session, *input, "| head 1").value_or(true))
      session.console.hint("the input has no events; to show a server's events, pass --server");
  } else {
    TRY(or_usage_error(session, refuse_input_flags(session)));
  }
  const std::string text =
      TRY(find_dashboard(session, arguments.positionals[1], input ? &*input : nullptr));
  const dashboards::Dashboard dashboard =
      TRY(or_usage_error(session, catalog::read_dashboard(text)));
  const PanelParameters parameters =
      TRY(or_usage_error(session, panel_parameters(arguments, dashboard)));
  const PanelResults results = input ? run_panels_on_files(session, *input, dashboard, parameters)
                                     : run_panels_on_server(session, dashboard, parameters);
  if (results.exit_code != kExitOk) return results.exit_code;
  return print_dashboard(session, dashboard, results, format.ends_with("json"));
}

int run_dashboards(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  if (words.empty() || (words.size() == 1 && words[0] == "list")) return list_dashboards(session);
  if (words[0] == "show" && words.size() > 1) return show_dashboard(session);
  return wrong_arguments(session, kDashboardsCommand,
                         words[0] == "show" ? "show needs the name or the file of a dashboard"
                                            : "expected list or show");
}

void declare_dashboards_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<DashboardsFlags>();
  flags.list("--filter", "FIELD=VALUE", own.filters,
             "show only events with this value; repeatable");
  flags.list("--var", "NAME=VALUE", own.variables, "set a dashboard variable; repeatable");
  declare_team_flag(flags, arguments);
  declare_repeated_query_flags(flags, arguments);
  flags.toggle("--no-cache", arguments.no_cache, "do not use the server's result cache");
}

}  // namespace

const Command kDashboardsCommand = {
    .name = "dashboards",
    .alias = "dash",
    .arguments = "[list | show NAME|FILE.yaml [LOG...]]",
    .summary = "list dashboards, or print one from a server or from log files",
    .declare_flags = declare_dashboards_flags,
    .run = run_dashboards};

}  // namespace lynxdb::cli
