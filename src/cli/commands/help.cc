// lynxdb help: all commands, or one.
#include "cli/arguments/man_page.h"
#include "cli/command.h"
#include "cli/exit_code.h"
#include "platform/base/suggest.h"

namespace lynxdb::cli {
namespace {

void declare_help_flags(FlagSet& flags, Arguments& arguments) {
  flags.toggle("--man", arguments.man, "print the manual page in roff format");
}

int run_help_command(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  std::string text = session.arguments.man ? man_page() : overview_help();
  if (!words.empty() && !session.arguments.man) {
    const Command* command = find_command(words.front());
    if (command == nullptr) {
      std::vector<std::string_view> names;
      for (const Command* known : commands()) names.push_back(known->name);
      const auto nearest = base::suggest(words.front(), names);
      session.console.error("no command '" + words.front() + "'",
                            nearest ? "did you mean " + *nearest + "?" : "see lynxdb help");
      return kExitUsage;
    }
    text = command_help(*command);
  }
  return print_data(session.console, text) ? kExitOk : kExitFailure;
}

}  // namespace

const Command kHelpCommand = {"help",
                              "",
                              "[COMMAND]",
                              "list the commands, or show help for one",
                              declare_help_flags,
                              run_help_command,
                              false};

}  // namespace lynxdb::cli
