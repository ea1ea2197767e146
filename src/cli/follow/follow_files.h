// lynxdb ingest --follow (docs/guide/follow.md).
#pragma once

#include <string>
#include <vector>

#include "cli/session.h"

namespace lynxdb::cli {

struct IngestFlags {
  bool follow = false;
  std::vector<std::string> excluded_files;
};

// Runs until a signal stops it. Gives the exit code.
int follow_files(const Session& session);

}  // namespace lynxdb::cli
