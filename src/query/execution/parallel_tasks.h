#pragma once

#include <cstddef>
#include <functional>

#include "platform/base/result.h"
#include "query/execution/execution.h"

namespace lynxdb::query {

// Runs task(i) for each i below `count` on the query's threads, until one fails or the query must
// stop. Of several errors it returns that of the lowest i.
Result<> run_tasks(std::size_t count, const Execution& execution,
                   const std::function<Result<>(std::size_t)>& task);

}  // namespace lynxdb::query
