// lynxdb explain: the plan of a query, and with --analyze what running it did.
#include <unistd.h>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/query/explain_query.h"
#include "cli/query/index_flag.h"
#include "cli/query/pipe_input.h"
#include "cli/query/query_setup.h"
#include "cli/query/remote_query.h"
#include "cli/query/run_query.h"

namespace lynxdb::cli {
namespace {

void declare_explain_flags(FlagSet& flags, Arguments& arguments) {
  declare_input_flags(flags, arguments);
  flags.value("--source", "LABEL", arguments.source, "set _source on every event");
  flags.value("--timeout", "DURATION", arguments.timeout,
              "time limit; exit with code 5 when it is exceeded");
  flags.value("--max-memory", "SIZE", arguments.max_memory,
              "memory limit before spilling to disk (default 1gb)");
  declare_zone_flag(flags, arguments);
  declare_language_flags(flags, arguments);
  declare_index_flag(flags, arguments);
  flags.choice("--analyze", {"basic", "full", "trace"}, arguments.analyze,
               "also run the query and show statistics for each step");
}

int run_explain_command(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  if (words.size() != 1)
    return wrong_arguments(session, kExplainCommand, "explain takes one query, in quotes");
  if (words.front().find_first_not_of(" \t\r\n") == std::string::npos)
    return wrong_arguments(session, kExplainCommand, "the query is empty");
  const std::string scoped = TRY(or_usage_error(session, in_chosen_index(session, words.front())));
  if (choose_mode(session) == Mode::kServer)
    return explain_remote_query(
        session, scoped,
        session.arguments.analyze ? ExplainTo::kAnalysisOutput : ExplainTo::kOutput);
  const int explained = explain_query(session, words.front());
  if (explained != 0 || !session.arguments.analyze) return explained;
  const MakeWriter discard = into([](const event::EventBatch& /*batch*/) {});
  return run_query(session, words.front(), {.make = discard, .analysis_is_data = true});
}

}  // namespace

const Command kExplainCommand = {.name = "explain",
                                 .arguments = "QUERY [FILE...]",
                                 .summary = "show a query's execution plan",
                                 .declare_flags = declare_explain_flags,
                                 .run = run_explain_command,
                                 .words_before_files = 1};

}  // namespace lynxdb::cli
