// Shows what a request would change among the definitions, asks if that loses something, and then
// makes exactly that change.
#pragma once

#include <string>
#include <string_view>

#include "cli/session.h"

namespace lynxdb::cli {

// Honours --team, --dry-run, --yes and --format. Gives the exit code.
int preview_and_commit(const Session& session, std::string_view method, const std::string& path,
                       const std::string& body = "");

}  // namespace lynxdb::cli
