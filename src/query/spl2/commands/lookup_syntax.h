// What the parsers of the lookup commands, collect and iplocation share, and how they print.
#pragma once

#include <string>
#include <string_view>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// As Context::needs: no node is ever sent such a command.
inline constexpr base::FeatureLevel kOnlyOnCoordinator{base::number_of(base::kNewestFeatureLevel) +
                                                       1};

// Any text. Whether it is a valid name, and of a table that exists, shows when the query starts.
bool read_table_name(Context& context, std::string& name);
// Also takes yes, no, y and n.
bool read_splunk_bool(Context& context, bool& value);

std::string_view to_string(LookupCommand::Mode mode);
std::string command_text(const LookupCommand& command);
std::string command_text(const InputLookupCommand& command);
std::string command_text(const OutputLookupCommand& command);
std::string command_text(const CollectCommand& command);
std::string command_text(const IplocationCommand& command);

}  // namespace lynxdb::spl2
