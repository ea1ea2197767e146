// lynxdb status: how a server is.
#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/status/overview.h"

namespace lynxdb::cli {
namespace {

void declare_status_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
  flags.toggle("--all", arguments.declare<OverviewFlags>().all,
               "on a terminal, show every field instead of the summary");
}

int run_status_command(const Session& session) {
  if (!session.arguments.positionals.empty())
    return wrong_arguments(session, kStatusCommand, "status takes no arguments");
  const CallOutcome outcome = get_from_server(session, "/api/v1/status");
  if (!outcome.data) return outcome.exit_code;
  const int printed = print_status(session, *outcome.data);
  if (printed != kExitOk) return printed;
  return json_member(*outcome.data, "health") == "\"unhealthy\"" ? kExitFailure : kExitOk;
}

}  // namespace

const Command kStatusCommand = {
    "status",           "st", "", "show a server's health and storage use", declare_status_flags,
    run_status_command, true};

}  // namespace lynxdb::cli
