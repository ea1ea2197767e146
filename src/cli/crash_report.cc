#include "cli/crash_report.h"

#include <absl/debugging/symbolize.h>
#include <execinfo.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <climits>
#include <csignal>
#include <utility>

#include "cli/build_info.h"

// Defined by the linker. NOLINTNEXTLINE(readability-identifier-naming)
extern "C" char __executable_start, etext;

namespace lynxdb::cli {
namespace {

constexpr std::array<std::pair<int, const char*>, 6> kFatalSignals = {{{SIGSEGV, "SIGSEGV"},
                                                                       {SIGABRT, "SIGABRT"},
                                                                       {SIGBUS, "SIGBUS"},
                                                                       {SIGILL, "SIGILL"},
                                                                       {SIGFPE, "SIGFPE"},
                                                                       {SIGTRAP, "SIGTRAP"}}};
constexpr int kCrashFramesMax = 64;

// The heap may be corrupt, so the handler does not allocate.
std::array<char, PATH_MAX> crash_path{};
std::array<char, std::size_t{32} << 10U> crash_text{};
std::size_t crash_text_bytes = 0;

template <typename... Values>
void add_crash_line(fmt::format_string<Values...> format, Values&&... values) {
  char* const line = crash_text.data() + crash_text_bytes;
  const std::size_t room = crash_text.size() - crash_text_bytes;
  const std::size_t size =
      std::min(room, fmt::format_to_n(line, room, format, std::forward<Values>(values)...).size);
  crash_text_bytes += size;
  [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, line, size);
}

void add_crash_frame(int number, const char* address) {
  std::array<char, 400> name{};
  // A return address may already belong to the next function.
  const bool is_named =
      absl::Symbolize(address - (number > 0 ? 1 : 0), name.data(), static_cast<int>(name.size()));
  const auto at = reinterpret_cast<std::uintptr_t>(address);
  const auto start = reinterpret_cast<std::uintptr_t>(&__executable_start);
  const bool is_ours = at >= start && at < reinterpret_cast<std::uintptr_t>(&etext);
  add_crash_line("  #{} {}{:#x} {}\n", number, is_ours ? "lynxdb+" : "", is_ours ? at - start : at,
                 is_named ? name.data() : "?");
}

void save_crash_text() {
  const int file = ::open(crash_path.data(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0640);
  if (file < 0) return;
  [[maybe_unused]] const ssize_t written = ::write(file, crash_text.data(), crash_text_bytes);
  ::close(file);
}

void on_fatal_signal(int signal) {
  constexpr unsigned kReportSecondsMax = 10;  // A hung disk must not keep the process alive.
  constexpr int kHandlerFrames = 2;           // This function and the kernel's trampoline.
  static std::atomic<bool> is_reporting{false};
  while (is_reporting.exchange(true)) ::pause();
  ::alarm(kReportSecondsMax);
  const BuildInfo build = build_info();
  for (const auto& [number, name] : kFatalSignals)
    if (number == signal)
      add_crash_line("lynxdb {} ({}) crashed with {}; please report this:\n", build.version,
                     build.commit, name);
  std::array<void*, kCrashFramesMax> frames{};
  const int count = ::backtrace(frames.data(), kCrashFramesMax);
  for (int i = kHandlerFrames; i < count; ++i)
    add_crash_frame(i - kHandlerFrames, static_cast<char*>(frames[static_cast<std::size_t>(i)]));
  save_crash_text();
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

}  // namespace

void report_crashes() {
  void* frame = nullptr;
  ::backtrace(&frame, 1);  // The first call loads the unwinder, which allocates.
  struct sigaction action{};
  action.sa_handler = on_fatal_signal;
  action.sa_flags = SA_ONSTACK;
  ::sigaddset(&action.sa_mask, SIGPIPE);
  for (const auto& [number, name] : kFatalSignals) ::sigaddset(&action.sa_mask, number);
  for (const auto& [number, name] : kFatalSignals) {
    struct sigaction previous{};
    if (::sigaction(number, nullptr, &previous) == 0 && previous.sa_handler == SIG_DFL)
      ::sigaction(number, &action, nullptr);
  }
}

void save_crashes_in(const std::string& directory) {
  const std::string path = directory + "/" + kCrashFile;
  crash_path.fill('\0');
  if (!directory.empty() && path.size() < crash_path.size())
    path.copy(crash_path.data(), path.size());
}

}  // namespace lynxdb::cli
