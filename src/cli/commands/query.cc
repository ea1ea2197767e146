// lynxdb query: runs a query over files or standard input, or on a server.
#include <optional>
#include <string>

#include "cli/command.h"
#include "cli/query/index_flag.h"
#include "cli/query/last_query.h"
#include "cli/query/pipe_input.h"
#include "cli/query/run_query.h"
#include "cli/terminal/result_output.h"

namespace lynxdb::cli {
namespace {

void declare_query_command_flags(FlagSet& flags, Arguments& arguments) {
  declare_query_flags(flags, arguments);
  declare_index_flag(flags, arguments);
  flags.toggle("--exact", arguments.declare<ExportFlags>().exact,
               "export whole events from a server, so that import restores them unchanged");
}

// What a plan alone has no use for: the first of these flags that was given.
std::optional<std::string> idle_flag(const Arguments& arguments) {
  if (!arguments.explain) return std::nullopt;
  if (arguments.analyze) return "--analyze";
  if (arguments.output) return "--output";
  if (arguments.fail_on_empty) return "--fail-on-empty";
  return std::nullopt;
}

int run_query_command(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  if (words.empty()) return wrong_arguments(session, kQueryCommand, "no query given");
  if (words.size() > 1)
    return wrong_arguments(session, kQueryCommand,
                           "a query is one argument, but there are " +
                               std::to_string(words.size()) + ": put quotes around it");
  if (words.front().find_first_not_of(" \t\r\n") == std::string::npos)
    return wrong_arguments(session, kQueryCommand, "the query is empty");
  if (session.arguments.partial_results && choose_mode(session) != Mode::kServer)
    return wrong_arguments(session, kQueryCommand,
                           "--partial-results requires a server: --server URL");
  if (session.arguments.own<ExportFlags>().exact && choose_mode(session) != Mode::kServer)
    return wrong_arguments(session, kQueryCommand, "--exact requires a server: --server URL");
  if (const std::optional<std::string> flag = idle_flag(session.arguments))
    return wrong_arguments(session, kQueryCommand,
                           *flag + " does nothing with --explain, which does not run the query");
  if (choose_mode(session) != Mode::kStandardInput)
    remember_query(words.front(), session.arguments);
  return run_query(session, words.front(), {.allows_writes = true});
}

}  // namespace

const Command kQueryCommand = {.name = "query",
                               .alias = "q",
                               .arguments = "QUERY [FILE...]",
                               .summary = "query a server, files or standard input",
                               .declare_flags = declare_query_command_flags,
                               .run = run_query_command,
                               .words_before_files = 1};

}  // namespace lynxdb::cli
