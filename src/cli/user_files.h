// Files that are the user's own.
#pragma once

#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::cli {

// Below $XDG_CONFIG_HOME/lynxdb or ~/.config/lynxdb; "" when there is no home.
std::string user_config_file(std::string_view name);

// Whole or not at all, and readable by nobody else. Makes its directory. Errors: kIo.
Result<> write_private_file(const std::string& path, std::string_view content);

}  // namespace lynxdb::cli
