
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/syntax/option_parser.h"
#include "query/spl2/syntax/pipeline_parser.h"

namespace lynxdb::spl2 {

bool parse_multisearch_command(Context& context, std::string_view, std::vector<Command>& commands) {
  MultisearchCommand command;
  if (!commands.empty())
    return context.fail_here("multisearch must be the first command", "append [ ... ]");
  while (context.cursor.peek() == '[') {
    PipelinePtr sub = parse_subsearch(context);
    if (!sub) return false;
    command.subs.push_back(std::move(sub));
    context.cursor.accept(',');
  }
  if (command.subs.size() < 2)
    return context.fail_here("multisearch needs two or more subsearches",
                             "multisearch [ ... ] [ ... ]");
  commands.push_back({.node = std::move(command), .name = "multisearch"});
  return true;
}

}  // namespace lynxdb::spl2
