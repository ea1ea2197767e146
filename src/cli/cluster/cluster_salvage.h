// lynxdb cluster salvage [restore|discard]: the events that replicas kept when their partition
// continued without them.
#pragma once

#include <string>

#include "cli/command.h"

namespace lynxdb::cli {

// `action` is "", "restore" or "discard". Returns the exit code.
int salvage_cluster(const Session& session, const std::string& action);

}  // namespace lynxdb::cli
