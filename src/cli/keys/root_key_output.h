// Where a server puts the root key that it has made: never into its log.
#pragma once

#include <string_view>

#include "cli/terminal/server_log.h"
#include "platform/config/server_config.h"

namespace lynxdb::cli {

// To auth.root_key_file; else to standard output; else, where that is the journal or nothing, to
// root.key in the data directory. The log says which.
void tell_root_key(std::string_view token, const config::ServerConfig& config,
                   const ServerLog& log);

}  // namespace lynxdb::cli
