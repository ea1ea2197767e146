// `lynxdb status` and `lynxdb cluster nodes`: a summary on a terminal, and every field with --all,
// --format or a pipe.
#pragma once

#include <string>

#include "cli/session.h"

namespace lynxdb::cli {

struct OverviewFlags {
  bool all = false;
};

// `json` is the data of GET /api/v1/status. Gives the exit code.
int print_status(const Session& session, const std::string& json);
// `json` is the data of GET /api/v1/cluster/status. Gives the exit code.
int print_nodes(const Session& session, const std::string& json);

}  // namespace lynxdb::cli
