// lynxdb ingest --follow (docs/guide/follow.md).
#pragma once

#include "cli/session.h"

namespace lynxdb::cli {

// Runs until a signal stops it. Gives the exit code.
int follow_files(const Session& session);

}  // namespace lynxdb::cli
