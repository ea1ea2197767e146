#include "cli/app.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "cli/alerts/alert_actions.h"
#include "cli/arguments/file_words.h"
#include "cli/backup/location.h"
#include "cli/command.h"
#include "cli/definitions/definition_files.h"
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
  std::vector<std::string> arguments;
  std::optional<std::string> query;  // Overrides the positionals: bare `lynxdb` with data.
  std::string hint;
};

// Knows every flag, so that `lynxdb --since 1h query ...` finds the command behind the value.
std::optional<std::size_t> command_position(std::span<const std::string> arguments) {
  Arguments unused;
  FlagSet flags;
  declare_global_flags(flags, unused);
  kQueryCommand.declare_flags(flags, unused);
  return flags.first_positional(arguments);
}

// `lynxdb --sever URL query`: what looks like a command is the value of a flag that is misspelt.
std::optional<Error> misspelt_flag(std::span<const std::string> before_command) {
  Arguments unused;
  FlagSet flags;
  declare_global_flags(flags, unused);
  kQueryCommand.declare_flags(flags, unused);
  return flags.unknown_flag(before_command);
}

bool has_index_flag(std::span<const std::string> arguments) {
  return std::ranges::any_of(arguments, [](const std::string& argument) {
    return argument == "--index" || argument.starts_with("--index=");
  });
}

// One that a search of files or a pipe does not take.
bool has_flag_of_command(std::span<const std::string> arguments) {
  return misspelt_flag(arguments) || has_index_flag(arguments);
}

