// Over files, context works on events sorted by time and then gives them as they were read.
#pragma once

#include "execution/execution.h"
#include "execution/operator.h"

namespace lynxdb::query {

// Notes in a hidden field where each row came.
OperatorPtr make_input_numbers(OperatorPtr input);

// Brings the rows of context back into that order, and numbers their chunks along it.
OperatorPtr make_context_in_input_order(OperatorPtr context, Execution& execution);

}  // namespace lynxdb::query
