#include "cli/shell/history_file.h"

#include <fcntl.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <system_error>
#include "cli/user_files.h"

namespace lynxdb::cli {
namespace {

constexpr std::size_t kLinesMax = 1000;

// "" when there is no home.
std::string history_path() { return user_file("XDG_STATE_HOME", ".local/state", "history"); }

}  // namespace

std::vector<std::string> remembered_lines() {
  const std::string path = history_path();
  std::ifstream file(path);
  std::vector<std::string> lines;
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  if (lines.size() <= kLinesMax) return lines;
  const bool is_long = lines.size() > 2 * kLinesMax;
  lines.erase(lines.begin(), lines.end() - kLinesMax);
  if (is_long) (void)write_private_file(path, fmt::format("{}\n", fmt::join(lines, "\n")));
  return lines;
}

void remember_line(const std::string& line) {
  const std::string path = history_path();
  if (path.empty()) return;
  std::error_code failed;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), failed);
  // Queries may hold what is nobody else's business.
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_APPEND, 0600);
  if (file < 0) return;
  [[maybe_unused]] const ssize_t written = ::write(file, (line + "\n").data(), line.size() + 1);
  ::close(file);
}

}  // namespace lynxdb::cli
