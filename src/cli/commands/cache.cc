// lynxdb cache: shows or empties a node's result cache.
#include "cli/command.h"
#include "cli/remote/server_call.h"

namespace lynxdb::cli {
namespace {

int run_cache(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  const std::string action = words.empty() ? "stats" : words.front();
  if (words.size() > 1 || (action != "stats" && action != "clear"))
    return wrong_arguments(session, kCacheCommand, "expected stats or clear");
  const ServerReply reply = TRY(action == "stats" ? get_from_server(session, "/api/v1/cache/stats")
                                                  : ask_server(session, "DELETE", "/api/v1/cache"));
  return print_object(session, reply.data);
}

void declare_cache_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
}

}  // namespace

const Command kCacheCommand = {.name = "cache",
                               .arguments = "[stats | clear]",
                               .summary = "show or empty a node's result cache",
                               .declare_flags = declare_cache_flags,
                               .run = run_cache};

}  // namespace lynxdb::cli
