#include "cli/shell/history_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <system_error>
#include "cli/user_files.h"

namespace lynxdb::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kLinesMax = 1000;

// "" when there is no home.
std::string history_path() { return user_file("XDG_STATE_HOME", ".local/state", "history"); }

// Queries may hold what is nobody else's business.
bool write_lines(const std::string& path, const std::string& lines, int flags) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | flags, 0600);
  if (file < 0) return false;
  const bool written =
      ::write(file, lines.data(), lines.size()) == static_cast<ssize_t>(lines.size());
  ::close(file);
  return written;
}

void shorten(const std::string& path, const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += line + "\n";
  const std::string fresh = path + "." + std::to_string(::getpid());
  std::error_code failed;
  if (write_lines(fresh, text, O_TRUNC)) fs::rename(fresh, path, failed);
  fs::remove(fresh, failed);
}

}  // namespace

std::vector<std::string> remembered_lines() {
  const std::string path = history_path();
  std::ifstream file(path);
  std::vector<std::string> lines;
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  if (lines.size() <= kLinesMax) return lines;
  const bool is_long = lines.size() > 2 * kLinesMax;
  lines.erase(lines.begin(), lines.end() - kLinesMax);
  if (is_long) shorten(path, lines);
  return lines;
}

void remember_line(const std::string& line) {
  const std::string path = history_path();
  if (path.empty()) return;
  std::error_code failed;
  fs::create_directories(fs::path(path).parent_path(), failed);
  write_lines(path, line + "\n", O_APPEND);
}

}  // namespace lynxdb::cli
