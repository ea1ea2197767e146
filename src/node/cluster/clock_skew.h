// Decides whether this node's clock is the one that is wrong when nodes disagree on the time.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "platform/base/problems.h"

namespace lynxdb::node {

// `others_ns` and `trusted_ns` say how far the other nodes' clocks and trusted time are ahead of
// this machine's clock. Clocks that are close to trusted time count as right, even in a minority.
// Differences of a few seconds, or up to `tolerance`, are no problem.
std::optional<base::Problem> clock_skew_problem(std::vector<std::int64_t> others_ns,
                                                std::optional<std::int64_t> trusted_ns,
                                                std::chrono::nanoseconds tolerance);

}  // namespace lynxdb::node
