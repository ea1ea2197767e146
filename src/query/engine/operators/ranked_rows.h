// From counted values to the rows of `spotlight` with rank=true.
#pragma once

#include <string_view>

#include "query/engine/operators/operators.h"

namespace lynxdb::query {

inline constexpr std::string_view kRootExceptionFacet = "root_exception";

// `counts` has the columns `field value stratum count selected sample`, in the order of the first
// three. Rows without a value count the events that have the field, or all events if there is no
// field either. Rows with a value and no field are those of EventSampler. Reads it to its end.
Result<OperatorPtr> ranked_rows(Operator& counts, const spl2::FacetsCommand& command,
                                bool is_of_time, Execution& execution);

}  // namespace lynxdb::query
