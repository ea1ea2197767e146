// What no command may do to a state, whatever it contains. apply_command() checks this while
// base::checks_invariants() holds, so a fault found here is a bug in the state machine.
#pragma once

#include <string>

#include "consensus/metadata/state.h"

namespace lynxdb::metadata {

// The first rule that the step from `before` to `after` breaks, or "".
std::string find_transition_fault(const State& before, const State& after);

}  // namespace lynxdb::metadata
