#include <fmt/ranges.h>

#include <array>
#include <filesystem>
#include <ranges>
#include <string>
#include <system_error>
#include <utility>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "platform/base/suggest.h"

namespace lynxdb::cli {
namespace {

constexpr std::array kSearchGroup = {
    &kQueryCommand, &kShellCommand,  &kTailCommand, &kWatchCommand,  &kDiffCommand,
    &kCountCommand, &kSampleCommand, &kLastCommand, &kExportCommand, &kMcpCommand};
constexpr std::array kExploreGroup = {&kFieldsCommand,  &kFormatsCommand,  &kIndexesCommand,
                                      &kExplainCommand, &kExamplesCommand, &kDashboardsCommand};
constexpr std::array kSavedGroup = {&kSaveCommand, &kSavedCommand, &kRunCommand, &kJobsCommand};
constexpr std::array kDefinitionsGroup = {&kApplyCommand, &kDefinitionsCommand, &kLookupsCommand,
                                          &kMvCommand};
constexpr std::array kAlertsGroup = {&kAlertsCommand};
constexpr std::array kSendGroup = {&kIngestCommand, &kImportCommand, &kShippersCommand,
                                   &kPipelinesCommand, &kUsageCommand};
constexpr std::array kOperateGroup = {&kServerCommand, &kStatusCommand,  &kHealthCommand,
                                      &kTopCommand,    &kClusterCommand, &kConfigCommand,
                                      &kDoctorCommand, &kCacheCommand};
constexpr std::array kBackupGroup = {&kBackupCommand, &kRestoreCommand, &kVerifyCommand};
constexpr std::array kDeleteGroup = {&kDeleteCommand, &kDeletesCommand};
constexpr std::array kAccessGroup = {&kKeysCommand, &kLoginCommand, &kLogoutCommand};
constexpr std::array kOtherGroup = {&kDemoCommand, &kBenchCommand, &kCompletionCommand,
                                    &kVersionCommand, &kHelpCommand};

constexpr CommandGroup kCommandGroups[] = {
    {"Search", kSearchGroup},
    {"Explore data and queries", kExploreGroup},
    {"Saved searches and jobs", kSavedGroup},
    {"Definitions", kDefinitionsGroup},
    {"Alerts", kAlertsGroup},
    {"Send logs", kSendGroup},
    {"Run a server", kOperateGroup},
    {"Backup and repair", kBackupGroup},
    {"Delete events", kDeleteGroup},
    {"Authentication", kAccessGroup},
    {"Other", kOtherGroup},
};

std::string flag_usage(const FlagSet::Flag& flag) {
  std::string names = fmt::format("{}", fmt::join(std::views::reverse(flag.names), ", "));
  if (flag.names.size() == 1) names.insert(0, "    ");
  if (!flag.placeholder.empty()) names += " " + flag.placeholder;
  if (flag.kind == FlagSet::Kind::kChoice)
    names += fmt::format("[={}]", fmt::join(flag.choices, "|"));
  return names;
}

// A term and its description, which is wrapped and starts at `column`.
std::string help_entry(std::string_view term, std::string_view description, std::size_t column) {
  constexpr std::size_t kWidth = 100;
  std::string text = "  " + std::string(term);
  text += text.size() < column ? std::string(column - text.size(), ' ')
                               : "\n" + std::string(column, ' ');
  while (description.size() > kWidth - column) {
    const std::size_t space = description.rfind(' ', kWidth - column);
    if (space == std::string_view::npos) break;
    text.append(description.substr(0, space)).append("\n").append(column, ' ');
    description.remove_prefix(space + 1);
  }
  return text.append(description).append("\n");
}

std::string flag_section(std::string_view title, const std::vector<FlagHelp>& flags) {
  constexpr std::size_t kColumn = 28;
  if (flags.empty()) return "";
  std::string text = "\n" + std::string(title) + ":\n";
  for (const FlagHelp& flag : flags) text += help_entry(flag.usage, flag.description, kColumn);
  return text;
}

// The settings that most people give as flags.
constexpr std::pair<std::string_view, std::string_view> kSettingFlags[] = {
    {"--addr HOST:PORT", "address of the HTTP API and the web interface"},
    {"--data-dir DIR", "data directory; empty keeps all data in memory"},
    {"--retention DURATION", "how long to keep events; 0 keeps them forever"},
    {"--auth", "require API keys"},
    {"--tls", "serve HTTPS, with a self-signed certificate unless one is given"},
    {"--tls-cert FILE", "TLS certificate (PEM)"},
    {"--tls-key FILE", "TLS private key (PEM)"},
    {"--s3-bucket NAME", "store segments in this S3 bucket"},
    {"--s3-region NAME", "region of the bucket"},
    {"--s3-prefix TEXT", "key prefix within the bucket"},
    {"--no-ui", "do not serve the web interface"},
    {"--SECTION.KEY VALUE", "any setting, such as --storage.compression zstd (see lynxdb config)"},
};

}  // namespace

std::span<const CommandGroup> command_groups() { return kCommandGroups; }

std::span<const Command* const> commands() {
  static const std::vector<const Command*> kAll = [] {
    std::vector<const Command*> all;
    for (const CommandGroup& group : kCommandGroups)
      all.insert(all.end(), group.commands.begin(), group.commands.end());
    return all;
  }();
  return kAll;
}

const Command* find_command(std::string_view word) {
  for (const Command* command : commands())
    if (word == command->name || (!command->alias.empty() && word == command->alias))
      return command;
  return nullptr;
}

std::vector<FlagHelp> flag_help(void (*declare_flags)(FlagSet&, Arguments&)) {
  Arguments unused;
  FlagSet flags;
  declare_flags(flags, unused);
  std::vector<FlagHelp> help;
  for (const FlagSet::Flag& flag : flags.flags()) help.push_back({flag_usage(flag), flag.help});
  if (flags.takes_settings())
    for (const auto& [usage, description] : kSettingFlags)
      help.push_back({"    " + std::string(usage), std::string(description)});
  return help;
}

std::string call_text(const Command& command) {
  std::string text = "lynxdb " + std::string(command.name);
  if (!command.arguments.empty()) text += " " + std::string(command.arguments);
  return text;
}

std::string command_help(const Command& command) {
  std::string text = "usage: " + call_text(command);
  text += " [flags]\n\n" + std::string(command.summary) + "\n";
  if (!command.alias.empty()) text += "\nAlias: " + std::string(command.alias) + "\n";
  return text + flag_section("Flags", flag_help(command.declare_flags)) +
         flag_section("Global flags", flag_help(declare_global_flags));
}

std::string overview_help() {
  std::string text =
      "LynxDB: log analytics with SPL2\n\n"
      "usage: lynxdb COMMAND [arguments] [flags]\n"
      "       lynxdb 'QUERY' FILE...\n"
      "       ... | lynxdb 'QUERY'\n";
  constexpr std::size_t kColumn = 22;
  for (const CommandGroup& group : kCommandGroups) {
    text += "\n" + std::string(group.title) + ":\n";
    for (const Command* command : group.commands) {
      const std::string alias = command->alias.empty() ? "" : ", " + std::string(command->alias);
      text += help_entry(std::string(command->name) + alias, command->summary, kColumn);
    }
  }
  return text + flag_section("Global flags", flag_help(declare_global_flags)) +
         "\nRun `lynxdb help COMMAND` for details, or `lynxdb examples` for example queries.\n"
         "`lynxdb help commands` lists the commands of queries, such as spotlight, which finds "
         "what\n"
         "changed: lynxdb query --since 1h '| spotlight'\n";
}

int wrong_arguments(const Session& session, const Command& command, std::string_view message) {
  session.console.error(message, "usage: " + call_text(command) + " [flags]");
  const bool takes_logs = command.words_before_files > 0 || &command == &kIngestCommand ||
                          &command == &kImportCommand || &command == &kFormatsCommand;
  const std::vector<std::string>& words = session.arguments.positionals;
  if (std::error_code ignored;
      !takes_logs && !words.empty() && std::filesystem::is_regular_file(words.front(), ignored))
    session.console.hint("to search the file for this word: lynxdb query " + session.command_word +
                         " " + words.front());
  return kExitUsage;
}

int unknown_action(const Session& session, const Command& command, std::string_view what,
                   const std::string& word, std::span<const std::string_view> actions) {
  const auto nearest = base::suggest(word, actions);
  return wrong_arguments(
      session, command,
      std::string(what) + " '" + word + "'" + (nearest ? ": did you mean " + *nearest + "?" : ""));
}

}  // namespace lynxdb::cli
