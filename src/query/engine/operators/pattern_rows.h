// From counted templates to the rows of `patterns`.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "query/engine/operators/operators.h"

namespace lynxdb::query {

// Gives the templates, with samples, of at least the events at these times.
using OpenSamples = std::function<Result<OperatorPtr>(std::vector<std::int64_t> times_ns)>;

// Rows of an input have the keys and `pattern count first_seen last_seen sample`; those of a group
// are neighbours. Reads all inputs, finds one set of patterns for them, and gives the rows of each.
// With `open_samples`, the inputs need no samples.
Result<std::vector<OperatorPtr>> join_templates(const std::vector<OpenPipeline>& inputs,
                                                const spl2::PatternsCommand& command,
                                                Execution& execution,
                                                const OpenSamples& open_samples = {});

}  // namespace lynxdb::query
