// lynxdb indexes: list a server's indexes, limit them and drop them.

#include <sstream>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "data/event/json_writer.h"
#include "platform/base/json.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::cli {
namespace {

struct IndexesFlags {
  std::optional<std::string> retention;
  std::optional<std::string> max_size;
  std::optional<std::string> index_group_by;
  std::optional<std::string> ingest_rate;
  std::optional<std::string> daily_bytes;
  std::optional<std::string> over_limit;
  bool immutable = false;
  bool is_mutable = false;
  bool now = false;
};

void declare_indexes_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<IndexesFlags>();
  flags.value("--retention", "DURATION", own.retention,
              "set: how long to keep events (30d, 6mon, 1y), 0 for forever, or default");
  flags.value("--max-size", "SIZE", own.max_size,
              "set: delete the oldest events beyond this size, 0 for unlimited, or default");
  flags.toggle("--immutable", own.immutable, "set: keep events until the retention ends");
  flags.toggle("--mutable", own.is_mutable, "set: undo --immutable, once the index is empty");
  flags.value("--group-by", "FIELDS", own.index_group_by,
              "set: store events together by these fields (a,b), or auto, none or default");
  flags.value("--ingest-rate", "SIZE", own.ingest_rate,
              "set: bytes accepted per second, 0 for unlimited, or default");
  flags.value("--daily-bytes", "SIZE", own.daily_bytes,
              "set: bytes accepted per day, 0 for unlimited, or default");
  flags.value("--over-limit", "ACTION", own.over_limit,
              "set: refuse or drop the events beyond these two, or default");
  flags.toggle("--now", own.now, "set, unset, drop: skip the grace period");
  flags.toggle("--dry-run", arguments.dry_run, "show what would be deleted, and change nothing");
  flags.toggle("--yes", arguments.yes, "do not ask for confirmation");
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
}

void print_index_warnings(const Session& session, std::string_view object) {
  for (const std::string& warning : json_items(object, "warnings"))
    session.console.hint(base::Json(warning).text());
}

int list_indexes(const Session& session) {
  const ServerReply outcome = TRY(get_from_server(session, "/api/v1/indexes"));
  const auto rows = json_items(outcome.data, "indexes");
  return print_list(session, rows, "the server holds no events yet");
}

int list_pending_deletions(const Session& session) {
  const ServerReply outcome = TRY(get_from_server(session, "/api/v1/status"));
  const std::string status = json_member(outcome.data, "retention").value_or("{}");
  const auto rows = json_items(status, "pending");
  print_index_warnings(session, status);
  return print_list(session, rows, "no stored events are waiting for a grace period to end");
}

std::string index_events_text(const std::string& row) {
  const std::string events = json_member(row, "events").value_or("0");
  return "  " + json_string_member(row, "index") + ": " +
         (json_member(row, "exact") == "true" ? "" : "up to ") + events +
         (events == "1" ? " event" : " events") + " from " +
         json_string_member(row, "first_event") + " to " + json_string_member(row, "last_event");
}

std::string index_outcome_text(const std::string& outcome, bool is_immediate) {
  std::string text;
  const auto restored = json_items(outcome, "restored");
  if (!restored.empty())
    text += json_member(outcome, "dry_run") == "true" ? "To be restored:\n" : "Restored:\n";
  for (const std::string& row : restored) text += index_events_text(row) + "\n";
  if (json_member(outcome, "destructive") != "true")
    return text.empty() ? "No events are deleted by this.\n" : text;
  const std::string when =
      is_immediate ? "now, without undo" : "at " + json_string_member(outcome, "effective_at");
  const auto deletions = json_items(outcome, "deletions");
  if (deletions.empty() && !restored.empty()) return text;
  if (deletions.empty())
    return "The lower limit takes effect " + when + ". So far it adds no pending deletions.\n";
  text += "To be deleted " + when + ":\n";
  for (const std::string& row : deletions)
    text += index_events_text(row) + " (" + json_string_member(row, "reason") + ")\n";
  return text;
}

struct IndexCall {
  std::string_view method;
  std::string path;
  std::string body{};
  std::string undo{};  // Empty: it has no grace period.
};

