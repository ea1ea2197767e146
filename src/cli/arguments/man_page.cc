#include "cli/arguments/man_page.h"

#include <fmt/format.h>

#include <utility>

#include "cli/build_info.h"
#include "cli/command.h"
#include "cli/exit_code.h"

namespace lynxdb::cli {
namespace {

constexpr std::string_view kManIntroduction = R"(.nh
.ad l
.SH NAME
lynxdb \- search and analyse logs with SPL2
.SH SYNOPSIS
.B lynxdb
.I COMMAND
.RI [ arguments ]
.RI [ flags ]
.br
.B lynxdb
.I QUERY
.RI [ FILE ...]
.SH DESCRIPTION
LynxDB is a log database.
The same program queries files and standard input, runs a server or a cluster node,
and is the client for both.
A query reads the named files, or standard input if it is piped; otherwise it goes to a server.
)";

constexpr std::string_view kManReference = R"(.SH ENVIRONMENT
.TP
.B LYNXDB_SERVER, LYNXDB_TOKEN, LYNXDB_PROFILE, LYNXDB_CONFIG
Defaults for the flags of the same names.
.TP
.BI LYNXDB_ SECTION_KEY
Any setting, such as LYNXDB_STORAGE_COMPRESSION.
.TP
.B NO_COLOR
Disables coloured output.
.SH FILES
The configuration is read from the first of these that exists:
.IR ./lynxdb.yaml ,
.IR \(ti/.config/lynxdb/config.yaml ,
.IR \(ti/.lynxdb/config.yaml ,
.IR /etc/lynxdb/config.yaml .
A
.I .lynxdbrc
in the current directory or a parent sets command-line defaults.
.SH EXAMPLES
.nf
lynxdb \(aqlevel=error | stats count by host\(aq app.log
tail \-f app.log | lynxdb \(aqstatus>=500\(aq
lynxdb examples
.fi
)";

constexpr std::pair<int, std::string_view> kExitStatuses[] = {
    {kExitOk, "success"},
    {kExitFailure, "any failure not listed below"},
    {kExitUsage, "invalid flags, arguments or configuration"},
    {kExitUnreachable, "the server is unreachable"},
    {kExitQuery, "invalid query"},
    {kExitTimeout, "the query timed out"},
    {kExitEmpty, "no results, with --fail-on-empty"},
    {kExitAccess, "the API key is missing, invalid or lacks permission"},
    {kExitUndecided, "verify --find did not find the text, but could not decode every file"},
    {kExitOtherTimeout, "another operation timed out"},
    {kExitInterrupted, "interrupted"}};

// One line of literal text, which may be broken after a `|`.
std::string roff_text(std::string_view text) {
  std::string line = "\\&";
  for (const char c : text) {
    if (c == '\n' || (c == ' ' && (line.ends_with("\\:") || line == "\\&"))) continue;
    if (c == '\\')
      line += "\\e";
    else if (c == '-')
      line += "\\-";
    else if (c == '\'')
      line += "\\(aq";
    else if (c == '|' && !line.ends_with(' '))
      line += "|\\:";
    else
      line += c;
  }
  return line;
}

std::string roff_item(std::string_view term, std::string_view description) {
  return fmt::format(".TP\n\\fB{}\\fR\n{}\n", roff_text(term), roff_text(description));
}

std::string roff_flags(const std::vector<FlagHelp>& flags) {
  std::string text;
  for (const FlagHelp& flag : flags) text += roff_item(flag.usage, flag.description);
  return text;
}

std::string roff_command(const Command& command) {
  std::string summary(command.summary);
  if (!command.alias.empty()) summary += fmt::format(" (alias: {})", command.alias);
  const std::string flags = roff_flags(flag_help(command.declare_flags));
  return roff_item(call_text(command), summary) + (flags.empty() ? "" : ".RS\n" + flags + ".RE\n");
}

}  // namespace

std::string man_page() {
  const BuildInfo build = build_info();
  std::string text = fmt::format(".TH LYNXDB 1 \"{}\" \"LynxDB {}\" \"User Commands\"\n{}",
                                 build.date, build.version, kManIntroduction);
  text += ".SH OPTIONS\n" + roff_flags(flag_help(declare_global_flags)) + ".SH COMMANDS\n";
  for (const CommandGroup& group : command_groups()) {
    text += fmt::format(".SS {}\n", group.title);
    for (const Command* command : group.commands) text += roff_command(*command);
  }
  text += ".SH EXIT STATUS\n";
  for (const auto& [code, meaning] : kExitStatuses)
    text += roff_item(std::to_string(code), meaning);
  return text.append(kManReference);
}

}  // namespace lynxdb::cli
