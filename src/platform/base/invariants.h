// The switch for invariant checks that cost too much to be always on, such as validating the whole
// metadata after each change. Like LYNXDB_CHECK, a check that fails ends the process.
#pragma once

#include <string_view>

namespace lynxdb::base {

inline constexpr std::string_view kCheckInvariantsVariable = "LYNXDB_CHECK_INVARIANTS";

// Whether this value of the variable turns the checks on: "1" and "true" do. Null means unset.
bool enables_invariant_checks(const char* value);

// True in debug builds, and in others if the variable was set at the first call. Thread-safe.
bool checks_invariants();

}  // namespace lynxdb::base
