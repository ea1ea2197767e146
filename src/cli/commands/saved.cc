// lynxdb saved, save and run: the searches that a server keeps under names.
#include <unistd.h>

#include <optional>
#include <span>
#include <utility>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/query/run_query.h"
#include "cli/remote/server_call.h"
#include "data/event/json_writer.h"
#include "data/event/time/time_expression.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::cli {
namespace {

using Operands = std::span<const std::string>;

struct SavedFlags {
  bool force = false;
  std::optional<std::string> schedule;
  std::vector<std::string> notify;
};

void declare_schedule_flags(FlagSet& flags, SavedFlags& own) {
  flags.value("--schedule", "CRON", own.schedule, "run it at these times, such as '0 8 * * MON'");
  flags.list("--notify", "RECEIVER", own.notify, "send each scheduled result to this receiver");
}

void write_schedule(const Arguments& arguments, const std::optional<std::string>& cron,
                    event::JsonWriter& out) {
  const auto& own = arguments.own<SavedFlags>();
  if (cron) out.member("schedule", *cron);
  if (arguments.zone) out.member("tz", *arguments.zone);
  if (!own.notify.empty()) out.name("notify").strings(own.notify);
}

std::string next_run_suffix(const std::string& search) {
  const std::string next = json_string_member(json_member(search, "runs").value_or("{}"), "next");
  return next.empty() ? "" : "; it runs next at " + next;
}

void declare_save_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--since,-s", "TIME", arguments.since,
              "time range of the search (15m, -1d or a date)");
  flags.value("--from", "TIME", arguments.from, "only events at or after this time");
  flags.value("--to", "TIME", arguments.to, "only events before this time");
  declare_dialect_flag(flags, arguments);
  declare_schedule_flags(flags, arguments.declare<SavedFlags>());
  flags.value("--tz", "ZONE", arguments.zone, "time zone of the schedule (default UTC)");
  declare_team_flag(flags, arguments);
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
}

void declare_run_saved_flags(FlagSet& flags, Arguments& arguments) {
  declare_query_flags(flags, arguments);
  declare_team_flag(flags, arguments);
}

void declare_saved_flags(FlagSet& flags, Arguments& arguments) {
  declare_run_saved_flags(flags, arguments);
  auto& own = arguments.declare<SavedFlags>();
  declare_schedule_flags(flags, own);
  flags.toggle("--force", own.force, "delete: do not ask for confirmation");
}

std::string search_path(const Session& session, const std::string& name,
                        const std::string& action = "") {
  return for_team(session, "/api/v1/queries/" + base::percent_encode(name) + action);
}

// What fits on a terminal.
std::string short_search(const std::string& search) {
  event::JsonObject out;
  for (const char* name : {"name", "q", "from", "to"})
    out.member(name, json_string_member(search, name));
  for (const char* name : {"team", "author", "shared", "schedule", "tz"})
    if (const auto value = json_member(search, name)) out.name(name).raw(*value);
  return out.finish();
}

// It goes below the table, whose columns would cut it.
std::string runs_text(const std::string& search) {
  const std::string runs = json_member(search, "runs").value_or("{}");
  std::string text;
  for (const std::string name : {"next", "last", "problem"})
    if (const std::string value = json_string_member(runs, name); !value.empty())
      text += "  " + name + ": " + value + "\n";
  const std::string title = json_string_member(search, "name") + team_suffix(search);
  return text.empty() ? "" : visible_text("\n" + title + "\n" + text, "\n");
}

int list(const Session& session) {
  const ServerReply found = TRY(get_from_server(session, "/api/v1/queries"));
  std::vector<std::string> rows = json_items(found.data, "queries");
  if (rows.empty()) session.console.hint("no saved searches: lynxdb save NAME QUERY");
  if (!session.streams.output_is_terminal || session.arguments.format)
    return print_rows(session, rows);
  std::string runs;
  for (std::string& row : rows) runs += runs_text(std::exchange(row, short_search(row)));
  const int code = print_rows(session, rows);
  return code == kExitOk ? print_text(session, runs) : code;
}

int create(const Session& session, const Command& command, Operands words) {
  const Arguments& arguments = session.arguments;
  if (words.size() != 2)
    return wrong_arguments(session, command, "give a name and a query, each in quotes");
  if (arguments.since && (arguments.from || arguments.to))
    return wrong_arguments(session, command, "--since cannot be combined with --from or --to");
  std::string from = arguments.since.value_or(arguments.from.value_or(""));
  // It stays relative: 15m is -15m.
  if (arguments.since && !event::try_time_expression(from, 0) && event::parse_since(from, 0))
    from.insert(0, "-");
  event::JsonObject out;
  out.member("name", words[0]).member("q", words[1]);
  if (arguments.dialect) out.member("dialect", *arguments.dialect);
  write_schedule(arguments, arguments.own<SavedFlags>().schedule, out);
  out.member("from", from).member("to", arguments.to.value_or(""));
  const ServerReply made = TRY(
      ask_server(session, "POST", for_team(session, "/api/v1/queries"), out.finish(), words[1]));
  session.console.note("saved '" + words[0] + "'" + team_suffix(made.data) +
                       next_run_suffix(made.data));
  return arguments.format ? print_object(session, made.data) : kExitOk;
}

