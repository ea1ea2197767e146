// From counted values to the rows of `facets` and `spotlight`.
#pragma once

#include "query/engine/operators/operators.h"

namespace lynxdb::query {

// `counts` has the columns `field value count selected`, in the order of the first two. The row
// without a field counts all events; one without a value counts those that have the field. Reads it
// to its end.
Result<OperatorPtr> facet_rows(Operator& counts, const spl2::FacetsCommand& command,
                               Execution& execution);

// What spotlight calls the templates of the messages in `field`: the expression that makes them.
inline std::string template_facet(const std::string& field) { return "template(" + field + ")"; }

}  // namespace lynxdb::query
