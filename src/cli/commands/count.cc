// lynxdb count: how many events there are, or pass a filter.
#include "cli/command.h"
#include "cli/query/index_flag.h"
#include "cli/query/run_query.h"

namespace lynxdb::cli {
namespace {

int run_count_command(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  if (words.size() > 1)
    return wrong_arguments(session, kCountCommand,
                           "a filter is one argument: put quotes around it");
  return run_filtered_query(session, words.empty() ? "" : words.front(), "| stats count");
}

}  // namespace

const Command kCountCommand = {.name = "count",
                               .arguments = "[FILTER [FILE...]]",
                               .summary = "count matching events",
                               .declare_flags = declare_filter_flags,
                               .run = run_count_command,
                               .words_before_files = 1};

}  // namespace lynxdb::cli
