// From counted templates to the rows of `patterns`.
#pragma once

#include <vector>

#include "query/engine/operators/operators.h"

namespace lynxdb::query {

// Rows of an input have the keys and `pattern count first_seen last_seen sample`; those of a group
// are neighbours. Reads all inputs, finds one set of patterns for them, and gives the rows of each.
Result<std::vector<OperatorPtr>> join_templates(const std::vector<OpenPipeline>& inputs,
                                                const spl2::PatternsCommand& command,
                                                Execution& execution);

}  // namespace lynxdb::query
