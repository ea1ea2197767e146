#include "cli/user_files.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>

namespace lynxdb::cli {

std::string user_file(const char* variable, std::string_view below_home, std::string_view name) {
  const char* xdg = std::getenv(variable);
  if (xdg != nullptr && *xdg != '\0') return std::string(xdg) + "/lynxdb/" + std::string(name);
  const char* home = std::getenv("HOME");
  if (home == nullptr || *home == '\0') return "";
  return std::string(home) + "/" + std::string(below_home) + "/lynxdb/" + std::string(name);
}

Result<> write_private_file(const std::string& path, std::string_view content) {
  std::error_code ignored;  // Making the file tells.
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  std::string fresh = path + ".XXXXXX";
  const int file = ::mkostemp(fresh.data(), O_CLOEXEC);
  const bool is_written =
      file >= 0 &&
      ::write(file, content.data(), content.size()) == static_cast<ssize_t>(content.size()) &&
      ::rename(fresh.c_str(), path.c_str()) == 0;
  const int why = errno;
  if (file >= 0) ::close(file);
  if (is_written) return {};
  if (file >= 0) ::unlink(fresh.c_str());
  return Error{ErrorCode::kIo, "cannot write " + path + ": " + std::strerror(why)};
}

}  // namespace lynxdb::cli
