// lynxdb watch: the same query every few seconds; on a terminal, each answer takes the place of the
// one before.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <thread>
#include <utility>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/query/index_flag.h"
#include "cli/query/query_setup.h"
#include "cli/query/query_watch.h"
#include "cli/query/run_query.h"
#include "cli/terminal/screen.h"
#include "data/event/time/time_format.h"
#include "platform/base/mutex.h"

namespace lynxdb::cli {
namespace {

using std::chrono::milliseconds;

void declare_watch_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--every,-n", "DURATION", arguments.declare<RepeatFlags>().every,
              "refresh interval (default 5s)");
  declare_repeated_query_flags(flags, arguments);
  declare_index_flag(flags, arguments);
}

std::string title_of(const std::string& query, milliseconds every) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const std::int64_t ns = std::chrono::duration_cast<std::chrono::nanoseconds>(now).count();
  return fmt::format("{} UTC, every {}s: {}", event::format_time(ns, "%H:%M:%S", event::TimeZone()),
                     static_cast<double>(every.count()) / 1000, query);
}

// What a query says beside its rows; on standard error it would be painted over.
class ScreenHints {
 public:
  void add(std::string_view hint) {
    const base::MutexLock lock(mutex_);
    lines_ += fmt::format("hint: {}\n", hint);
  }
  std::string take() {
    const base::MutexLock lock(mutex_);
    return std::exchange(lines_, "");
  }

 private:
  base::Mutex mutex_;
  std::string lines_ GUARDED_BY(mutex_);
};

int run_watch_command(const Session& given) {
  const std::vector<std::string>& words = given.arguments.positionals;
  if (words.size() != 1)
    return wrong_arguments(given, kWatchCommand, "watch takes one query, in quotes");
  if (std::ranges::find(given.arguments.files, "-") != given.arguments.files.end())
    return wrong_arguments(given, kWatchCommand, "standard input can be read only once");
  if (given.arguments.files.empty() && given.streams.input == InputKind::kData)
    given.console.hint(
        "watch queries the server and does not read standard input; for a file: lynxdb watch QUERY "
        "FILE");
  const milliseconds every = TRY(or_usage_error(given, repeat_interval(given, milliseconds(5000))));
  Session session = given;
  session.streams.input = InputKind::kNone;
  session.arguments.no_stats = true;
  const bool in_place = session.streams.output_is_terminal;
  ScreenHints hints;
  const auto take_hint = [&](std::string_view hint) {
    if (!given.arguments.quiet) hints.add(hint);
  };
  if (in_place) {
    session.arguments.quiet = true;
    session.arguments.no_color = true;
    session.console =
        Console({.quiet = true, .color = given.streams.color_wanted, .take_hint = take_hint});
  }
  bool answered = false;
  while (true) {
    const auto next = std::chrono::steady_clock::now() + every;
    const TerminalSize size = terminal_size();
    session.streams.output_width = size.width;
    std::string answer;
    session.captured = in_place ? &answer : nullptr;
    const int code = run_query(session, words.front());
    // A server may be away for a while; what never worked will not.
    if (code == kExitInterrupted || (code != kExitOk && !answered)) return code;
    if (last_query_was_signalled()) return kExitInterrupted;
    const std::string lines = hints.take() + answer;
    if (in_place && code == kExitOk)
      show_screen(title_of(words.front(), every), lines.empty() ? "no events match\n" : lines,
                  !answered);
    answered = true;
    std::this_thread::sleep_until(next);
  }
}

}  // namespace

const Command kWatchCommand = {.name = "watch",
                               .arguments = "QUERY [FILE...]",
                               .summary = "rerun a query every few seconds",
                               .declare_flags = declare_watch_flags,
                               .run = run_watch_command,
                               .words_before_files = 1};

}  // namespace lynxdb::cli
