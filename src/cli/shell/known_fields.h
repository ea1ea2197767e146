// The fields that a shell's events have, for completion.
#pragma once

#include <string>
#include <vector>

#include "cli/exit_code.h"
#include "cli/session.h"

namespace lynxdb::cli {

// Asks the server, or looks at the first events of the files: so it also tells at once when there
// is nothing to ask.
OrExit<std::vector<std::string>> find_fields(const Session& session);

}  // namespace lynxdb::cli
