// Arguments of aggregates that are field names rather than expressions.
#pragma once

#include <optional>

#include "query/spl2/functions.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// After the `(`: reads a wildcard pattern, or any field name in Splunk's dialect, and the `)`.
// Otherwise it reads nothing and reports no error.
std::optional<FieldName> accept_field_argument(Context& context, const AggregateName& aggregate);

}  // namespace lynxdb::spl2