int change_indexes(const Session& session, const IndexCall& call) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<IndexesFlags>();
  const bool is_immediate = own.now || call.undo.empty();
  const auto ask = [&](bool is_dry_run) {
    const std::string path = call.path + (is_dry_run ? "?dry_run=true" : "?dry_run=false") +
                             (own.now && !call.undo.empty() ? "&now=true" : "");
    return ask_server(session, call.method, path, call.body);
  };
  if (!arguments.dry_run && !arguments.yes) {
    const ServerReply preview = TRY(ask(true));
    const auto lists = [&](std::string_view name) {
      return !json_items(preview.data, name).empty();
    };
    if (lists("deletions") || json_member(preview.data, "irreversible") == "true" ||
        (lists("warnings") && json_member(preview.data, "destructive") == "true")) {
      print_index_warnings(session, preview.data);
      session.console.prompt(index_outcome_text(preview.data, is_immediate));
      if (!session.console.confirm("Continue?")) return kExitFailure;
    }
  }
  const ServerReply outcome = TRY(ask(arguments.dry_run));
  print_index_warnings(session, outcome.data);
  if (arguments.format) return print_object(session, outcome.data);
  std::string text =
      (arguments.dry_run ? "Dry run. " : "Done. ") + index_outcome_text(outcome.data, is_immediate);
  if (!arguments.dry_run && !is_immediate && json_member(outcome.data, "destructive") == "true")
    text += "To undo this before then, " + call.undo + "\n";
  return print_text(session, text);
}

constexpr std::string_view kDefaultIndexSettings =
    R"({"retention":"default","max_size":"default","group_by":"default","immutable":"default",)"
    R"("ingest_rate":"default","daily_bytes":"default","over_limit":"default"})";

std::string index_settings_json(const Arguments& arguments) {
  const auto& own = arguments.own<IndexesFlags>();
  const std::optional<std::string>& group_by = own.index_group_by;
  event::JsonObject out;
  if (own.retention) out.member("retention", *own.retention);
  if (own.max_size) out.member("max_size", *own.max_size);
  if (own.immutable || own.is_mutable) out.member("immutable", own.immutable);
  if (own.ingest_rate) out.member("ingest_rate", *own.ingest_rate);
  if (own.daily_bytes) out.member("daily_bytes", *own.daily_bytes);
  if (own.over_limit) out.member("over_limit", *own.over_limit);
  if (group_by && group_by->find(',') == std::string::npos) {
    out.member("group_by", *group_by);
  } else if (group_by) {
    out.name("group_by").begin_array();
    std::istringstream fields(*group_by);
    for (std::string field; std::getline(fields >> std::ws, field, ',');) out.string(field);
    out.end_array();
  }
  return out.finish();
}

int run_indexes_command(const Session& session) {
  const Arguments& arguments = session.arguments;
  const std::vector<std::string>& words = arguments.positionals;
  const auto wrong = [&](const std::string& message) {
    return wrong_arguments(session, kIndexesCommand, message);
  };
  const std::string verb = words.empty() ? "list" : words[0];
  if ((verb == "set") != (index_settings_json(arguments) != "{}"))
    return wrong(verb == "set" ? "set needs --retention, --max-size, --immutable or another setting"
                               : "--retention and the other settings only work with set");
  if (const auto& own = arguments.own<IndexesFlags>(); own.immutable && own.is_mutable)
    return wrong("give either --immutable or --mutable");
  if (verb == "list" || verb == "pending") {
    if (words.size() > 1) return wrong(verb + " takes no arguments");
    return verb == "list" ? list_indexes(session) : list_pending_deletions(session);
  }
  if (verb == "skip-grace" && words.size() == 1)
    return change_indexes(session, {"POST", "/api/v1/retention/skip-grace"});

  const std::string name = words.size() == 2 ? words[1] : "";
  IndexCall call{.method = "PUT", .path = "/api/v1/indexes/" + base::percent_encode(name)};
  if (verb == "set" || verb == "unset") {
    call.body = verb == "set" ? index_settings_json(arguments) : std::string(kDefaultIndexSettings);
    call.undo = "restore the previous setting.";
  } else if (verb == "drop") {
    call.method = "DELETE";
    call.undo = "run: lynxdb indexes undrop '" + name + "'";
  } else if (verb == "undrop" || verb == "skip-grace") {
    call.method = "POST";
    call.path += "/" + verb;
  } else {
    return wrong("unknown subcommand '" + verb + "'");
  }
  if (name.empty()) return wrong(verb + " needs one index name or quoted pattern, such as 'web-*'");
  return change_indexes(session, call);
}

}  // namespace

const Command kIndexesCommand = {
    .name = "indexes",
    .arguments = "[set|unset|drop|undrop NAME | pending | skip-grace [NAME]]",
    .summary = "list, limit or drop a server's indexes",
    .declare_flags = declare_indexes_flags,
    .run = run_indexes_command};

}  // namespace lynxdb::cli
