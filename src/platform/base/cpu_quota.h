// The CPU time that this process may use, which in a container can be a part of a core.
#pragma once

namespace lynxdb::base {

// In cores, as of now. usable_cores() is this, rounded up.
double cpu_quota();

}  // namespace lynxdb::base
