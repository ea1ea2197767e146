// lynxdb alerts: the state of alert rules, their history, silences and receivers.
#include <algorithm>
#include <array>
#include <limits>
#include <ranges>

#include "cli/alerts/alert_actions.h"
#include "cli/command.h"
#include "cli/exit_code.h"

namespace lynxdb::cli {
namespace {

struct AlertAction {
  std::string_view name;
  std::string_view operands;  // For the usage line.
  std::size_t operands_min;
  std::size_t operands_max;
  std::string_view flags;  // Those it takes besides --timeout, each followed by a space.
  int (*run)(const Session&, AlertOperands);
};

constexpr std::size_t kAnyOperands = std::numeric_limits<std::size_t>::max();
constexpr auto kAlertActions = std::to_array<AlertAction>({
    {"list", "[RULE]", 0, 1, "--group ", list_alert_rules},
    {"history", "[RULE]", 0, 1, "--group --since --from --to --limit --team ", show_alert_history},
    {"silence", "RULE [LABEL=VALUE...]", 1, kAnyOperands,
     "--group --from --tz --for --comment --dry-run --team ", add_silence},
    {"silences", "", 0, 0, "", list_silences},
    {"unsilence", "ID", 1, 1, "", remove_silence},
    {"receivers", "", 0, 0, "", list_receivers},
    {"test", "RULES [LOG_FILE...]", 1, kAnyOperands,
     "--since --from --to --expect --sourcetype --encoding --tz --dialect ", test_alert_rules},
    {"test-receiver", "NAME", 1, 1, "--team ", test_receiver},
});

void declare_alerts_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<AlertsFlags>();
  flags.value("--group", "NAME", own.group, "list, history, silence: only this group of rules");
  flags.value("--team", "NAME", arguments.team, "history, silence, test-receiver: whose it is");
  flags.value("--since,-s", "DURATION", arguments.since, "history, test: how far back to look");
  flags.value("--from", "TIME", arguments.from,
              "history, test: start of the time range; silence: when it begins");
  flags.value("--to", "TIME", arguments.to, "history, test: end of the time range");
  flags.value("--limit", "N", own.history_limit, "history: number of entries (default 100)");
  flags.value("--for", "DURATION", own.silence_for, "silence: how long (default 1h)");
  flags.value("--comment", "TEXT", own.description, "silence: the reason");
  flags.toggle("--dry-run", arguments.dry_run, "silence: only show how many alerts it would mute");
  flags.value("--expect", "FILE", own.expect, "test: fail unless the result equals this file");
  flags.value("--sourcetype", "FORMAT", arguments.sourcetype, "test: format of the log files");
  flags.value("--encoding", "NAME", arguments.encoding, "test: encoding of the log files");
  flags.value("--dialect", "NAME", arguments.dialect, "test: language of rules that name none");
  declare_zone_flag(flags, arguments);
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
}

// Ignoring a flag could do harm: `unsilence ID --dry-run`, `silence RULE --to 18:00`.
std::optional<std::string> misplaced_alert_flag(const AlertAction& action, Arguments arguments) {
  FlagSet flags;
  declare_alerts_flags(flags, arguments);
  for (const FlagSet::Flag& flag : flags.flags()) {
    const std::string& name = flag.names.front();
    const bool is_given =
        flag.toggle != nullptr ? *flag.toggle : flag.value != nullptr && *flag.value;
    if (is_given && name != "--timeout" && action.flags.find(name + " ") == std::string_view::npos)
      return name;
  }
  return std::nullopt;
}

int run_alerts_command(const Session& session) {
  const AlertOperands words = session.arguments.positionals;
  const std::string name = words.empty() ? "list" : words.front();
  const auto* const action = std::ranges::find(kAlertActions, name, &AlertAction::name);
  if (action == kAlertActions.end())
    return unknown_action(
        session, kAlertsCommand, "unknown action", name,
        std::views::transform(kAlertActions, &AlertAction::name) | std::ranges::to<std::vector>());
  const AlertOperands operands = words.subspan(words.empty() ? 0 : 1);
  const std::optional<std::string> flag = misplaced_alert_flag(*action, session.arguments);
  if (!flag && operands.size() >= action->operands_min && operands.size() <= action->operands_max)
    return action->run(session, operands);
  return usage_error(session,
                     flag ? *flag + " does not apply to alerts " + name
                          : "wrong number of arguments for alerts " + name,
                     "usage: lynxdb alerts " + name + " " + std::string(action->operands));
}

}  // namespace

const Command kAlertsCommand = {
    .name = "alerts",
    .arguments = "[list|history|silence|silences|unsilence|receivers|test-receiver|test] [...]",
    .summary = "show, silence and test alert rules",
    .declare_flags = declare_alerts_flags,
    .run = run_alerts_command};

}  // namespace lynxdb::cli
