// lynxdb ingest: lines of files or of standard input to a server, as they are.
#include <algorithm>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/follow/follow_files.h"
#include "cli/ingest/send_files.h"
#include "cli/query/pipe_input.h"
#include "cli/resume/resume_job.h"
#include "platform/s3/bucket_reader.h"

namespace lynxdb::cli {
namespace {

void declare_ingest_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<IngestFlags>();
  declare_send_flags(flags, arguments);
  flags.value("--sourcetype", "NAME", arguments.sourcetype,
              "input format (json, syslog, clf, raw) or a label for the events");
  flags.toggle("--lines", arguments.lines,
               "treat each line as one event; do not join stack traces");
  flags.toggle(
      "--follow", own.follow,
      "keep sending new lines of files (quote globs), or new objects of s3://BUCKET/PREFIX");
  flags.list("--exclude", "GLOB", own.excluded_files, "with --follow: skip these files");
  flags.value("--state-dir", "DIR", arguments.declare<ResumeFlags>().state_directory,
              "with --follow: where to save positions (default ~/.local/state/lynxdb/follow)");
  flags.value("--since", "TIME", arguments.since,
              "with --follow s3://: on the first run, skip older objects (2d or a date)");
  declare_unconfirmed_flag(flags, arguments);
}

int run_ingest_command(const Session& session) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<IngestFlags>();
  TRY(or_usage_error(session, input_encoding(arguments)));
  if (own.follow && arguments.positionals.empty())
    return wrong_arguments(session, kIngestCommand, "--follow needs files, globs or a bucket");
  const std::vector<std::string>& places = arguments.positionals;
  const bool follows_bucket = own.follow && std::ranges::any_of(places, s3::is_bucket_url);
  if (follows_bucket && (places.size() > 1 || places[0].find('*') != std::string::npos))
    return wrong_arguments(session, kIngestCommand,
                           "--follow takes one s3:// prefix, without * or other inputs");
  if (!follows_bucket && (arguments.since || arguments.own<ResumeFlags>().unconfirmed))
    return wrong_arguments(session, kIngestCommand,
                           "--since and --unconfirmed need --follow s3://...");
  if (own.follow) return follow_files(session);
  if (arguments.own<ResumeFlags>().state_directory || !own.excluded_files.empty())
    return wrong_arguments(session, kIngestCommand, "--state-dir and --exclude need --follow");
  const auto paths = paths_to_send(session);
  if (!paths.has_value()) return wrong_arguments(session, kIngestCommand, paths.error().message);
  return send_files(session, *paths, {});
}

}  // namespace

const Command kIngestCommand = {.name = "ingest",
                                .alias = "i",
                                .arguments = "[FILE...]",
                                .summary = "send log files or standard input to a server",
                                .declare_flags = declare_ingest_flags,
                                .run = run_ingest_command};

}  // namespace lynxdb::cli
