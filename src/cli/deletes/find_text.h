// lynxdb verify --find: searches data directories, buckets and backups for a text.
#pragma once

#include <string>

#include "cli/session.h"

namespace lynxdb::cli {

// The locations are the positional arguments. Gives the exit code: 1 if the text was found, or
// else kExitUndecided if a file could not be decoded.
int find_stored_text(const Session& session, const std::string& text);

}  // namespace lynxdb::cli
