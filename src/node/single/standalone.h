// A server that is alone: it leads the one partition that there is, and its metadata are its own.
#pragma once

#include <memory>

#include "node/instance.h"

namespace lynxdb::node {

// Errors: as Instance::start.
Result<std::unique_ptr<Instance>> start_standalone(const config::ServerConfig& config,
                                                   StartOptions options, Log log);

}  // namespace lynxdb::node
