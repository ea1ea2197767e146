// The read-only tools. Each is a thin layer over SPL2 queries.
#pragma once

#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "services/mcp/backend.h"

namespace lynxdb::mcp {

// How to use the tools, for the model.
std::string_view instructions();
// The array for `tools/list`.
std::string tools_json();
bool is_tool(std::string_view name);

// `name` must be a tool; `arguments` can be any bytes. Errors: invalid arguments, and the
// backend's.
Result<std::string> run_tool(std::string_view name, std::string_view arguments, Backend& backend);

}  // namespace lynxdb::mcp
