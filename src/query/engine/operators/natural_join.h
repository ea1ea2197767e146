// join without a list of fields: its keys are the fields that both sides turn out to have.
#pragma once

#include "query/engine/operators/operators.h"

namespace lynxdb::query {

// Spools both sides to find their fields. Without a common field, all rows match.
OperatorPtr make_natural_join(OperatorPtr left, OpenPipeline open_right,
                              const spl2::JoinCommand& command, Execution& execution);

}  // namespace lynxdb::query
