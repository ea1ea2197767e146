// --index: what a query on a server reads unless it names an index itself.
#pragma once

#include <string>

#include "cli/session.h"
#include "platform/base/result.h"

namespace lynxdb::cli {

void declare_index_flag(FlagSet& flags, Arguments& arguments);
// All flags of `count` and `sample`.
void declare_filter_flags(FlagSet& flags, Arguments& arguments);

// The query with a FROM for --index, so that any version of the server understands it. Errors:
// kInvalidArgument (no server, not a list of names, LogQL).
Result<std::string> in_chosen_index(const Session& session, const std::string& text);

}  // namespace lynxdb::cli
