// `help stats` in the shell.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace lynxdb::cli {

// How the command is written, and what it does; for `help commands`, a list of all. nullopt if
// `line` is not `help` and such a word: then it is a search.
std::optional<std::string> help_on_command(std::string_view line);

}  // namespace lynxdb::cli
