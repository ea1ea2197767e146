#include "cli/app.h"

#include <unistd.h>
#include <algorithm>
#include <array>
#include <climits>
#include <csignal>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "cli/arguments/file_words.h"
#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/query/pipe_input.h"
#include "platform/base/suggest.h"
#include "query/output/writer.h"

namespace lynxdb::cli {
namespace {

constexpr std::string_view kWelcome =
    "LynxDB: log analytics with SPL2\n\n"
    "  lynxdb 'level=error | stats count by host' app.log\n"
    "  tail -f app.log | lynxdb 'status>=500'\n"
    "  lynxdb shell         start an interactive shell\n"
    "  lynxdb examples      show example queries\n"
    "  lynxdb help          list all commands\n";

// What the arguments ask for: a command, and the arguments without its name.
struct Request {
  const Command* command = nullptr;
  std::string word;  // That named the command, if one did.
  std::vector<std::string> arguments;
  std::optional<std::string> query;  // Overrides the positionals: bare `lynxdb` with data.
  std::string hint;
};

// The flags of a search, bound to `arguments`.
FlagSet search_flags(Arguments& arguments) {
  FlagSet flags;
  declare_global_flags(flags, arguments);
  kQueryCommand.declare_flags(flags, arguments);
  return flags;
}

// Knows every flag, so that `lynxdb --since 1h query ...` finds the command behind the value.
std::optional<std::size_t> command_position(std::span<const std::string> arguments) {
  Arguments unused;
  return search_flags(unused).first_positional(arguments);
}

// `lynxdb --sever URL query`: what looks like a command is the value of a flag that is misspelt.
std::optional<Error> misspelt_flag(std::span<const std::string> before_command) {
  Arguments unused;
  return search_flags(unused).unknown_flag(before_command);
}

bool has_index_flag(std::span<const std::string> arguments) {
  return std::ranges::any_of(arguments, [](const std::string& argument) {
    return argument == "--index" || argument.starts_with("--index=");
  });
}

bool has_flag(std::span<const std::string> arguments, std::string_view name,
              std::string_view short_name) {
  return std::ranges::contains(arguments, name) || std::ranges::contains(arguments, short_name);
}

bool has_input(const StandardStreams& streams, std::span<const std::string> arguments) {
  if (streams.input == InputKind::kData) return true;
  return std::ranges::any_of(arguments, [](const std::string& argument) {
    return argument == "-f" || argument == "--file" || argument.starts_with("--file=");
  });
}

// `lynxdb 'level=error' app.log`: a file behind the word at `position`, even a missing one.
bool has_file_behind(std::span<const std::string> arguments, std::size_t position) {
  for (arguments = arguments.subspan(position + 1);;) {
    const std::optional<std::size_t> next = command_position(arguments);
    if (!next) return false;
    if (names_file(arguments[*next]) || looks_like_path(arguments[*next])) return true;
    arguments = arguments.subspan(*next + 1);
  }
}

bool has_server_flag(std::span<const std::string> arguments) {
  return std::ranges::any_of(arguments, [](const std::string& argument) {
    return argument.starts_with("--server") || argument.starts_with("--profile");
  });
}

// What is no command's name, and has something to search: a file, even one that is missing, or a
// server.
bool reads_as_query(std::span<const std::string> arguments, std::size_t position) {
  if (arguments[position].find_first_of(" =<>|\"") == std::string::npos) return false;
  const auto names_tables = [](const std::string& flag) {
    return flag.starts_with("--lookup-dir");
  };
  return has_server_flag(arguments) || has_index_flag(arguments) ||
         std::ranges::any_of(arguments, names_tables) ||
         command_position(arguments.subspan(position + 1)).has_value();
}

std::vector<std::string_view> all_command_names() {
  std::vector<std::string_view> names;
  for (const Command* command : commands()) names.push_back(command->name);
  return names;
}

// `lynxdb ingst app.log` is a typo. Only these names are considered, because logs are full of words
// that resemble the others, such as "deleted" and "key".
constexpr auto kNamesForTypos = std::to_array<std::string_view>(
    {"query",  "shell",      "watch",   "diff",    "count",    "sample", "last",
     "fields", "formats",    "indexes", "explain", "examples", "ingest", "import",
     "server", "status",     "health",  "cluster", "config",   "doctor", "demo",
     "bench",  "completion", "version", "help"});

// For a hint only. Other forms of a name, such as "deleted" and "key", are ordinary search words.
std::optional<std::string> command_one_typo_away(const std::string& word) {
  std::optional<std::string> meant;
  for (const Command* command : commands()) {
    if (base::edit_distance(word, command->name) != 1) continue;
    if (word.starts_with(command->name) || word + "s" == command->name) return std::nullopt;
    if (!meant) meant = command->name;
  }
  return meant;
}

// No command word: `lynxdb --help`, `lynxdb --version`, data on standard input, or nothing at all.
Request without_command(const StandardStreams& streams, std::vector<std::string> arguments) {
  Request request;
  if (has_flag(arguments, "--help", "-h")) {
    request.command = &kHelpCommand;
  } else if (has_flag(arguments, "--version", "-V")) {
    request.command = &kVersionCommand;
    std::erase_if(arguments, [](const std::string& a) { return a == "--version" || a == "-V"; });
  } else if (has_input(streams, arguments)) {
    request.command = &kQueryCommand;
    if (std::ranges::find(arguments, "--") == arguments.end()) request.query = "| head 10";
  }
  request.arguments = std::move(arguments);
  return request;
}

Error unknown_command(std::string_view word) {
  Error error{ErrorCode::kInvalidArgument, "unknown command '" + std::string(word) + "'"};
  const std::vector<std::string_view> names = all_command_names();
  if (const auto nearest = base::suggest(word, names))
    error.suggestion = "did you mean " + *nearest + "?";
  else
    error.suggestion = "see lynxdb help; to search files, use lynxdb 'QUERY' FILE";
  return error;
}

Result<Request> understand(const StandardStreams& streams, std::vector<std::string> arguments) {
  const std::optional<std::size_t> position = command_position(arguments);
  if (!position) return without_command(streams, std::move(arguments));
  const std::string word = arguments[*position];
  Request request;
  request.command = find_command(word);
  if (request.command != nullptr) {
    request.word = word;
    arguments.erase(arguments.begin() + static_cast<std::ptrdiff_t>(*position));
    request.arguments = std::move(arguments);
    return request;
  }
  const auto nearest = base::suggest(word, kNamesForTypos);
  // `lynxdb ingst app.log` is no search for "ingst".
  const bool is_query = has_input(streams, arguments) ||
                        (!nearest && has_file_behind(arguments, *position)) ||
                        reads_as_query(arguments, *position);
  if (!is_query) {
    if (auto flag = misspelt_flag(std::span(arguments).first(*position))) return *std::move(flag);
    return unknown_command(word);
  }
  if (const auto meant = nearest ? nearest : command_one_typo_away(word);
      meant && !names_file(word))
    request.hint = "'" + word + "' is treated as a query; for the command, write " + *meant;
  request.command = &kQueryCommand;
  request.arguments = std::move(arguments);
  return request;
}

std::string current_directory() {
  char path[PATH_MAX];
  return ::getcwd(path, sizeof path) != nullptr ? path : ".";
}

Console::Options console_options(const Arguments& arguments, const StandardStreams& streams) {
  return {.quiet = arguments.quiet,
          .verbose = arguments.verbose,
          .debug = arguments.debug,
          .color = streams.error_is_terminal && streams.color_wanted && !arguments.no_color};
}

// Where only a local path will do. Logs are checked where they are listed.
Result<> refuse_urls(const Command& command, const FlagSet& flags,
                     std::span<const std::string> words) {
  for (const FlagSet::Flag& flag : flags.flags()) {
    if (flag.placeholder != "FILE" && flag.placeholder != "DIR" && flag.placeholder != "PATH")
      continue;
    if (flag.value != nullptr && *flag.value) TRY(require_local_path(flag.names[0], **flag.value));
    if (flag.list != nullptr)
      for (const std::string& path : *flag.list) TRY(require_local_path(flag.names[0], path));
  }
  const auto is_one_of = [&](std::initializer_list<std::string_view> names) {
    return std::ranges::count(names, command.name) > 0;
  };
  if (is_one_of({"alerts", "dashboards", "pipelines"}) && words.size() > 1)
    words = words.subspan(1, 1);  // The definition, which logs may follow.
  else if (!is_one_of({"apply", "definitions", "doctor", "lookups"}))
    return {};
  for (const std::string& word : words) TRY(require_local_path(command.name, word));
  return {};
}

Result<> prepare(Session& session, const Request& request) {
  session.command_word = request.word;
  FlagSet flags;
  declare_global_flags(flags, session.arguments);
  request.command->declare_flags(flags, session.arguments);
  session.arguments.positionals = TRY(flags.parse(request.arguments));
  session.console = Console(console_options(session.arguments, session.streams));
  if (request.query) session.arguments.positionals = {*request.query};
  if (session.arguments.help) return {};
  TRY(refuse_urls(*request.command, flags, session.arguments.positionals));
  if (const std::size_t words = request.command->words_before_files; words > 0) {
    const bool needs_words = !request.command->arguments.starts_with('[');
    const bool names_server = session.arguments.server || session.arguments.profile;
    if (!needs_words && !names_server && choose_mode(session) == Mode::kServer)
      take_lone_files(session.arguments, words);
    TRY(take_files(session.arguments, words, needs_words));
  }
  // That of import is the format of what it reads.
  if (session.arguments.format && request.command != &kImportCommand)
    TRY(output::output_format_named(*session.arguments.format));
  if (request.command->reads_settings)
    session.settings = TRY(config::Settings::load(session.arguments.config, current_directory()));
  if (const std::string& file = session.settings.ignored_client_file(); !file.empty())
    session.console.hint("ignoring " + file + ": another user owns it or can write to it");
  return {};
}

// `lynxdb query app.log` asks a server for the text "app.log", and `lynxdb -f *.log` may look for
// the name of the second file in the first: seldom what is meant.
void hint_at_file(const Session& session, const Command& command) {
  const Arguments& arguments = session.arguments;
  if (command.words_before_files == 0 || arguments.positionals.empty() || arguments.server ||
      arguments.profile)
    return;
  const std::string& word = arguments.positionals.back();
  if (word == "-" || word.find('.') == std::string::npos || !names_file(word)) return;
  if (choose_mode(session) == Mode::kServer)
    session.console.hint("this searches a server for '" + word +
                         "'; to read the file, write --file " + word);
  else if (!arguments.files.empty())
    session.console.hint("'" + word +
                         "' is treated as the query, not as a file; '*' is the query " +
                         "for all events");
}

}  // namespace

int run(std::vector<std::string> arguments) {
  Session session;
  session.streams = examine_standard_streams();
  // A reader that leaves is noticed when writing fails.
  ::signal(SIGPIPE, SIG_IGN);
  ::signal(SIGXFSZ, SIG_IGN);  // A file-size limit is an error of the write, as a full disk is.

  const Request request =
      TRY(or_usage_error(session, understand(session.streams, std::move(arguments))));
  if (request.command == nullptr) {
    if (!request.arguments.empty()) {
      // Flags without a command: they must still be right.
      Arguments unused;
      FlagSet flags;
      declare_global_flags(flags, unused);
      const auto parsed = flags.parse(request.arguments);
      if (!parsed.has_value() || !parsed->empty())
        return usage_error(session,
                           parsed.has_value() ? unknown_command(parsed->front()) : parsed.error());
    }
    return print_data(session.console, kWelcome) ? kExitOk : kExitFailure;
  }
  TRY(or_usage_error(session, prepare(session, request)));
  if (session.arguments.help && request.command != &kHelpCommand) {
    const std::string help = command_help(*request.command);
    return print_data(session.console, help) ? kExitOk : kExitFailure;
  }
  if (!request.hint.empty()) session.console.hint(request.hint);
  hint_at_file(session, *request.command);
  const Command& command = *request.command;
  if (command.arguments.empty() && !command.checks_arguments &&
      !session.arguments.positionals.empty())
    return wrong_arguments(session, command, std::string(command.name) + " takes no arguments");
  const int code = command.run(session);
  const bool is_partial = session.unread->report(session.console);
  return is_partial && (code == kExitOk || code == kExitEmpty) ? kExitFailure : code;
}

}  // namespace lynxdb::cli
