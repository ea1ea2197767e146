// The plan of a query over files and standard input.
#pragma once

#include <string>

#include "cli/session.h"

namespace lynxdb::cli {

// Prints the plan of `text` without running it. Returns the exit code; errors were reported.
int explain_query(const Session& session, const std::string& text);

}  // namespace lynxdb::cli
