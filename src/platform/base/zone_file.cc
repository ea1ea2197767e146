#include "platform/base/zone_file.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <string>

#include "platform/base/ascii.h"

namespace lynxdb::base {
namespace {

constexpr std::size_t kNameBytesMax = 40;  // The longest has 30.

std::string zone_directory() {
  const char* directory = std::getenv("TZDIR");
  return directory != nullptr && *directory != '\0' ? directory : "/usr/share/zoneinfo";
}

// Names become paths: no dots, nothing absolute, one spelling each.
bool may_be_name(std::string_view name) {
  return !name.empty() && name.size() <= kNameBytesMax && is_alpha(name.front()) &&
         name.back() != '/' && name.find("//") == std::string_view::npos &&
         std::all_of(name.begin(), name.end(), [](char c) {
           return is_alphanumeric(c) || c == '/' || c == '_' || c == '-' || c == '+';
         });
}

}  // namespace

bool is_zone_name(std::string_view name) {
  if (!may_be_name(name)) return false;
  struct stat status{};
  const std::string path = zone_directory() + "/" + std::string(name);
  return ::stat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode);
}

bool has_zone_data() {
  struct stat status{};
  return ::stat((zone_directory() + "/Europe").c_str(), &status) == 0;
}

}  // namespace lynxdb::base
