// A template over a JSON object instead of a log line, for a caller that escapes what it prints.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "query/logql/templates/tree.h"

namespace lynxdb::logql::templates {

// Appends the value of an action to the text so far. The template's own text does not pass here.
using Printer = std::function<Result<>(const Value&, Scratch&, std::string& out)>;

// `.` and `$` are the object. Has the limits and errors of Template::render().
Result<std::string> render_over_json(const Tree& tree, std::string_view object,
                                     const Printer& printer);

}  // namespace lynxdb::logql::templates
