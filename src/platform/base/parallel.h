// Runs a few blocking calls, such as requests to an object store, side by side.
#pragma once

#include <cstddef>
#include <functional>

#include "platform/base/result.h"

namespace lynxdb::base {

// Calls `task` for 0 to count - 1, in that order, on up to `threads` threads, and waits for them.
// The threads are new, so calls may nest or come from a pool. If one thread is enough, it is the
// caller's.
//
// Returns the first error, after which no task starts. Tasks see must_stop() after an error, and
// soon after the caller would. They inherit no other scope.
Result<> run_in_parallel(std::size_t count, std::size_t threads,
                         const std::function<Result<>(std::size_t)>& task);

}  // namespace lynxdb::base
