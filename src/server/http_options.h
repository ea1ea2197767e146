// What the configuration means to the listener.
#pragma once

#include "platform/config/server_config.h"
#include "server/http/http_server.h"

namespace lynxdb::server {

// Without TLS and threads.
HttpOptions http_options(const config::ServerConfig& config);

}  // namespace lynxdb::server
