// lynxdb import URL: copies a time range from a running log store, and compares the counts.
#pragma once

#include "cli/session.h"

namespace lynxdb::cli {

// Returns the exit code.
int import_history(const Session& session);

}  // namespace lynxdb::cli
