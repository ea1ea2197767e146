// lynxdb shell: one query after the other, over the same files or the same server.
#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <iterator>
#include <memory>
#include <string>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/query/index_flag.h"
#include "cli/query/last_query.h"
#include "cli/query/run_query.h"
#include "cli/shell/command_syntax.h"
#include "cli/shell/history_file.h"
#include "cli/shell/known_fields.h"
#include "cli/shell/line_editor.h"
#include "platform/base/text.h"

namespace lynxdb::cli {
namespace {

constexpr std::string_view kHelp =
    "Enter runs a query. It continues on the next line after |, a comma or a backslash, and\n"
    "inside quotes or brackets. An empty line always ends it.\n\n"
    "  Tab         complete commands, functions and fields\n"
    "  Up, Ctrl-R  recall earlier queries\n"
    "  Ctrl-C      discard the line, or cancel the query\n"
    "  help        show this text; also: help commands, help stats\n"
    "  exit        quit (or Ctrl-D)\n\n"
    "To search for the word help or exit, put it in quotes: \"exit\".\n"
    "`lynxdb examples` shows example queries.\n";

void declare_shell_flags(FlagSet& flags, Arguments& arguments) {
  declare_repeated_query_flags(flags, arguments);
  declare_index_flag(flags, arguments);
}

// As SQL shells have it at the end of a query.
std::string without_semicolon(const std::string& query) {
  std::string text(base::trim(query, base::kBlanksAndNewlines));
  if (text.ends_with(';')) text.pop_back();
  return std::string(base::trim(text, base::kBlanksAndNewlines));
}

class Shell {
 public:
  Shell(Session session, std::vector<std::string> fields)
      : session_(std::move(session)), fields_(std::move(fields)) {}

  // Gives the exit code of the last query.
  int run();

 private:
  void open_editor();
  InputLine read_line(std::string_view before);
  void remember(const std::string& query);
  int run_one(const std::string& query);

  Session session_;
  const std::vector<std::string> fields_;
  std::string before_;                  // Of the query whose next line is read.
  std::unique_ptr<LineEditor> editor_;  // Null when queries come from a file or a pipe.
};

int Shell::run() {
  if (::isatty(STDIN_FILENO) == 1) open_editor();
  QueryReader reader([this](std::string_view before) { return read_line(before); },
                     [this] { return editor_ == nullptr || LineEditor::has_more(); });
  int code = kExitOk;
  while (const std::optional<std::string> query = reader.next()) {
    const std::string text = without_semicolon(*query);
    if (text.empty()) continue;
    if (text == "exit" || text == "quit") break;
    remember(text);
    if (text == "help")
      print_data(session_.console, kHelp);
    else if (const std::optional<std::string> syntax = help_on_command(text))
      print_data(session_.console, *syntax);
    else
      code = run_one(text);
  }
  return code;
}

void Shell::open_editor() {
  editor_ = std::make_unique<LineEditor>([this](std::string_view before_cursor) {
    if (session_.arguments.dialect == "logql") return Completion{};  // It knows only SPL2.
    return complete_query(before_ + std::string(before_cursor), fields_);
  });
  for (const std::string& line : remembered_lines()) editor_->remember(line);
  session_.console.note("Enter runs a query and Tab completes. Type help or exit.");
}

InputLine Shell::read_line(std::string_view before) {
  if (editor_ != nullptr) {
    before_ = before.empty() ? "" : std::string(before) + "\n";
    return editor_->read(before.empty() ? "lynxdb> " : "     -> ");
  }
  InputLine line;
  if (!std::getline(std::cin, line.text)) line.kind = InputLine::Kind::kEnd;
  return line;
}

void Shell::remember(const std::string& query) {
  if (editor_ == nullptr) return;
  std::string line = query;
  // The editor has one line; a comment would swallow what follows it.
  if (line.find("--") != std::string::npos && line.find('\n') != std::string::npos) return;
  std::ranges::replace(line, '\n', ' ');
  editor_->remember(line);
  remember_line(line);
}

int Shell::run_one(const std::string& query) {
  session_.started = std::chrono::steady_clock::now();
  remember_query(query, session_.arguments);
  return run_query(session_, query, {.allows_writes = true});
}

int run_shell_command(const Session& given) {
  Session session = given;
  std::vector<std::string>& files = session.arguments.files;
  std::ranges::copy(session.arguments.positionals, std::back_inserter(files));
  session.arguments.positionals.clear();
  if (std::ranges::find(files, "-") != files.end())
    return wrong_arguments(given, kShellCommand, "standard input is already used to read queries");
  session.streams.input = InputKind::kNone;
  std::vector<std::string> fields = TRY(find_fields(session));
  return Shell(std::move(session), std::move(fields)).run();
}

}  // namespace

const Command kShellCommand = {.name = "shell",
                               .arguments = "[FILE...]",
                               .summary = "start an interactive query shell",
                               .declare_flags = declare_shell_flags,
                               .run = run_shell_command};

}  // namespace lynxdb::cli
