// What the commands behind a `stats` use of its rows.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>

#include "query/engine/plan/plan.h"
#include "query/groups/first_rows.h"

namespace lynxdb::query {

// Of the command at `place`; nullopt unless it is a `stats` with a filter, a `head`, or a `sort`
// and a `head` behind it. `compile` makes the transform of the command at a place.
std::optional<FirstRows> first_rows_behind(
    const Plan& plan, std::size_t place,
    const std::function<Result<TransformPtr>(std::size_t)>& compile);

}  // namespace lynxdb::query
