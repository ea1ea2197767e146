// lynxdb count: how many events there are, or pass a filter.
#include "cli/command.h"
#include "cli/query/index_flag.h"
#include "cli/query/run_query.h"

namespace lynxdb::cli {
namespace {

void declare_count_flags(FlagSet& flags, Arguments& arguments) {
  declare_input_flags(flags, arguments);
  flags.value("--source", "LABEL", arguments.source, "set _source on every event");
  declare_run_flags(flags, arguments);
  declare_index_flag(flags, arguments);
}

int run_count_command(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  if (words.size() > 1)
    return wrong_arguments(session, kCountCommand,
                           "a filter is one argument: put quotes around it");
  return run_filtered_query(session, words.empty() ? "" : words.front(), "| stats count");
}

}  // namespace

const Command kCountCommand = {"count",
                               "",
                               "[FILTER [FILE...]]",
                               "count matching events",
                               declare_count_flags,
                               run_count_command,
                               true,
                               1};

}  // namespace lynxdb::cli
