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
  const auto [text, earlier] = TRY(or_command_error(given, remembered_query()));
  Session session = given;
  Arguments& arguments = session.arguments;
  // The query is that of a server or of files, whatever standard input is now.
  session.streams.input = InputKind::kNone;
  if (!arguments.server && !arguments.profile) {
    arguments.files = earlier.files;
    arguments.server = earlier.server;
    arguments.profile = earlier.profile;
    arguments.source = earlier.source;
    arguments.sourcetype = earlier.sourcetype;
    arguments.encoding = earlier.encoding;
    arguments.time_fields = earlier.time_fields;
    arguments.lines = earlier.lines;
  }
  if (!arguments.zone) arguments.zone = earlier.zone;
  if (!arguments.index) arguments.index = earlier.index;
  if (!arguments.dialect) arguments.dialect = earlier.dialect;
  if (!arguments.since && !arguments.from && !arguments.to) {
    arguments.since = earlier.since;
    arguments.from = earlier.from;
    arguments.to = earlier.to;
  }
  session.console.detail("query: " + text);
  return run_query(session, text);
}

}  // namespace

const Command kLastCommand = {.name = "last",
                              .summary = "rerun the last query",
                              .declare_flags = declare_last_flags,
                              .run = run_last_command};

}  // namespace lynxdb::cli
