// The program: from the arguments to the exit code.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "cli/terminal/terminal.h"

namespace lynxdb::cli {

// `arguments` without the program's name. Uses the standard streams of the process.
int run(std::vector<std::string> arguments);

// Whether the first word is a command's name that is searched for here (docs/guide/cli.md, "Giving
// a query"). It is if the command has a SearchWord, the flags are a search's, and there is
// something to search: a path as the first operand that the command does not own, or else input and
// no operand. Looks at files, but does not read standard input.
bool searches_for_command_word(const StandardStreams& streams,
                               std::span<const std::string> arguments);

}  // namespace lynxdb::cli
