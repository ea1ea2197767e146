#include "cli/backup/reporting.h"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "cli/remote/server_failure.h"

namespace lynxdb::cli {

TransferDisplay::TransferDisplay(const Session& session, const std::string& verb,
                                 const backup::Progress& progress) {
  if (session.arguments.quiet) return;
  const auto text = [verb, &progress] {
    if (progress.objects_total == 0) return std::string("preparing");
    return fmt::format("{} {} of {}, {} of {} objects", verb,
                       rounded_size_text(progress.bytes_done),
                       rounded_size_text(progress.bytes_total), progress.objects_done.load(),
                       progress.objects_total.load());
  };
  if (session.streams.error_is_terminal) {
    line_.show([text](std::string_view time) { return fmt::format("{} ({})", text(), time); });
    thread_.start([this] {
      line_.draw();
      return std::chrono::milliseconds(200);
    });
  } else {
    thread_.start([&session, text, is_first = true]() mutable {
      if (!std::exchange(is_first, false)) session.console.note(text());
      return std::chrono::seconds(10);
    });
  }
}

void TransferDisplay::stop() {
  thread_.stop();
  line_.stop();
}

std::string rounded_size_text(std::uint64_t bytes) {
  constexpr std::array kSizeUnits = {"B", "KB", "MB", "GB", "TB"};
  auto size = static_cast<double>(bytes);
  std::size_t unit = 0;
  for (; size >= 1024 && unit + 1 < kSizeUnits.size(); ++unit) size /= 1024;
  return fmt::format("{:.{}f} {}", size, unit == 0 ? 0 : 1, kSizeUnits[unit]);
}

int backup_exit_code(const Session& session, const Result<int>& outcome) {
  if (outcome) return *outcome;
  const ExitCode code = report_failure(session.console, outcome.error());
  return outcome.error().code == ErrorCode::kForbidden ? kExitAccess : code;
}

}  // namespace lynxdb::cli