bool is_confirmed(const Session& session, const std::string& name) {
  if (session.arguments.own<SavedFlags>().force || ::isatty(STDIN_FILENO) != 1) return true;
  return session.console.ask("Delete the saved search '" + name + "' for everybody?");
}

int remove(const Session& session, Operands words) {
  if (words.size() != 1) return wrong_arguments(session, kSavedCommand, "give one name");
  if (!is_confirmed(session, words[0])) return kExitFailure;
  TRY(ask_server(session, "DELETE", search_path(session, words[0])));
  session.console.note("deleted '" + words[0] + "'");
  return kExitOk;
}

int share(const Session& session, Operands words, bool is_shared) {
  if (words.size() != 1) return wrong_arguments(session, kSavedCommand, "give one name");
  TRY(ask_server(session, is_shared ? "POST" : "DELETE", search_path(session, words[0], "/share")));
  session.console.note("'" + words[0] + (is_shared ? "' is shared" : "' is not shared"));
  return kExitOk;
}

// An empty `cron` removes the schedule.
int set_schedule(const Session& session, const std::string& name, const std::string& cron) {
  const ServerReply found = TRY(get_from_server(session, search_path(session, name)));
  event::JsonObject out;
  for (const char* kept : {"q", "from", "to", "view", "dialect"})
    if (const auto value = json_member(found.data, kept)) out.name(kept).raw(*value);
  write_schedule(session.arguments, cron, out);
  const ServerReply saved =
      TRY(ask_server(session, "PUT", search_path(session, name), out.finish()));
  session.console.note((cron.empty() ? "unscheduled '" : "scheduled '") + name + "'" +
                       next_run_suffix(saved.data));
  return session.arguments.format ? print_object(session, saved.data) : kExitOk;
}

int trigger(const Session& session, const std::string& name) {
  TRY(ask_server(session, "POST", search_path(session, name, "/trigger")));
  session.console.note("started '" + name + "'; lynxdb saved shows how it ends");
  return kExitOk;
}

int run_saved(const Session& given, const Command& command, Operands words) {
  if (words.size() != 1) return wrong_arguments(given, command, "give one name");
  const ServerReply found = TRY(get_from_server(given, search_path(given, words[0])));
  Session session = given;
  Arguments& arguments = session.arguments;
  if (arguments.files.empty()) {
    session.streams.input = InputKind::kNone;
  } else {  // The server was asked for the text alone.
    arguments.server.reset();
    arguments.profile.reset();
  }
  if (std::string zone = json_string_member(found.data, "tz"); !zone.empty() && !arguments.zone)
    arguments.zone = std::move(zone);
  if (!arguments.since && !arguments.from && !arguments.to) {
    for (const auto& [name, time] : {std::pair("from", &arguments.from), {"to", &arguments.to}})
      if (std::string text = json_string_member(found.data, name); !text.empty())
        *time = std::move(text);
  }
  if (std::string dialect = json_string_member(found.data, "dialect");
      !dialect.empty() && !arguments.dialect)
    arguments.dialect = std::move(dialect);
  const std::string text = json_string_member(found.data, "q");
  session.console.detail("query: " + text);
  // A server decides for itself. On files, outputlookup would write with the user's own rights.
  const bool allows_writes =
      arguments.files.empty() || arguments.yes || json_member(found.data, "trusted") != "false";
  if (!allows_writes)
    session.console.detail("someone else saved this search, so it writes files only with --yes");
  return run_query(
      session, text,
      {.allows_writes = allows_writes, .saved_search_id = json_string_member(found.data, "id")});
}

int saved(const Session& session) {
  const Operands words = session.arguments.positionals;
  if (words.empty() || (words.size() == 1 && words[0] == "list")) return list(session);
  if (words[0] == "create") return create(session, kSavedCommand, words.subspan(1));
  if (words[0] == "delete") return remove(session, words.subspan(1));
  if (words[0] == "run") return run_saved(session, kSavedCommand, words.subspan(1));
  if (words[0] == "share" || words[0] == "unshare")
    return share(session, words.subspan(1), words[0] == "share");
  if (words[0] == "schedule" && words.size() == 3) return set_schedule(session, words[1], words[2]);
  if (words[0] == "unschedule" && words.size() == 2) return set_schedule(session, words[1], "");
  if (words[0] == "trigger" && words.size() == 2) return trigger(session, words[1]);
  return wrong_arguments(session, kSavedCommand,
                         "saved can list, create, delete, run, share, unshare, schedule NAME CRON, "
                         "unschedule NAME and trigger NAME");
}

int save(const Session& session) {
  return create(session, kSaveCommand, session.arguments.positionals);
}

int run_saved_command(const Session& session) {
  return run_saved(session, kRunCommand, session.arguments.positionals);
}

}  // namespace

const Command kSavedCommand = {
    .name = "saved",
    .arguments =
        "[create NAME QUERY|schedule NAME CRON|{delete,run,share,unshare,unschedule,trigger} NAME]",
    .summary = "list and manage saved searches",
    .declare_flags = declare_saved_flags,
    .run = saved};
const Command kSaveCommand = {.name = "save",
                              .arguments = "NAME QUERY",
                              .summary = "save a search on a server",
                              .declare_flags = declare_save_flags,
                              .run = save};
const Command kRunCommand = {.name = "run",
                             .arguments = "NAME",
                             .summary = "run a saved search",
                             .declare_flags = declare_run_saved_flags,
                             .run = run_saved_command};

}  // namespace lynxdb::cli
