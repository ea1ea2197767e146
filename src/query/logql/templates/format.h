// Values as Go's package fmt writes them.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "query/logql/templates/value.h"

namespace lynxdb::logql::templates {

// What a template writes for nil, where fmt writes `<nil>`.
inline constexpr std::string_view kNoValue = "<no value>";

// As `%v`. Fails if `out` becomes longer than kTextBytesMax.
Result<> append_value(const Value& value, Scratch& scratch, std::string& out);

// As Sprintf, with its notes on wrong verbs and missing arguments. The errors are the limits, and
// what is not supported: `%#v`, `%p`, hexadecimal and binary floats, `#` on floats, times as
// structs.
Result<std::string> format_values(std::string_view format, std::span<const Value> values,
                                  Scratch& scratch);

}  // namespace lynxdb::logql::templates
