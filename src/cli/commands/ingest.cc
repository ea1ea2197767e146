// lynxdb ingest: lines of files or of standard input to a server, as they are.
#include "cli/command.h"
#include "cli/follow/follow_files.h"
#include "cli/ingest/send_files.h"

namespace lynxdb::cli {
namespace {

void declare_ingest_flags(FlagSet& flags, Arguments& arguments) {
  declare_send_flags(flags, arguments);
  flags.value("--sourcetype", "NAME", arguments.sourcetype,
              "input format (json, syslog, clf, raw) or a label for the events");
  flags.toggle("--lines", arguments.lines,
               "treat each line as one event; do not join stack traces");
  flags.toggle("--follow", arguments.follow,
               "keep sending as the files grow and rotate; quote globs to pick up new files");
  flags.list("--exclude", "GLOB", arguments.excluded_files, "with --follow: skip these files");
  flags.value("--state-dir", "DIR", arguments.state_directory,
              "with --follow: where to save positions (default ~/.local/state/lynxdb/follow)");
}

int run_ingest_command(const Session& session) {
  const Arguments& arguments = session.arguments;
  if (arguments.follow && arguments.positionals.empty())
    return wrong_arguments(session, kIngestCommand, "--follow needs files or globs");
  if (arguments.follow) return follow_files(session);
  if (arguments.state_directory || !arguments.excluded_files.empty())
    return wrong_arguments(session, kIngestCommand, "--state-dir and --exclude need --follow");
  const auto paths = paths_to_send(session);
  if (!paths.has_value()) return wrong_arguments(session, kIngestCommand, paths.error().message);
  return send_files(session, *paths, {});
}

}  // namespace

const Command kIngestCommand = {"ingest",
                                "i",
                                "[FILE...]",
                                "send log files or standard input to a server",
                                declare_ingest_flags,
                                run_ingest_command,
                                true};

}  // namespace lynxdb::cli
