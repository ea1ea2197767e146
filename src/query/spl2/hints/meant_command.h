// Searches that look like a command: `staats count` looks for two words.
#pragma once

#include <cstddef>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// For a search that starts at `start`, and was read: a hint when its first word is nearly a command
// and the others are what that command takes, or when it ends in a command without a pipe.
void hint_at_meant_command(Context& context, std::size_t start, const SearchExpr& search);

// For such a search that failed: if its text is a command, the error suggests a pipe before it.
Failure suggest_leading_pipe(Context& context, std::size_t start);

}  // namespace lynxdb::spl2
