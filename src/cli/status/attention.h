// What an operator should look at in a server's status.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/status/readable.h"

namespace lynxdb::cli::status {

// One text per item, the most urgent first. `status` is the data of GET /api/v1/status.
std::vector<std::string> attention_items(const Json& status, std::int64_t now_ns);

}  // namespace lynxdb::cli::status
