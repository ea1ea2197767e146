#include "cli/terminal/screen.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <string>

#include "cli/status/readable.h"
#include "platform/base/units.h"

namespace lynxdb::cli {
namespace {

using std::chrono::milliseconds;

// Cut to the terminal: what wraps would push the rest out of its place.
std::string screen_line(std::string_view text, std::size_t width) {
  return status::clipped(visible_text(text), width);
}

// The answer under a line that says what it is, from the top left corner on.
std::string screen(std::string_view title, std::string_view answer, const TerminalSize& size) {
  std::string text = "\x1b[H" + screen_line(title, size.width) + "\x1b[K\r\n\x1b[K";
  const auto lines = static_cast<std::size_t>(std::ranges::count(answer, '\n'));
  // Below the title, an empty line and the cursor's.
  const std::size_t room = std::max<std::size_t>(size.height, 5) - 3;
  const std::size_t shown = lines <= room ? lines : room - 1;
  for (std::size_t i = 0; i < shown; ++i) {
    const std::size_t end = answer.find('\n');
    text += "\r\n" + screen_line(answer.substr(0, end), size.width) + "\x1b[K";
    answer.remove_prefix(end + 1);
  }
  if (shown < lines) text += fmt::format("\r\n... {} more lines\x1b[K", lines - shown);
  return text + "\r\n\x1b[J";
}

void put(std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(STDOUT_FILENO, text.data(), text.size());
    if (written <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

}  // namespace

Result<milliseconds> repeat_interval(const Session& session, milliseconds usual) {
  constexpr milliseconds kLeast{100};
  const auto& own = session.arguments.own<RepeatFlags>();
  if (!own.every) return usual;
  // As watch(1) takes it: a number of seconds.
  std::string text = *own.every;
  if (text.find_first_not_of("0123456789") == std::string::npos) text += "s";
  auto duration = base::parse_duration_setting(text);
  if (!duration.has_value()) return std::move(duration.error()).in("--every");
  return std::max(std::chrono::duration_cast<milliseconds>(*duration), kLeast);
}

void show_screen(std::string_view title, std::string_view lines, bool is_first) {
  const TerminalSize size = terminal_size();
  if (is_first) put(std::string(size.height, '\n'));
  put(screen(title, lines, size));
}

}  // namespace lynxdb::cli
