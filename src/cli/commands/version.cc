// lynxdb version.
#include <fmt/format.h>

#include "cli/build_info.h"
#include "cli/command.h"
#include "cli/exit_code.h"

namespace lynxdb::cli {
namespace {

struct VersionFlags {
  bool short_version = false;
  bool json_version = false;
};

void declare_version_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<VersionFlags>();
  flags.toggle("--short", own.short_version, "print only the version number");
  flags.toggle("--json", own.json_version, "print a JSON object");
}

int run_version_command(const Session& session) {
  const BuildInfo info = build_info();
  std::string text =
      fmt::format("LynxDB v{} ({}) built {}\n", info.version, info.commit, info.date);
  const auto& own = session.arguments.own<VersionFlags>();
  if (own.short_version) text = fmt::format("{}\n", info.version);
  if (own.json_version)
    text = fmt::format("{{\"version\":\"{}\",\"commit\":\"{}\",\"built\":\"{}\"}}\n", info.version,
                       info.commit, info.date);
  return print_data(session.console, text) ? kExitOk : kExitFailure;
}

}  // namespace

const Command kVersionCommand = {.name = "version",
                                 .summary = "show the version",
                                 .declare_flags = declare_version_flags,
                                 .run = run_version_command,
                                 .reads_settings = false};

}  // namespace lynxdb::cli
