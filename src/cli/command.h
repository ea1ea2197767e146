// The commands of the `lynxdb` program. Each lives in commands/<name>.cc.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/session.h"

namespace lynxdb::cli {

struct Command {
  std::string_view name;
  std::string_view alias{};
  std::string_view arguments{};  // "QUERY", for the usage line. If empty, any are refused.
  std::string_view summary;
  // Its own, beside the global ones.
  void (*declare_flags)(FlagSet&, Arguments&) = [](FlagSet&, Arguments&) {};
  int (*run)(const Session& session);  // The exit code.
  bool reads_settings = true;          // Otherwise it works whatever is in the configuration.
  // How many words stand before the names of files (file_words.h); 0: it takes no files there.
  std::size_t words_before_files = 0;
  bool checks_arguments = false;  // `run` does so itself, although `arguments` is empty.
};

extern const Command kQueryCommand;
extern const Command kServerCommand;
extern const Command kAlertsCommand;
extern const Command kApplyCommand;
extern const Command kDefinitionsCommand;
extern const Command kIngestCommand;
extern const Command kImportCommand;
extern const Command kExportCommand;
extern const Command kExplainCommand;
extern const Command kShellCommand;
extern const Command kMcpCommand;
extern const Command kWatchCommand;
extern const Command kDiffCommand;
extern const Command kDashboardsCommand;
extern const Command kTailCommand;
extern const Command kTopCommand;
extern const Command kJobsCommand;
extern const Command kSavedCommand;
extern const Command kSaveCommand;
extern const Command kRunCommand;
extern const Command kCountCommand;
extern const Command kSampleCommand;
extern const Command kFieldsCommand;
extern const Command kLastCommand;
extern const Command kFormatsCommand;
extern const Command kStatusCommand;
extern const Command kHealthCommand;
extern const Command kCacheCommand;
extern const Command kIndexesCommand;
extern const Command kLookupsCommand;
extern const Command kMvCommand;
extern const Command kDeleteCommand;
extern const Command kDeletesCommand;
extern const Command kShippersCommand;
extern const Command kPipelinesCommand;
extern const Command kUsageCommand;
extern const Command kClusterCommand;
extern const Command kKeysCommand;
extern const Command kLoginCommand;
extern const Command kLogoutCommand;
extern const Command kConfigCommand;
extern const Command kDoctorCommand;
extern const Command kBackupCommand;
extern const Command kRestoreCommand;
extern const Command kVerifyCommand;
extern const Command kDemoCommand;
extern const Command kBenchCommand;
extern const Command kExamplesCommand;
extern const Command kCompletionCommand;
extern const Command kVersionCommand;
extern const Command kHelpCommand;

struct CommandGroup {
  std::string_view title;
  std::span<const Command* const> commands;
};

// In the order of the help text.
std::span<const CommandGroup> command_groups();
std::span<const Command* const> commands();
// By name or alias; null when there is none.
const Command* find_command(std::string_view word);

struct FlagHelp {
  std::string usage;  // "-s, --since DURATION"; indented if there is no short name.
  std::string description;
};
std::vector<FlagHelp> flag_help(void (*declare_flags)(FlagSet&, Arguments&));
// "lynxdb query QUERY".
std::string call_text(const Command& command);

// "usage: lynxdb query QUERY [flags]" and the flags.
std::string command_help(const Command& command);
// All commands with their summaries.
std::string overview_help();

// Reports arguments that the command does not take, with its usage, and gives kExitUsage.
int wrong_arguments(const Session& session, const Command& command, std::string_view message);
// The same for "`what` 'WORD'", with the nearest of `actions`.
int unknown_action(const Session& session, const Command& command, std::string_view what,
                   const std::string& word, std::span<const std::string_view> actions);

}  // namespace lynxdb::cli
