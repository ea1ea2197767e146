// lynxdb last: the last query once more.

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/query/index_flag.h"
#include "cli/query/last_query.h"
#include "cli/query/run_query.h"

namespace lynxdb::cli {
namespace {

void declare_last_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--since,-s", "TIME", arguments.since,
              "use a different time range (15m, -1d or a date)");
  flags.value("--from", "TIME", arguments.from, "only events at or after this time");
  flags.value("--to", "TIME", arguments.to, "only events before this time");
  declare_run_flags(flags, arguments);
  declare_index_flag(flags, arguments);
}

int run_last_command(const Session& given) {
  if (!given.arguments.positionals.empty())
    return wrong_arguments(given, kLastCommand, "last takes no arguments");
  Result<LastQuery> last = remembered_query();
  if (!last.has_value()) return command_error(given, last.error());
  Session session = given;
  Arguments& arguments = session.arguments;
  // The query is that of a server or of files, whatever standard input is now.
  session.streams.input = InputKind::kNone;
  if (!arguments.server && !arguments.profile) {
    arguments.files = last->files;
    arguments.server = last->server;
    arguments.profile = last->profile;
    arguments.source = last->source;
    arguments.sourcetype = last->sourcetype;
    arguments.encoding = last->encoding;
    arguments.time_fields = last->time_fields;
    arguments.lines = last->lines;
  }
  if (!arguments.zone) arguments.zone = last->zone;
  if (!arguments.index) arguments.index = last->index;
  if (!arguments.dialect) arguments.dialect = last->dialect;
  if (!arguments.since && !arguments.from && !arguments.to) {
    arguments.since = last->since;
    arguments.from = last->from;
    arguments.to = last->to;
  }
  session.console.detail("query: " + last->text);
  return run_query(session, last->text);
}

}  // namespace

const Command kLastCommand = {"last",           "",  "", "rerun the last query", declare_last_flags,
                              run_last_command, true};

}  // namespace lynxdb::cli
