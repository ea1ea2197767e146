// lynxdb delete and lynxdb deletes: erase the events that match a filter, and follow or undo that.
#include <string>
#include <vector>

#include "cli/command.h"
#include "cli/deletes/delete_output.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/status/readable.h"
#include "data/event/json_writer.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::cli {
namespace {

constexpr const char* kDeletesRoute = "/api/v1/deletes";

void declare_delete_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<DeleteFlags>();
  flags.value("--index", "NAME", arguments.index, "the index to delete from (required)");
  flags.value("--from", "TIME", arguments.from, "only events at or after this time");
  flags.value("--to", "TIME", arguments.to, "only events before this time");
  flags.value("--tz", "ZONE", arguments.zone, "time zone of the filter and the times");
  flags.value("--dialect", "NAME", arguments.dialect, "splunk: read the filter as Splunk does");
  flags.toggle("--dry-run", arguments.dry_run, "show what would be deleted, and change nothing");
  flags.toggle("--yes", arguments.yes, "do not ask for confirmation");
  flags.toggle("--now", own.now, "erase at once, without the hour to undo");
  flags.toggle("--wait", own.wait_for_erasure, "show progress until the events are erased");
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 10m)");
}

void declare_deletes_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<DeleteFlags>();
  flags.toggle("--undo", own.undo, "make the events visible again");
  flags.toggle("--now", own.now, "erase at once, without the rest of the hour to undo");
  flags.toggle("--yes", arguments.yes, "do not ask for confirmation");
  flags.toggle("--wait", own.wait_for_erasure, "show progress until the events are erased");
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
}

OrExit<ServerReply> post_delete(const Session& session, bool is_dry_run) {
  const Arguments& arguments = session.arguments;
  const std::string& filter = arguments.positionals.front();
  event::JsonObject out;
  out.member("index", *arguments.index).member("filter", filter);
  if (arguments.from) out.member("from", *arguments.from);
  if (arguments.to) out.member("to", *arguments.to);
  if (arguments.zone) out.member("tz", *arguments.zone);
  if (arguments.dialect) out.member("dialect", *arguments.dialect);
  out.member("now", arguments.own<DeleteFlags>().now).member("dry_run", is_dry_run);
  return ask_server(session, "POST", kDeletesRoute, out.finish(), filter);
}

int run_delete(const Session& given) {
  if (given.arguments.positionals.size() != 1)
    return wrong_arguments(given, kDeleteCommand, "give one quoted filter, such as 'user_id=42'");
  if (!given.arguments.index) return wrong_arguments(given, kDeleteCommand, "--index is required");
  Session session = given;
  Arguments& arguments = session.arguments;
  if (!arguments.timeout) arguments.timeout = "10m";  // The answer waits for the count.
  if (arguments.dry_run || !arguments.yes) {
    const ServerReply preview = TRY(post_delete(session, /*is_dry_run=*/true));
    for (const status::Json& hint : status::Json(preview.data)["hints"].items())
      session.console.hint(status::printable(hint));
    const std::string text = delete_preview_text(preview.data);
    if (arguments.dry_run && arguments.format) return print_object(session, preview.data);
    if (arguments.dry_run) return print_text(session, "Dry run. " + text);
    session.console.prompt(text);
    if (!session.console.confirm(arguments.own<DeleteFlags>().now
                                     ? "Erase these events now, without undo?"
                                     : "Delete these events?"))
      return kExitFailure;
    // A relative range has moved while the question was open.
    if (arguments.from) arguments.from = json_string_member(preview.data, "from");
    if (arguments.to) arguments.to = json_string_member(preview.data, "to");
  }
  return show_delete(session, TRY(post_delete(session, /*is_dry_run=*/false)));
}

int list_deletes(const Session& session) {
  const ServerReply outcome = TRY(get_from_server(session, kDeletesRoute));
  std::vector<std::string> rows = json_items(outcome.data, "deletes");
  if (rows.empty()) session.console.hint("no events have been deleted");
  if (session.arguments.format) return print_rows(session, rows);
  for (std::string& row : rows) {
    event::JsonObject out;
    for (const char* name : {"id", "index", "status", "requested_at", "requested_by",
                             "matched_events", "uncounted", "erased_events", "waiting_for"})
      if (const auto value = json_member(row, name); value && *value != "[]")
        out.name(name).raw(*value);
    row = out.finish();
  }
  return print_rows(session, rows);
}

int run_deletes(const Session& session) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<DeleteFlags>();
  const bool needs_id = own.undo || own.now || own.wait_for_erasure;
  if (arguments.positionals.empty() && !needs_id) return list_deletes(session);
  if (arguments.positionals.size() != 1 || arguments.positionals.front().empty())
    return wrong_arguments(session, kDeletesCommand, "give the id of one delete");
  if (own.undo && own.now)
    return wrong_arguments(session, kDeletesCommand, "--undo and --now cannot be combined");
  const std::string path =
      std::string(kDeletesRoute) + "/" + base::percent_encode(arguments.positionals.front());
  if (own.undo) return show_delete(session, TRY(ask_server(session, "POST", path + "/undo")));
  if (!own.now) return show_delete(session, TRY(get_from_server(session, path)));
  if (!arguments.yes) {
    const ServerReply entry = TRY(get_from_server(session, path));
    session.console.prompt(delete_status_text(entry.data));
    if (!session.console.confirm("Erase these events now, without undo?")) return kExitFailure;
  }
  return show_delete(session, TRY(ask_server(session, "POST", path + "/erase")));
}

}  // namespace

const Command kDeleteCommand = {.name = "delete",
                                .arguments = "FILTER --index NAME",
                                .summary = "hide the events that match a filter, then erase them",
                                .declare_flags = declare_delete_flags,
                                .run = run_delete};

const Command kDeletesCommand = {.name = "deletes",
                                 .arguments = "[ID]",
                                 .summary = "list, follow or undo deletes",
                                 .declare_flags = declare_deletes_flags,
                                 .run = run_deletes};

}  // namespace lynxdb::cli
