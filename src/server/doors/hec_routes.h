// Splunk's HTTP Event Collector before its routes exist.
#pragma once

#include <optional>

#include "server/http/errors.h"
#include "server/http/message.h"

namespace lynxdb::server {

// What a server that is starting tells a client of the collector; nullopt for other paths.
std::optional<Response> hec_while_starting(const Request& request, const ApiError& why);

}  // namespace lynxdb::server
