// Flushing on demand, for a single server or a whole cluster.
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "platform/base/result.h"

namespace lynxdb::metadata {
struct State;
}  // namespace lynxdb::metadata

namespace lynxdb::services {

// Blocks until every event acknowledged before the call, by any node, is in a committed segment,
// and returns a state that lists those segments. Thread-safe. Errors: kUnavailable, with the cause.
using FlushAll = std::function<Result<std::shared_ptr<const metadata::State>>(
    std::chrono::milliseconds timeout)>;

}  // namespace lynxdb::services
