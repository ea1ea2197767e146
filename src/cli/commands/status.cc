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
  const ServerReply outcome = TRY(get_from_server(session, "/api/v1/status"));
  const int printed = print_status(session, outcome.data);
  if (printed != kExitOk) return printed;
  return json_member(outcome.data, "health") == "\"unhealthy\"" ? kExitFailure : kExitOk;
}

}  // namespace

const Command kStatusCommand = {.name = "status",
                                .alias = "st",
                                .summary = "show a server's health and storage use",
                                .declare_flags = declare_status_flags,
                                .run = run_status_command};

}  // namespace lynxdb::cli
