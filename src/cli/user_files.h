// Files that are the user's own.
#pragma once

#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::cli {

// Below $VARIABLE/lynxdb or ~/BELOW_HOME/lynxdb; "" when there is no home.
std::string user_file(const char* variable, std::string_view below_home, std::string_view name);
inline std::string user_config_file(std::string_view name) {
  return user_file("XDG_CONFIG_HOME", ".config", name);
}

// Whole or not at all, and readable by nobody else. Makes its directory. Errors: kIo.
Result<> write_private_file(const std::string& path, std::string_view content);

}  // namespace lynxdb::cli
