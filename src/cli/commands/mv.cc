// lynxdb mv: create, inspect, change and drop a server's materialised views.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "cli/command.h"
#include "cli/definitions/change_plan.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/terminal/result_output.h"
#include "data/event/json_writer.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::cli {
namespace {

constexpr const char* kViewsPath = "/api/v1/views";

struct MvFlags {
  std::optional<std::string> retention;
  std::optional<std::string> max_groups;
  bool force = false;
};

void declare_mv_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<MvFlags>();
  flags.value("--retention", "DURATION", own.retention,
              "create: how long to keep the buckets; 0, the default, keeps them forever");
  flags.value("--max-groups", "N", own.max_groups,
              "create: the most groups in one bucket (default 10000)");
  flags.toggle("--dry-run", arguments.dry_run, "show the change without making it");
  flags.toggle("--force", own.force,
               "create: let a new query lose history; drop: do not ask, and also drop the views "
               "built on it");
  flags.toggle("--yes", arguments.yes, "do not ask for confirmation");
}

std::string mv_path(const Session& session) {
  return fmt::format("{}/{}", kViewsPath, base::percent_encode(session.arguments.positionals[1]));
}

std::string mv_list_row(const std::string& view) {
  event::JsonObject out;
  for (const char* name : {"name", "status", "version", "retention", "rows", "storage_bytes",
                           "lag_ms", "shared", "overflow_events", "query", "error"})
    out.name(name).raw(json_member(view, name).value_or("null"));
  return out.finish();
}

int mv_list(const Session& session) {
  const ServerReply outcome = TRY(get_from_server(session, kViewsPath));
  auto rows = json_items(outcome.data, "views");
  if (rows.empty()) session.console.hint("no views yet; add one with lynxdb mv create NAME QUERY");
  std::ranges::transform(rows, rows.begin(), mv_list_row);
  return print_rows(session, rows);
}

int mv_status(const Session& session) {
  const ServerReply outcome = TRY(get_from_server(session, mv_path(session)));
  const auto options = writer_options(session);
  if (!options || options->format != output::OutputFormat::kTable)
    return print_object(session, outcome.data);
  // As one row, it would have some 30 columns.
  return print_text(session, json_outline(outcome.data));
}

int mv_create(const Session& session) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<MvFlags>();
  event::JsonObject out;
  out.member("name", arguments.positionals[1]).member("q", arguments.positionals[2]);
  if (own.retention) out.member("retention", *own.retention);
  if (own.max_groups) {
    const std::optional<event::ValueView> number = event::parse_number(*own.max_groups);
    if (!number) return wrong_arguments(session, kMvCommand, "--max-groups must be a number");
    out.member("max_groups", *number);
  }
  return preview_and_commit(session, "POST", fmt::format("{}?force={}", kViewsPath, own.force),
                            out.finish());
}

int mv_drop(const Session& session) {
  Session confirmed = session;
  const auto& own = session.arguments.own<MvFlags>();
  if (own.force) confirmed.arguments.yes = true;
  return preview_and_commit(confirmed, "DELETE",
                            fmt::format("{}?force={}", mv_path(session), own.force));
}

int mv_switch(const Session& session) {
  const std::string& action = session.arguments.positionals[0];
  return preview_and_commit(
      session, "PATCH", mv_path(session),
      fmt::format(R"({{"{}":{}}})", action.ends_with("share") ? "shared" : "paused",
                  action == "share" || action == "pause"));
}

int mv_pending(const Session& session) {
  const ServerReply outcome =
      TRY(get_from_server(session, fmt::format("{}?pending=true", kViewsPath)));
  const auto rows = json_items(outcome.data, "views");
  return print_list(session, rows, "no history of a dropped or shrunk view is kept");
}

int mv_change_grace(const Session& session) {
  return preview_and_commit(session, "POST",
                            mv_path(session) + "/" + session.arguments.positionals[0]);
}

int mv_backfill(const Session& session) {
  const ServerReply outcome = TRY(ask_server(session, "POST", mv_path(session) + "/backfill"));
  session.console.note("to follow it, run: lynxdb mv status " + session.arguments.positionals[1]);
  return print_object(session, outcome.data);
}

struct MvAction {
  std::string_view word;
  std::size_t operands;
  int (*run)(const Session&);
};

constexpr MvAction kMvActions[] = {
    {"list", 0, mv_list},       {"create", 2, mv_create},       {"status", 1, mv_status},
    {"drop", 1, mv_drop},       {"pause", 1, mv_switch},        {"resume", 1, mv_switch},
    {"share", 1, mv_switch},    {"unshare", 1, mv_switch},      {"backfill", 1, mv_backfill},
    {"pending", 0, mv_pending}, {"undrop", 1, mv_change_grace}, {"skip-grace", 1, mv_change_grace}};

int run_mv_command(const Session& session) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<MvFlags>();
  const std::vector<std::string>& words = arguments.positionals;
  const std::string word = words.empty() ? "list" : words[0];
  const auto* const action = std::ranges::find(kMvActions, word, &MvAction::word);
  if (action == std::end(kMvActions))
    return wrong_arguments(session, kMvCommand, "unknown subcommand '" + word + "'");
  if (!words.empty() && (words.size() != action->operands + 1 || std::ranges::count(words, "") > 0))
    return wrong_arguments(session, kMvCommand, "wrong arguments for " + word);
  const bool creates = word == "create";
  for (const auto& [flag, is_given, applies] :
       {std::tuple("--retention", own.retention.has_value(), creates),
        std::tuple("--max-groups", own.max_groups.has_value(), creates),
        std::tuple("--force", own.force, creates || word == "drop"),
        std::tuple("--dry-run", arguments.dry_run, word != "backfill")})
    if (is_given && !applies)
      return wrong_arguments(session, kMvCommand, fmt::format("{} does not take {}", word, flag));
  return action->run(session);
}

}  // namespace

const Command kMvCommand = {
    .name = "mv",
    .arguments =
        "[list|pending | create NAME QUERY | "
        "status|drop|undrop|skip-grace|pause|resume|backfill|share|unshare NAME]",
    .summary = "create, list or change a server's materialised views",
    .declare_flags = declare_mv_flags,
    .run = run_mv_command};

}  // namespace lynxdb::cli
