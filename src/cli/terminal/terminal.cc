#include "cli/terminal/terminal.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <string_view>

namespace lynxdb::cli {
namespace {

InputKind input_kind() {
  struct stat status{};
  if (::fstat(STDIN_FILENO, &status) != 0) return InputKind::kNone;
  const bool data = S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode) || S_ISREG(status.st_mode);
  return data ? InputKind::kData : InputKind::kNone;
}

void occupy_if_closed(int descriptor, int flags) {
  if (::fcntl(descriptor, F_GETFD) != -1 || errno != EBADF) return;
  const int opened = ::open("/dev/null", flags);
  if (opened < 0 || opened == descriptor) return;
  ::dup2(opened, descriptor);
  ::close(opened);
}

bool environment_wants_color() {
  const char* no_color = std::getenv("NO_COLOR");
  const char* term = std::getenv("TERM");
  if (no_color != nullptr && *no_color != '\0') return false;
  return term == nullptr || std::string_view(term) != "dumb";
}

}  // namespace

TerminalSize terminal_size() {
  winsize size{};
  TerminalSize found;
  if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0) return found;
  if (size.ws_col != 0) found.width = size.ws_col;
  if (size.ws_row != 0) found.height = size.ws_row;
  return found;
}

StandardStreams examine_standard_streams() {
  StandardStreams streams;
  streams.input = input_kind();
  // In this order, so that each open gets the lowest free descriptor. Opened for the wrong
  // direction: reading or writing gives EBADF, as it did before.
  occupy_if_closed(STDIN_FILENO, O_WRONLY);
  occupy_if_closed(STDOUT_FILENO, O_RDONLY);
  occupy_if_closed(STDERR_FILENO, O_RDWR);
  streams.output_is_terminal = ::isatty(STDOUT_FILENO) == 1;
  streams.error_is_terminal = ::isatty(STDERR_FILENO) == 1;
  if (streams.output_is_terminal) streams.output_width = terminal_size().width;
  streams.color_wanted = environment_wants_color();
  return streams;
}

}  // namespace lynxdb::cli
