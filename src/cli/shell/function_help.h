// `lynxdb help strftime`. The manual is the only place that describes functions and aggregates, so
// the build copies its tables into the program.
#pragma once

#include <string>
#include <string_view>

namespace lynxdb::cli {

// The table rows of functions.md and aggregates.md, as Markdown.
std::string_view function_rows();
// commands.md without the events and results of its examples.
std::string_view command_sections();

// What the manual says about a query command: its options and examples, and where to read on.
std::string manual_on_command(std::string_view word);

// What the function and the aggregate of this name do, with an example. Empty if there is neither.
std::string help_on_function(std::string_view name);

}  // namespace lynxdb::cli
