// lynxdb cluster recover: a cluster that lost most of its disks continues from one node.
#pragma once

#include <string>

#include "cli/session.h"

namespace lynxdb::cli {

// Works on the stopped node of the configuration, and only previews without --yes. Returns the exit
// code.
int recover_cluster(const Session& session, const std::string& operand);

}  // namespace lynxdb::cli
