// lynxdb apply: makes the server's definitions match files, after showing the differences.
#include <fmt/format.h>

#include "cli/command.h"
#include "cli/definitions/change_plan.h"
#include "cli/definitions/definition_files.h"
#include "cli/exit_code.h"
#include "data/event/json_writer.h"

namespace lynxdb::cli {
namespace {

struct ApplyFlags {
  bool prune = false;
};

void declare_apply_flags(FlagSet& flags, Arguments& arguments) {
  flags.toggle("--dry-run", arguments.dry_run, "show the differences without changing anything");
  flags.toggle("--prune", arguments.declare<ApplyFlags>().prune,
               "delete applied definitions that are not in these files");
  flags.toggle("--yes", arguments.yes, "do not ask before deleting definitions or events");
  flags.value("--dialect", "NAME", arguments.dialect,
              "language of alert rules that name none: logql for Loki's files");
  declare_team_flag(flags, arguments);
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
}

std::string apply_request_body(const DefinitionFiles& loaded) {
  event::JsonObject out;
  out.name("files").begin_object();
  for (const catalog::SourceFile& file : loaded.files) out.member(file.path, file.text);
  out.end_object();
  return out.finish();
}

int run_apply_command(const Session& session) {
  const std::vector<std::string>& paths = session.arguments.positionals;
  if (paths.empty()) return wrong_arguments(session, kApplyCommand, "name a directory or a file");
  const std::string dialect = session.arguments.dialect.value_or("");
  const std::optional<DefinitionFiles> loaded = load_definitions(session.console, paths, dialect);
  if (!loaded) return kExitUsage;
  const auto& own = session.arguments.own<ApplyFlags>();
  if (loaded->invalid_stanzas > 0 && own.prune)
    return usage_error(session, "--prune would delete the definitions of the invalid stanzas",
                       "correct them, or apply without --prune");
  if (loaded->definitions.empty() && !own.prune)
    return usage_error(session, "no definitions found", "put them in .yaml, .yml or .json files");
  return preview_and_commit(session, "PUT",
                            fmt::format("/api/v1/definitions?prune={}{}", own.prune,
                                        dialect.empty() ? "" : "&dialect=" + dialect),
                            apply_request_body(*loaded));
}

}  // namespace

const Command kApplyCommand = {.name = "apply",
                               .arguments = "DIR|FILE...",
                               .summary = "create or update definitions from files",
                               .declare_flags = declare_apply_flags,
                               .run = run_apply_command};

}  // namespace lynxdb::cli