bool has_flag(std::span<const std::string> arguments, std::string_view name,
              std::string_view short_name) {
  return std::ranges::any_of(arguments, [&](const std::string& argument) {
    return argument == name || argument == short_name;
  });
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

// `lynxdb shippers app.log` and `... | lynxdb shippers` were searches before the command existed.
bool searches_for_shippers(const StandardStreams& streams, std::span<const std::string> arguments,
                           std::size_t position) {
  if (arguments[position] != kShippersCommand.name || has_server_flag(arguments) ||
      has_flag(arguments, "--profile", "-p") || has_flag(arguments, "--help", "-h") ||
      std::ranges::count(arguments, "--refused") > 0)
    return false;
  return has_input(streams, arguments) || has_file_behind(arguments, position);
}

// So were `lynxdb usage app.log`, `lynxdb pipelines app.log` and `... | lynxdb usage`.
bool searches_for_ingest_word(const StandardStreams& streams,
                              std::span<const std::string> arguments, std::size_t position) {
  const bool is_pipelines = arguments[position] == kPipelinesCommand.name;
  if ((!is_pipelines && arguments[position] != kUsageCommand.name) || has_server_flag(arguments) ||
      has_flag(arguments, "--profile", "-p") || has_flag(arguments, "--help", "-h") ||
      has_flag_of_command(arguments))
    return false;
  const auto rest = arguments.subspan(position + 1);
  const std::optional<std::size_t> next = command_position(rest);
  if (is_pipelines && next && rest[*next] == "test") {
    // A directory named `test` may be what is searched.
    const auto operands = rest.subspan(*next + 1);
    const std::optional<std::size_t> first = command_position(operands);
    return names_file("test") && !(first && names_definitions(operands[*first]));
  }
  return has_input(streams, arguments) || has_file_behind(arguments, position);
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

// `apply` and `definitions` remain searches unless what follows them suits the command.
bool searches_for_catalog_word(const StandardStreams& streams,
                               std::span<const std::string> arguments, std::size_t position) {
  const bool is_apply = arguments[position] == kApplyCommand.name;
  if ((!is_apply && arguments[position] != kDefinitionsCommand.name) ||
      has_server_flag(arguments) || has_flag(arguments, "--help", "-h") ||
      has_flag(arguments, "--dry-run", "--prune") || has_flag(arguments, "--yes", "-p"))
    return false;
  const auto rest = arguments.subspan(position + 1);
  const std::optional<std::size_t> next = command_position(rest);
  if (!next) return has_input(streams, arguments);
  const std::string& word = rest[*next];
  if (is_apply) return !names_definitions(word);
  return word != "list" && word != "export" && word != "check" &&
         (names_file(word) || looks_like_path(word));
}

// `lynxdb alerts app.log` and `... | lynxdb mv` search for the word.
bool searches_for_alerts_or_mv(const StandardStreams& streams,
                               std::span<const std::string> arguments, std::size_t position) {
  const bool is_mv = arguments[position] == kMvCommand.name;
  if ((!is_mv && arguments[position] != kAlertsCommand.name) || has_server_flag(arguments) ||
      has_flag(arguments, "--profile", "-p") || has_flag(arguments, "--help", "-h") ||
      has_flag_of_command(arguments))
    return false;
  const auto rest = arguments.subspan(position + 1);
  const std::optional<std::size_t> next = command_position(rest);
  if (!next) return has_input(streams, arguments);
  const std::string& word = rest[*next];
  return !(is_mv ? is_mv_action(word) : is_alert_action(word)) &&
         (names_file(word) || looks_like_path(word));
}

// `lynxdb cache app.log` and `... | lynxdb dashboards` are searches: they name no action.
bool searches_instead_of_action(const StandardStreams& streams,
                                std::span<const std::string> arguments, std::size_t position) {
  const Command* const command = find_command(arguments[position]);
  if ((command != &kCacheCommand && command != &kDashboardsCommand &&
       command != &kLookupsCommand) ||
      has_server_flag(arguments) || has_flag(arguments, "--profile", "-p") ||
      has_flag(arguments, "--help", "-h"))
    return false;
  for (const char* action : {"list", "show", "stats", "clear", "get", "put", "delete"})
    if (std::ranges::count(arguments.subspan(position + 1), action) > 0) return false;
  return has_input(streams, arguments) || has_file_behind(arguments, position);
}

bool is_delete_word(std::string_view word) {
  return word == kDeleteCommand.name || word == kDeletesCommand.name;
}

// `lynxdb delete app.log` and `... | lynxdb delete` are searches. The command needs --index.
bool searches_for_delete_word(const StandardStreams& streams,
                              std::span<const std::string> arguments, std::size_t position) {
  if (!is_delete_word(arguments[position]) || has_flag(arguments, "--help", "-h") ||
      has_flag_of_command(arguments))
    return false;
  if (arguments[position] == kDeleteCommand.name)
    return has_input(streams, arguments) || has_file_behind(arguments, position);
  const auto is_id = [](const std::string& word) { return word.starts_with("del_"); };
  if (has_server_flag(arguments) || has_flag(arguments, "--profile", "-p")) return false;
  return has_file_behind(arguments, position) ||
         (has_input(streams, arguments) && std::ranges::none_of(arguments, is_id));
}

bool is_backup_word(std::string_view word) {
  return word == "backup" || word == "restore" || word == "verify";
}

// `lynxdb backup app.log` and `... | lynxdb restore` are searches, too.
bool searches_for_backup_word(const StandardStreams& streams,
                              std::span<const std::string> arguments, std::size_t position) {
  const std::string& word = arguments[position];
  if (!is_backup_word(word) || has_server_flag(arguments) ||
      has_flag(arguments, "--profile", "-p") || has_flag(arguments, "--help", "-h") ||
      has_flag_of_command(arguments))
    return false;
  const auto rest = arguments.subspan(position + 1);
  const std::optional<std::size_t> next = command_position(rest);
  if (!next) return has_input(streams, arguments);
  const std::string& operand = rest[*next];
  if (word == "backup")
    for (const char* action : {"create", "list", "verify", "delete"})
      if (operand == action) return false;
  if (is_backup_location(operand)) return false;
  // A restore from an unmounted disk must not pass as a search of an empty directory.
  const auto status = io::posix().status(operand);
  if (word == "restore" && status && status->is_directory &&
      std::ranges::any_of(arguments, [](const auto& flag) { return flag.starts_with("--config"); }))
    return false;
  return names_file(operand);
}

// Waits for the first byte or the end, and consumes nothing.
bool is_standard_input_empty() {
  char first = 0;
  if (const off_t offset = ::lseek(STDIN_FILENO, 0, SEEK_CUR); offset >= 0)
    return ::pread(STDIN_FILENO, &first, 1, offset) == 0;
  pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
  while (::poll(&input, 1, -1) < 0)
    if (errno != EINTR) return false;
  int waiting_bytes = 0;
  return ::ioctl(STDIN_FILENO, FIONREAD, &waiting_bytes) == 0 && waiting_bytes == 0;
}

// Schedulers often pass an empty pipe. Searching it would succeed, and look like a clean check.
Result<> check_verify_has_input(std::span<const std::string> arguments, std::size_t position) {
  const bool has_files =
      has_input({}, arguments) || command_position(arguments.subspan(position + 1));
  if (has_files || !is_standard_input_empty()) return {};
  return Error{
      ErrorCode::kInvalidArgument,
      "nothing was verified: with piped input, 'verify' is a search, and the input is empty",
      "to check the stored data, add --server URL or </dev/null; to search, write `lynxdb query "
      "verify`"};
}

std::vector<std::string_view> all_command_names() {
  std::vector<std::string_view> names;
  for (const Command* command : commands()) names.push_back(command->name);
  names.insert(names.end(), unbuilt_commands().begin(), unbuilt_commands().end());
  return names;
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
  const auto unbuilt = unbuilt_commands();
  if (std::ranges::find(unbuilt, word) != unbuilt.end())
    return Error{ErrorCode::kInvalidArgument,
                 "command '" + std::string(word) + "' is not part of this build",
                 "see lynxdb help for those that are"};
  Error error{ErrorCode::kInvalidArgument, "unknown command '" + std::string(word) + "'"};
  const std::vector<std::string_view> names = all_command_names();
  if (word == "export")
    error.suggestion = "to write results to a file: lynxdb query 'QUERY' -o FILE.csv";
  else if (const auto nearest = base::suggest(word, names))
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
  if (searches_for_catalog_word(streams, arguments, *position)) request.command = nullptr;
  if (searches_for_alerts_or_mv(streams, arguments, *position)) request.command = nullptr;
  if (searches_for_backup_word(streams, arguments, *position)) request.command = nullptr;
  if (searches_for_delete_word(streams, arguments, *position)) request.command = nullptr;
  if (searches_instead_of_action(streams, arguments, *position)) request.command = nullptr;
  // Without --stdio, `lynxdb mcp app.log` and `... | lynxdb mcp` search for the word.
  if (word == "mcp" && std::ranges::count(arguments, "--stdio") == 0 &&
      !has_server_flag(arguments) && !has_flag(arguments, "--help", "-h") &&
      (has_input(streams, arguments) || has_file_behind(arguments, *position)))
    request.command = nullptr;
  // Without an action this is a search for the word: `lynxdb keys app.log`, `... | lynxdb keys`.
  if (word == "keys" && !has_flag(arguments, "--help", "-h")) {
    const auto rest = std::span(arguments).subspan(*position + 1);
    const std::optional<std::size_t> next = command_position(rest);
    if (next ? names_file(rest[*next]) : has_input(streams, arguments)) request.command = nullptr;
  }
  if (searches_for_shippers(streams, arguments, *position)) request.command = nullptr;
  if (searches_for_ingest_word(streams, arguments, *position)) request.command = nullptr;
  if (request.command != nullptr) {
    arguments.erase(arguments.begin() + static_cast<std::ptrdiff_t>(*position));
    request.arguments = std::move(arguments);
    return request;
  }
  if (word == kVerifyCommand.name) TRY(check_verify_has_input(arguments, *position));
  const auto unbuilt = unbuilt_commands();
  const bool is_unbuilt = std::ranges::find(unbuilt, word) != unbuilt.end();
  std::vector<std::string_view> names = all_command_names();
  std::erase_if(names, [&](std::string_view name) {
    if (name == kApplyCommand.name || name == kDefinitionsCommand.name) return true;
    if (is_backup_word(name) || name == kAlertsCommand.name) return true;
    if (is_delete_word(name)) return true;
    if (name == kCacheCommand.name || name == kDashboardsCommand.name) return true;
    if (name == kLookupsCommand.name || name == kMvCommand.name) return true;
    if (name == kPipelinesCommand.name || name == kUsageCommand.name) return true;
    // Logs are full of words like these.
    constexpr std::string_view kPlainWords[] = {"keys", "login", "logout", "tail", "top",
                                                "jobs", "saved", "save",   "run",  "shippers"};
    return std::ranges::count(kPlainWords, name) > 0 ||
           std::ranges::find(unbuilt, name) != unbuilt.end();
  });
  std::erase(names, kMcpCommand.name);  // "tcp" and "scp" are not typos.
  if (word == "export") names.clear();  // Nor is this one.
  const auto nearest = base::suggest(word, names);
  // `lynxdb ingst app.log` is no search for "ingst".
  const bool is_query = has_input(streams, arguments) ||
                        (!nearest && has_file_behind(arguments, *position)) ||
                        reads_as_query(arguments, *position);
  if (is_unbuilt || !is_query) {
    if (auto flag = misspelt_flag(std::span(arguments).first(*position))) return *std::move(flag);
    return unknown_command(word);
  }
  if (nearest && !names_file(word))
    request.hint = "'" + word + "' is treated as a query; for the command, write " + *nearest;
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

Result<> prepare(Session& session, const Request& request) {
  FlagSet flags;
  declare_global_flags(flags, session.arguments);
  request.command->declare_flags(flags, session.arguments);
  session.arguments.positionals = TRY(flags.parse(request.arguments));
  session.console = Console(console_options(session.arguments, session.streams));
  if (request.query) session.arguments.positionals = {*request.query};
  if (session.arguments.help) return {};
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

  const Result<Request> request = understand(session.streams, std::move(arguments));
  if (!request.has_value()) {
    session.console.error(request.error());
    return kExitUsage;
  }
  if (request->command == nullptr) {
    if (!request->arguments.empty()) {
      // Flags without a command: they must still be right.
      Arguments unused;
      FlagSet flags;
      declare_global_flags(flags, unused);
      const auto parsed = flags.parse(request->arguments);
      if (!parsed.has_value() || !parsed->empty()) {
        session.console.error(parsed.has_value() ? unknown_command(parsed->front())
                                                 : parsed.error());
        return kExitUsage;
      }
    }
    return print_data(session.console, kWelcome) ? kExitOk : kExitFailure;
  }
  const Result<> prepared = prepare(session, *request);
  if (!prepared.has_value()) {
    session.console.error(prepared.error());
    return kExitUsage;
  }
  if (session.arguments.help && request->command != &kHelpCommand) {
    const std::string help = command_help(*request->command);
    return print_data(session.console, help) ? kExitOk : kExitFailure;
  }
  if (!request->hint.empty()) session.console.hint(request->hint);
  hint_at_file(session, *request->command);
  return request->command->run(session);
}

}  // namespace lynxdb::cli
