// lynxdb help: all commands, or one command or function of the program or of queries.
#include "cli/arguments/man_page.h"
#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/shell/command_syntax.h"
#include "cli/shell/function_help.h"
#include "platform/base/suggest.h"
#include "platform/base/text.h"
#include "query/spl2/parser.h"

namespace lynxdb::cli {
namespace {

struct HelpFlags {
  bool man = false;
};

void declare_help_flags(FlagSet& flags, Arguments& arguments) {
  flags.toggle("--man", arguments.declare<HelpFlags>().man, "print the manual page in roff format");
}

// `| top` is the query command, also where the program has one of that name.
std::string help_on_language(std::string_view topic) {
  const std::string word(base::trim(topic, "| ()"));
  const std::optional<std::string> syntax = help_on_command("help " + word);
  return (syntax ? *syntax + manual_on_command(word) : "") + help_on_function(word);
}

int no_such_topic(const Session& session, const std::string& word) {
  std::vector<std::string_view> names;
  for (const Command* known : commands()) names.push_back(known->name);
  auto nearest = base::suggest(word, names);
  if (!nearest) nearest = base::suggest(word, spl2::command_names());
  if (!nearest) nearest = base::suggest(word, spl2::function_names());
  return usage_error(session, "no command '" + word + "'",
                     nearest ? "did you mean " + *nearest + "?" : "see lynxdb help");
}

int run_help_command(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  const auto& own = session.arguments.own<HelpFlags>();
  std::string text = own.man ? man_page() : overview_help();
  if (!words.empty() && !own.man) {
    const Command* command = find_command(words.front());
    const std::string of_language = help_on_language(words.front());
    if (command == nullptr && of_language.empty()) return no_such_topic(session, words.front());
    text = command != nullptr ? command_help(*command) : of_language;
    if (command != nullptr && !of_language.empty())
      text += "\nQueries have this word too: lynxdb help '| " + words.front() + "'\n";
  }
  return print_data(session.console, text) ? kExitOk : kExitFailure;
}

}  // namespace

const Command kHelpCommand = {.name = "help",
                              .arguments = "[COMMAND]",
                              .summary = "list the commands, or explain a command or function",
                              .declare_flags = declare_help_flags,
                              .run = run_help_command,
                              .reads_settings = false};

}  // namespace lynxdb::cli
